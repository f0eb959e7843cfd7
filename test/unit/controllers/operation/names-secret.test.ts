// The role `view` learns no names of keys: an agent encrypts them, and the controller puts them into a Secret.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { answerWithHiddenNames, usageLineOf } from '../../../../src/agent/hide-names.ts';
import { namesFolder } from '../../../../src/agent/protocol/encrypted-result.ts';
import { agentContainer } from '../../../../src/agent/protocol/task.ts';
import { namesSecretOf } from '../../../../src/crd/helpers/key-names.ts';
import { etcdOperations } from '../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../src/errors.ts';
import { orAbsent } from '../../../../src/kube/absent.ts';
import { secretKind } from '../../../../src/kube/objects.ts';
import { restoreKeysOutcome } from '../../../support/builders/outcomes.ts';
import { tenantsReport } from '../../../support/builders/usage.ts';
import { ask, Asked, at } from '../../../support/loop/agent-operations.ts';

/** Of `tenantsReport` and `restoreKeysOutcome`. No spec has them. */
const names = /billing|cart|prices/;
const restoreKeys = { prefix: '/shop/', target: 'Time', time: '2025-12-31T10:14:59Z' } as const;

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'names-'));
});
afterEach(() => rm(folder, { recursive: true }));

/** Gives `folder` the files that the agent's Pod has in its volume. */
async function mountSecret(asked: Asked): Promise<void> {
  const secretName = namesSecretOf(await asked.env.others.get(etcdOperations, at));
  const has = (item: object) => expect.arrayContaining([expect.objectContaining(item)]);
  expect((await asked.agents())[0]?.spec).toMatchObject({
    volumes: has({ name: 'names', secret: expect.objectContaining({ secretName, optional: true }) }),
    containers: has({ volumeMounts: has({ name: 'names', mountPath: namesFolder }) }),
  });
  const { data = {} } = (await orAbsent(asked.env.others.get(secretKind, { ...at, name: secretName }))) ?? {};
  for (const [file, value] of Object.entries(data)) await writeFile(join(folder, file), value, 'base64');
}

async function analysisEnds(asked: Asked): Promise<string> {
  await asked.pass();
  await mountSecret(asked);
  const line = JSON.stringify(usageLineOf(tenantsReport, folder));
  expect(line).not.toMatch(names);
  const [{ metadata: { name = '' } = {} } = {}] = await asked.agents();
  asked.env.others.writeLog({ ...at, name }, agentContainer, `${line}\n`);
  return asked.agentEnds({ ok: true });
}

async function keysAgentEnds(asked: Asked): Promise<string> {
  await asked.pass();
  await mountSecret(asked);
  const answer = answerWithHiddenNames({ ok: true, outcome: restoreKeysOutcome }, folder);
  expect(JSON.stringify(answer)).not.toMatch(names);
  return asked.agentEnds(answer);
}

/** The results in the Secret that the operation owns. Nothing else has their names. */
async function savedResults({ env, events, errors }: Asked): Promise<object> {
  const operation = await env.others.get(etcdOperations, at);
  expect([JSON.stringify([operation, events]), errors]).toEqual([expect.not.stringMatching(names), []]);
  const { items } = await env.others.list(secretKind, { namespace: at.namespace });
  const own = items.find(({ metadata }) => metadata?.ownerReferences?.[0]?.uid === operation.metadata?.uid);
  const results = Object.entries(own?.data ?? {}).filter(([key]) => key.endsWith('.json'));
  return Object.fromEntries(results.map(([key, value]) => [key, JSON.parse(Buffer.from(value, 'base64').toString())]));
}

test('the status of an analysis has the totals, and its Secret the whole report', async () => {
  const asked = await ask({ type: 'AnalyzeUsage' });
  expect(await analysisEnds(asked)).toBe('Succeeded Succeeded');
  expect(await savedResults(asked)).toEqual({ 'usage.json': tenantsReport });
  expect(await asked.status()).toMatchObject({
    message: expect.stringContaining('Secret back-names-'),
    usage: { liveBytes: tenantsReport.liveBytes, quotaBytes: 1.5 * 2 ** 30 },
  });
});

test('the status of a restore has the counts, and its Secret the preview and the result', async () => {
  const asked = await ask({ clusterID: 'cafe', restoreKeys });
  expect([await keysAgentEnds(asked), await keysAgentEnds(asked)]).toEqual([
    'Open RestoringKeys',
    'Succeeded Succeeded',
  ]);
  expect(await savedResults(asked)).toEqual({
    'preview.json': restoreKeysOutcome,
    'restored.json': restoreKeysOutcome,
  });
  expect((await asked.status())?.restored?.missing.count).toBe(restoreKeysOutcome.missing.count);
});

describe('a Secret', () => {
  const withFailingSecrets = ({ env }: Asked, error: KubeError) =>
    new Asked(env, (write, go) => (write.includes('Secret') ? Promise.reject(error) : go()));

  test('that Kubernetes refuses costs only the names, and the message says why', async () => {
    const refusal = new KubeError('Forbidden', 'secrets is forbidden');
    const asked = withFailingSecrets(await ask({ clusterID: 'cafe', restoreKeys }), refusal);
    await keysAgentEnds(asked);
    expect(await keysAgentEnds(asked)).toBe('Succeeded Succeeded');
    expect(await savedResults(asked)).toEqual({});
    expect((await asked.status())?.message).toContain('secrets is forbidden');
  });

  test('that is deleted while the agent runs costs only the names', async () => {
    const asked = await ask({ clusterID: 'cafe', restoreKeys: { ...restoreKeys, dryRun: true } });
    await asked.pass();
    await mountSecret(asked);
    for (const { metadata: { name = '' } = {} } of (await asked.env.others.list(secretKind, at)).items)
      asked.env.others.remove(secretKind, { ...at, name });
    expect(await keysAgentEnds(asked)).toBe('Succeeded Succeeded');
    expect(await savedResults(asked)).toEqual({});
  });
});
