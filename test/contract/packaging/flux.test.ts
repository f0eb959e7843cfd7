/**
 * What Flux makes of the status that the operator writes, by the library that Flux uses.
 *
 * @level extended
 * @builds kstatus
 */
import { beforeAll, expect, test } from '@jest/globals';
import { sceneOf } from '../../support/describe/play.ts';
import { fluxHealthCheck, type HealthCheck } from '../../support/gitops/health.ts';

let resultsOf: HealthCheck;

beforeAll(async () => {
  resultsOf = await fluxHealthCheck();
}, 600_000);

const resultOf = async (object: object): Promise<string | undefined> => (await resultsOf([object]))[0];

test.each([
  ['nothing happens', 'Current'],
  ['a changed spec waits for a maintenance window', 'Current'],
  ['a cluster is hibernated', 'Current'],
  ['two of three are down', 'Failed'],
  ['NOSPACE', 'Failed'],
  ['a follower hangs', 'InProgress'],
])('%s: %s', async (title, result) => {
  const { env } = await sceneOf(title);
  expect(await resultOf(await env.cluster())).toBe(result);
});

test('an object that the operator has not seen yet, or not since the last edit, is in progress', async () => {
  const conditions = [{ type: 'Ready', status: 'True' }];
  const seen = (generation: number, observedGeneration: number) => ({
    metadata: { generation },
    status: { observedGeneration, conditions },
  });
  expect(await resultsOf([seen(1, -1), seen(2, 1), seen(1, 1)])).toEqual(['InProgress', 'InProgress', 'Current']);
});
