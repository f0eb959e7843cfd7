// One run of a scenario against an API server that is only a list of namespaces.
import { describe, expect, test } from '@jest/globals';
import { ApiError, type Api } from '../../support/e2e/api.ts';
import { scenarioAttemptOn } from '../../support/e2e/attempt.ts';
import { DeadlineMissed, InvariantViolation } from '../../support/e2e/failures.ts';
import { removeNamespace } from '../../support/e2e/namespace.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';

describe('a run', () => {
  test('has a namespace while it runs, and none afterwards', async () => {
    const seen: string[][] = [];
    const { outcome, namespaces } = await attempt(({ namespace }, present) => {
      seen.push([namespace, ...present()]);
    });
    expect(outcome).toEqual({});
    expect(seen).toEqual([[expect.stringMatching(/^e2e-it-[0-9a-f]{4}$/), seen[0]?.[0]]]);
    expect(namespaces()).toEqual([]);
  });

  test('that fails leaves diagnostics, and no namespace', async () => {
    const error = new TypeError('a mistake');
    const { outcome, namespaces } = await attempt(() => {
      throw error;
    });
    expect(outcome).toEqual({ error, diagnostics: 'saved it' });
    expect(namespaces()).toEqual([]);
  });

  test.each([
    [['False'], undefined],
    [['True', 'False'], 'etcd (Bug)'],
  ])('whose cluster had Stalled %j reports %s', async (states, stalled) => {
    const clusters = states.map((status) => ({
      metadata: { name: 'etcd' },
      spec: { size: 3 },
      status: { conditions: [{ type: 'Stalled', status, reason: 'Bug' }] },
    }));
    expect((await attempt(() => undefined, 5, watchOf(clusters))).outcome).toEqual({ stalled });
  });

  test('fails if no watch for its checks has worked', async () => {
    const broken = () => {
      throw new TypeError('a mistake');
    };
    const { outcome } = await attempt(() => undefined, 5, broken);
    expect(String(outcome.error)).toMatch(/every watch of \w+ failed: TypeError: a mistake/);
  });

  test('that takes too long has missed a deadline', async () => {
    const { outcome } = await attempt(() => new Promise(() => undefined), 0);
    expect(outcome.error).toEqual(new DeadlineMissed('not done in 0 s'));
  });

  test('that missed a deadline is still asked whether a promise was broken, the last check first', async () => {
    const checked: string[] = [];
    const { outcome } = await attempt((trial) => {
      trial.atEnd(() => Promise.resolve(void checked.push('first')));
      trial.atEnd(() => {
        checked.push('last');
        return Promise.reject(new InvariantViolation('a write is gone'));
      });
      throw new DeadlineMissed('waited 5 s');
    });
    expect(checked).toEqual(['last', 'first']);
    expect(outcome.error).toEqual(new InvariantViolation('a write is gone'));
  });
});

test('the cleanup deletes a Pod that a controller creates after the first deletion', async () => {
  const deleted: unknown[] = [];
  const latePod = Object({ metadata: { name: 'late' } });
  const answers = [[latePod]];
  const api: Api = {
    ...apiOf(new Set()),
    list: (kind) => Promise.resolve((kind.kind === 'Pod' && answers.shift()) || []),
    delete: (_kind, { name }) => Promise.resolve(void deleted.push(name)),
  };
  await removeNamespace(api, 'e2e');
  expect(deleted).toEqual(['late', 'e2e']);
});

async function attempt(
  run: (trial: ScenarioRun, present: () => string[]) => Promise<void> | void,
  seconds = 5,
  watch?: Api['watch'],
): Promise<{ outcome: Awaited<ReturnType<ReturnType<typeof scenarioAttemptOn>>>; namespaces: () => string[] }> {
  const present = new Set<string>();
  const namespaces = () => [...present];
  const scenario: Scenario = {
    name: 'it',
    level: 'core',
    group: 'namespace',
    run: async (trial) => run(trial, namespaces),
  };
  const env = { api: apiOf(present, watch), kubectl: () => Promise.resolve(''), kubeconfig: '', writerImage: 'writer' };
  const save = (_trial: ScenarioRun, name: string) => Promise.resolve(`saved ${name}`);
  return { outcome: await scenarioAttemptOn(env, () => undefined, { save, seconds })(scenario), namespaces };
}

const watchOf = (objects: readonly object[]): Api['watch'] =>
  async function* () {
    for (const object of objects) yield { type: 'MODIFIED', object: Object(object) };
  };

function apiOf(namespaces: Set<string>, watch = watchOf([])): Api {
  const refuse = () => Promise.reject(new Error('not expected'));
  return {
    create: (_kind, object) => {
      const name = object.metadata?.name ?? '';
      namespaces.add(name);
      return Promise.resolve({ ...object, metadata: { name, uid: 'uid' } });
    },
    delete: (_kind, { name }) => Promise.resolve(void namespaces.delete(name)),
    get: () => Promise.reject(new ApiError(404, 'not found')),
    list: () => Promise.resolve([]),
    apply: refuse,
    patch: refuse,
    raw: () => Promise.resolve(''),
    watch,
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}
