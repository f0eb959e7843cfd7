// AnalyzeUsage in the controller: which member an agent asks, and what the status says.
import { expect, test } from '@jest/globals';
import { agentContainer } from '../../../../src/agent/protocol/task.ts';
import { podKind } from '../../../../src/kube/objects.ts';
import { tenantsReport } from '../../../support/builders/usage.ts';
import { ask, at, type Asked } from '../../../support/loop/agent-operations.ts';
import { failedAnswer } from '../../../support/loop/snapshots.ts';

async function analyzing(): Promise<Asked> {
  const asked = await ask({ type: 'AnalyzeUsage', usage: { prefix: '/billing/' } });
  await asked.env.edit({ backup: null });
  await asked.env.patchClusterStatus({ alarms: ['NOSPACE'] });
  expect(await asked.pass()).toBe('Open AnalyzingUsage');
  return asked;
}

const podOf = async (asked: Asked) => ({ ...at, name: (await asked.agents())[0]?.metadata?.name ?? '' });

const log = async (asked: Asked, line: object) =>
  asked.env.others.writeLog(await podOf(asked), agentContainer, `${JSON.stringify(line)}\n`);

test('an agent reads a follower, under NOSPACE and without a store, and the status has its progress', async () => {
  const asked = await analyzing();
  expect(await asked.tasks()).toMatchObject([{ member: { name: 'shop-b' }, scope: { prefix: '/billing/' } }]);
  await asked.agentIs({ running: {} });
  await log(asked, { done: 1, total: 4, unit: 'Bytes' });
  await asked.pass();
  expect((await asked.status())?.progress).toMatchObject({ done: 1, total: 4 });
});

test('the agent is deleted after its report', async () => {
  const asked = await analyzing();
  await log(asked, { usage: tenantsReport });
  expect(await asked.agentEnds({ ok: true })).toBe('Succeeded Succeeded');
  expect([await asked.agents(), asked.errors]).toEqual([[], []]);
});

test('after a defragmentation has ended the agent, the next one asks another member', async () => {
  const asked = await analyzing();
  await asked.env.patchClusterStatus({ step: Object({ kind: 'Defragment', target: 'shop-b' }) });
  asked.env.others.remove(podKind, await podOf(asked));
  await asked.pass();
  expect(await asked.tasks()).toMatchObject([{ member: { name: 'shop-c' } }]);
});

test('a failed agent is replaced after a delay, and the third failure ends the operation', async () => {
  const asked = await analyzing();
  for (const attempts of [1, 2]) {
    expect(await asked.agentEnds()).toBe('Open AnalyzingUsage');
    expect(await asked.agents()).toHaveLength(attempts);
    asked.env.now += 60_000;
    await asked.pass();
  }
  expect(await asked.agentEnds(failedAnswer('VolumeTooSmall', 'No room.'))).toBe('Failed AnalysisFailed');
  expect([(await asked.status())?.message, await asked.agents()]).toEqual(['No room.', []]);
});

test('an agent that runs out of memory has no successor', async () => {
  const asked = await analyzing();
  await asked.agentIs({ terminated: { exitCode: 137, reason: 'OOMKilled' } });
  expect(await asked.pass()).toBe('Failed OutOfMemory');
});

test('without the log of the agent, the operation fails after a minute', async () => {
  const asked = await analyzing();
  expect(await asked.agentEnds({ ok: true })).toBe('Open AnalyzingUsage');
  asked.env.now += 60_000;
  expect(await asked.pass()).toBe('Failed AnalysisFailed');
});

test('no agent starts without a quorum', async () => {
  const asked = await ask({ type: 'AnalyzeUsage' });
  await asked.env.patchClusterStatus({ readyMembers: 1 });
  expect([await asked.pass(), await asked.agents()]).toEqual(['Open QuorumLost', []]);
});
