// Clusters in memory whose data differs: how it is damaged, found and compared.
import { expect } from '@jest/globals';
import { inQuorumGate } from '../../../src/crd/labels.ts';
import { hasInitialCorruptCheck } from '../../../src/etcd/arguments.ts';
import { claimKind, configMapKind, findPodCondition, podKind } from '../../../src/kube/objects.ts';
import { listAll } from './lifecycle.ts';
import type { TestEnv, TestOperator } from './loop.ts';

/** The members in the status of the test's EtcdCluster. */
export const membersOf = async (env: TestEnv) => (await env.cluster()).status?.members ?? [];

/** The fake disk of a member of the test cluster. */
export const diskOf = (env: TestEnv, member: string) => env.kubelet.diskOf(member);

/**
 * Corrupts the data on the fake disk of a running member. Members corrupted with different texts have different data.
 */
export async function corruptDisk(env: TestEnv, member: string, text = 'a value'): Promise<void> {
  (await diskOf(env, member)).damage = text;
}

/**
 * Compacts the fake etcd twice and reconciles after each, so that the operator compares the members' hashes of the
 * first compaction.
 */
export async function compactTwice(env: TestEnv, operator: Pick<TestOperator, 'pass'>): Promise<void> {
  for (let times = 0; times < 2; times += 1) {
    const [host = ''] = env.etcd.truth().serving;
    const at = { host, serverName: '' };
    await env.etcd.compact(at, await env.etcd.write(at, `before compaction ${String(times)}`));
    env.now += 60_000;
    await operator.pass();
  }
}

/**
 * Expects a cluster repaired after corruption: `size` members with the same data, no lost write, and the PVCs of the
 * replaced members kept.
 */
export async function expectHealed(env: TestEnv, size: number, replaced: readonly string[]): Promise<void> {
  env.etcd.tick(3);
  const names = (await membersOf(env)).map(({ name }) => name);
  const damaged = await Promise.all(names.map(async (name) => (await diskOf(env, name)).damage));
  const { status } = await env.cluster();
  expect({
    damaged,
    replaced: names.filter((name) => replaced.includes(name)),
    kept: status?.integrity?.keptPVCs,
    claims: (await listAll(env, claimKind)).length,
    alarms: status?.alarms,
    violations: env.etcd.violations,
    missing: env.etcd.missingWrites(),
  }).toEqual({
    damaged: Array.from({ length: size }, () => ''),
    replaced: [],
    kept: [...replaced].sort(),
    claims: size + replaced.length,
    alarms: undefined,
    violations: [],
    missing: [],
  });
}

/** For each member, whether its ticket has etcd's check at boot. */
export const bootChecks = async (env: TestEnv) =>
  (await listAll(env, configMapKind))
    .filter(({ metadata }) => metadata?.name?.endsWith('-ticket'))
    .map(({ data }) => hasInitialCorruptCheck(data ?? {}));

/** The members that clients can use. */
export const served = async (env: TestEnv): Promise<readonly string[]> =>
  (await listAll(env, podKind))
    .filter((pod) => findPodCondition(pod, inQuorumGate)?.status === 'True')
    .map(({ metadata }) => metadata?.name ?? '');
