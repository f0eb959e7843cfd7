// Clusters in memory whose data differs: how it is damaged, found and compared.
import { expect } from '@jest/globals';
import { claimKind } from '../../../src/kube/objects.ts';
import { listAll } from './lifecycle.ts';
import type { TestEnv, TestOperator } from './loop.ts';

export const membersOf = async (ground: TestEnv) => (await ground.cluster()).status?.members ?? [];

export const diskOf = (ground: TestEnv, member: string) => ground.kubelet.diskOf(member);

/** Changes values on the disk of a member that runs. Members with different words have different data. */
export async function corruptDisk(ground: TestEnv, member: string, words = 'a value'): Promise<void> {
  (await diskOf(ground, member)).damage = words;
}

/** Two compactions, and the observations that read them: the hashes of the first one are compared. */
export async function compactTwice(ground: TestEnv, operator: Pick<TestOperator, 'pass'>): Promise<void> {
  for (let times = 0; times < 2; times += 1) {
    const [host = ''] = ground.etcd.truth().serving;
    const at = { host, serverName: '' };
    await ground.etcd.compact(at, await ground.etcd.write(at, `before compaction ${String(times)}`));
    ground.now += 60_000;
    await operator.pass();
  }
}

/** The members of this size have the same data, no write is lost, and the PVCs of the replaced ones stay. */
export async function expectHealed(ground: TestEnv, size: number, replaced: readonly string[]): Promise<void> {
  ground.etcd.tick(3);
  const names = (await membersOf(ground)).map(({ name }) => name);
  const damaged = await Promise.all(names.map(async (name) => (await diskOf(ground, name)).damage));
  const { status } = await ground.cluster();
  expect({
    damaged,
    replaced: names.filter((name) => replaced.includes(name)),
    kept: status?.integrity?.keptPVCs,
    claims: (await listAll(ground, claimKind)).length,
    alarms: status?.alarms,
    violations: ground.etcd.violations,
    missing: ground.etcd.missingWrites(),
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
