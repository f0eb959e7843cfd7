// Failures at every point of every upgrade and downgrade: a Pod is lost, or a volume too, or the spec changes again.
// New Pods have the version that the PVC notes. No member starts on data that it cannot read, and the upgrade ends.
import { expect, test } from '@jest/globals';
import { claimKind, podKind, type Kind, type KubeObject } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from '../../../../../support/loop/loop.ts';
import {
  beginVersionChange,
  expectVersionChanged,
  runVersionChange,
  versionChanges,
  specVersion,
  type VersionChange,
} from '../../../../../support/loop/version-changes.ts';
import { runsAllCases, sampleOf } from '../../../../../support/sampling.ts';

type Which = 'changed' | 'follower' | 'leader';
const each: readonly Which[] = ['changed', 'follower', 'leader'];

async function nameOf(env: TestEnv, which: Which): Promise<string> {
  const { status } = await env.cluster();
  const names = (status?.members ?? []).map(({ name }) => name);
  const leader = status?.leader ?? names[0] ?? '';
  const changed = status?.rollout?.member ?? leader;
  return { changed, leader, follower: names.find((name) => ![leader, changed].includes(name)) ?? leader }[which];
}

async function remove<T extends KubeObject>(env: TestEnv, kind: Kind<T>, name: string): Promise<void> {
  const found = (await listAll(env, kind)).find(({ metadata }) => metadata?.name === name);
  if (found !== undefined) await env.others.delete(kind, { ...at, name }, found.metadata?.uid ?? '');
}

/** Something happens after the n-th write. Each new Pod must have the version that its PVC notes. */
function interrupted(env: TestEnv, n: number, happens: () => Promise<void>): TestOperator {
  const around: WriteInterceptor = async (write, go) => {
    const isNow = operator.writes.length === n;
    const result = await go();
    if (write === 'create Pod') await expectNotedVersions(env);
    if (isNow) await happens();
    return result;
  };
  const operator: TestOperator = new TestOperator(env, around);
  return operator;
}

/** Checks new Pods only: those without a node. */
async function expectNotedVersions(env: TestEnv): Promise<void> {
  const noted = new Map(
    (await listAll(env, claimKind)).map(({ metadata }) => [
      metadata?.name,
      metadata?.annotations?.['etcdoperator.dev/version'],
    ]),
  );
  for (const { metadata, spec } of await listAll(env, podKind)) {
    if (spec?.nodeName !== undefined) continue;
    expect(spec?.containers[0]?.image).toBe(`gcr.io/etcd-development/etcd:v${noted.get(metadata?.name) ?? 'none'}`);
  }
}

/** Runs to the end twice: the failure can come after the last write. */
async function ended(env: TestEnv, operator: TestOperator, walk: VersionChange, when: string): Promise<void> {
  await runVersionChange(env, operator, walk);
  await runVersionChange(env, operator, walk);
  await expectVersionChanged(env, walk, when);
  const unfit = env.etcd.failedStarts.filter((words) => /downgrade|unmarshal|incompatible/.test(words));
  expect({ when, unfit }).toEqual({ when, unfit: [] });
}

/** After which write what happens. */
function* points<T>(count: number, all: readonly T[]): Generator<readonly [n: number, what: T]> {
  let index = 0;
  for (let n = 1; n <= count; n += 1) {
    for (const what of all) {
      if (runsAllCases || index % 23 === 0) yield [n, what];
      index += 1;
    }
  }
}

/** The number of writes without a failure. */
async function writesOf(start: TestEnv, walk: VersionChange): Promise<number> {
  const env = new TestEnv(start);
  const operator = new TestOperator(env);
  await runVersionChange(env, operator, walk);
  return operator.writes.length;
}

const slowMachine = 600_000;

test.each(versionChanges)(
  '$title, with the loss of a Pod after each write',
  async (walk) => {
    const start = await beginVersionChange(walk);
    const count = await writesOf(start, walk);
    for (const [n, which] of sampleOf(points(count, each))) {
      const env = new TestEnv(start);
      const operator = interrupted(env, n, async () => remove(env, podKind, await nameOf(env, which)));
      await ended(env, operator, walk, `Pod of the ${which} after write ${String(n)}, ${operator.writes[n - 1] ?? ''}`);
    }
  },
  slowMachine,
);

test.each(versionChanges.filter(({ size }) => size > 1))(
  '$title, with the loss of a volume after each write',
  async (walk) => {
    const start = await beginVersionChange(walk);
    const count = await writesOf(start, walk);
    for (const [n, which] of sampleOf(points(count, each))) {
      const env = new TestEnv(start);
      const operator = interrupted(env, n, async () => {
        const name = await nameOf(env, which);
        await remove(env, claimKind, name);
        await remove(env, podKind, name);
      });
      await ended(
        env,
        operator,
        walk,
        `volume of the ${which} after write ${String(n)}, ${operator.writes[n - 1] ?? ''}`,
      );
    }
  },
  slowMachine,
);

/** The versions to which the spec changes in between. */
const others = ['3.5.35', '3.6.15', '3.6.16', '3.7.3'];

test.each(versionChanges.filter(({ turn }) => turn === undefined))(
  '$title, with a new version in the spec after each write',
  async (walk) => {
    const start = await beginVersionChange(walk);
    const count = await writesOf(start, walk);
    for (const [n, other] of sampleOf(points(count, [...new Set([walk.from, ...others])]))) {
      const env = new TestEnv(start);
      const operator = interrupted(env, n, () => editSpec(env, { version: other }));
      const when = `to ${other} after write ${String(n)}, ${operator.writes[n - 1] ?? ''}`;
      await reconcileUntil(env, operator, async () => {
        const { status, metadata } = await env.cluster();
        if (status?.observedGeneration !== metadata?.generation) return false;
        // Two minors down, or down to 3.4, is invalid: the plan says so, and the spec can be set back.
        if (status?.plan?.reason === 'InvalidSpec') await editSpec(env, { version: walk.to });
        return status?.plan?.kind === 'Settled' && status.version === (await specVersion(env));
      });
      await ended(env, operator, walk, when);
    }
  },
  slowMachine,
);
