// The screen of `kubectl etcdc status` at each step of a move, with the whole loop against fakes.
// test/fixtures/move-in/migration-progress.txt has the screens, and docs/move-in.md two of them.
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { configMapKind, podKind } from '../../../../src/kube/objects.ts';
import { statusScreen } from '../../../../src/plugin/status-screen.ts';
import { createStandby, statusIn, untilReason } from '../../../support/loop/standbys.ts';
import { untilSettled } from '../../../support/loop/loop-end.ts';
import { at, TestOperator, type TestEnv } from '../../../support/loop/loop.ts';
import { requestSwitch, readyStandbyTestEnv } from '../../../support/loop/ready-standby.ts';
import { expectExample } from '../../../support/documents/examples.ts';
import { expectGolden } from '../../../support/golden-files.ts';
import { workingOperator } from '../../../support/builders/heartbeats.ts';
import { statefulSet } from '../../../support/builders/switching.ts';

/** Without the members, whose names are random. */
async function shown(env: TestEnv): Promise<string> {
  const cluster = await env.cluster();
  const { members = [], ...status } = await statusIn(env);
  const text = statusScreen({ ...cluster, status }, { now: env.now, operator: workingOperator(env.now) });
  return members.reduce((all, { name }) => all.replaceAll(name, 'shop-xxxxx'), text);
}

async function copying(): Promise<string> {
  const env = await createStandby();
  await untilReason(env, new TestOperator(env), 'WaitingForMembers');
  return shown(env);
}

async function fromFollowingOn(): Promise<Record<string, string>> {
  const env = await readyStandbyTestEnv(async ({ others }) => {
    // The fake collects objects whose owner does not exist.
    const { metadata } = await others.create(configMapKind, { metadata: { ...at, name: 'owner' } });
    return { ownerReferences: [{ ...statefulSet, uid: metadata?.uid ?? '', controller: true }] };
  });
  const operator = new TestOperator(env);
  const after = async (reason: string) => {
    await untilReason(env, operator, reason);
    return shown(env);
  };
  const owned = await shown(env);
  for (const name of ['old-0', 'old-1'])
    await env.others.patch(podKind, { ...at, name }, { metadata: { ownerReferences: [] } });
  await operator.pass();
  const canSwitch = await shown(env);
  const source = env.feeders.switch;
  source.outcome = 'Fencing';
  await requestSwitch(env, 'first');
  const fencing = await after('Fencing');
  const takingBack = await after('TakingBack');
  const takenBack = await after('Following');
  Object.assign(source, { outcome: 'Equal', outside: ['192.0.2.1'] });
  await requestSwitch(env, 'second');
  const takingOver = await after('TakingOver');
  const answers = await after('SourceStillAnswers');
  source.outside = [];
  await untilSettled(env, operator);
  return { owned, canSwitch, fencing, takingBack, takenBack, takingOver, answers, done: await shown(env) };
}

test('each step has its screen, and the next command', async () => {
  const screens: Record<string, string> = { copying: await copying(), ...(await fromFollowingOn()) };
  expectGolden(
    join(import.meta.dirname, '../../../fixtures/move-in/migration-progress.txt'),
    Object.values(screens).join(`\n${'='.repeat(96)}\n`),
  );
  const commands = Object.entries(screens).flatMap(([step, text]) =>
    (text.match(/`kubectl [^`]*/g) ?? []).map((command) => `${step} ${command}`),
  );
  expect(commands).toEqual([
    expect.stringMatching(/^owned .* delete statefulset\/old --cascade=orphan/),
    'canSwitch `kubectl etcdc switch shop -n prod',
    'takenBack `kubectl etcdc switch shop -n prod',
    expect.stringMatching(/^done .* patch .*"standby":null/),
  ]);
  expectExample(
    'docs/move-in.md',
    'kubectl etcdc status shop -n prod',
    screens['canSwitch'] ?? '',
    screens['done'] ?? '',
  );
});
