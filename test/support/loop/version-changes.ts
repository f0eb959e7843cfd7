// Upgrades and downgrades for tests of the loop: how each begins, and how it must end.
import { expect } from '@jest/globals';
import { claimKind, podKind } from '../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled } from './lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from './loop-end.ts';
import { TestEnv, type TestOperator } from './loop.ts';
import { loopSpec } from '../../unit/controllers/cluster/desired/example.ts';

/** A test case of an etcd upgrade or downgrade, which may be reverted midway. */
export interface VersionChange {
  readonly title: string;
  readonly size: number;
  readonly from: string;
  readonly to: string;
  /** The spec changes again when the plan has this reason. */
  readonly turn?: { readonly at: string; readonly to: string };
  readonly keepsPods?: false;
  /** `etcd.snapshotCount` of the spec. */
  readonly snapshotCount?: number;
}

/** The test cases of etcd upgrades and downgrades. */
export const versionChanges: readonly VersionChange[] = [
  { title: 'one minor up', size: 3, from: '3.5.35', to: '3.6.16' },
  { title: 'from 3.4 to 3.7 in one edit', size: 3, from: '3.4.31', to: '3.7.3' },
  { title: 'the only voter, from 3.5 to 3.7', size: 1, from: '3.5.35', to: '3.7.3', keepsPods: false },
  { title: 'one minor down', size: 3, from: '3.7.3', to: '3.6.16' },
  { title: 'from 3.6 down to 3.5', size: 3, from: '3.6.16', to: '3.5.35' },
  { title: 'the only voter, one minor down', size: 1, from: '3.6.16', to: '3.5.35' },
  { title: 'another patch', size: 3, from: '3.6.15', to: '3.6.16' },
  {
    title: 'up, and back in the middle',
    size: 3,
    from: '3.5.35',
    to: '3.6.16',
    turn: { at: 'RestartingMember', to: '3.5.35' },
  },
  {
    title: 'down, and back before the first',
    size: 3,
    from: '3.7.3',
    to: '3.6.16',
    turn: { at: 'EnablingDowngrade', to: '3.7.3' },
  },
  {
    title: 'down, and back in the middle',
    size: 3,
    from: '3.6.16',
    to: '3.5.35',
    turn: { at: 'RestartingMember', to: '3.6.16' },
  },
];

/** The etcd version in the current spec of the test cluster. */
export const specVersion = async (env: TestEnv): Promise<string> => (await env.cluster()).spec.version ?? '';

/** Creates a settled test cluster at the case's old etcd version, and puts the new one in its spec. */
export async function beginVersionChange({ size, from, to, snapshotCount }: VersionChange): Promise<TestEnv> {
  const env = new TestEnv();
  const etcd = { ...loopSpec().etcd, ...(snapshotCount === undefined ? {} : { snapshotCount }) };
  await createSettled(env, { size, version: from, etcd });
  env.etcd.tick(3);
  await editSpec(env, { version: to });
  return env;
}

/**
 * Reconciles until the test cluster is settled at the etcd version in its spec. Reverts the spec midway if the case
 * says so.
 */
export async function runVersionChange(
  env: TestEnv,
  operator: TestOperator,
  { to, turn }: VersionChange,
): Promise<void> {
  await reconcileUntil(env, operator, async () => {
    const { status } = await env.cluster();
    if (status?.plan?.reason === turn?.at && (await specVersion(env)) === to)
      await editSpec(env, { version: turn?.to });
    return (await isSettled(env)) && status?.version === (await specVersion(env));
  });
}

/** Expects a complete cluster whose status, Pod images and PVC annotations all have the etcd version in the spec. */
export async function expectVersionChanged(env: TestEnv, walk: VersionChange, when: string): Promise<void> {
  await expectCompleteCluster(env, walk.size, when);
  const { status } = await env.cluster();
  const version = await specVersion(env);
  expect({ when, members: status?.members?.map((m) => m.version), target: status?.targetVersion }).toEqual({
    when,
    members: Array.from({ length: walk.size }, () => version),
    target: version,
  });
  expect({ when, rollout: status?.rollout, downgrade: status?.downgrade }).toEqual({ when });
  const images = (await listAll(env, podKind)).map(({ spec }) => spec?.containers[0]?.image);
  expect(new Set(images)).toEqual(new Set([`gcr.io/etcd-development/etcd:v${version}`]));
  const noted = (await listAll(env, claimKind)).map(
    ({ metadata }) => metadata?.annotations?.['etcdoperator.dev/version'],
  );
  expect(new Set(noted)).toEqual(new Set([version]));
}
