/**
 * What Flux makes of the status that the operator writes, by the library that Flux uses.
 *
 * @level core
 * @builds kstatus
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from '@jest/globals';
import { ensureBinaries, type ProgramLocator } from '../../../tools/build/binaries.ts';
import { sceneOf } from '../../support/describe/play.ts';

let programs: ProgramLocator;

beforeAll(async () => {
  programs = await ensureBinaries(['kstatus'], (line) => console.log(line));
}, 600_000);

/** Current: Flux continues. InProgress: it waits. Failed: it reports a failure. */
async function resultsOf(objects: readonly object[]): Promise<readonly string[]> {
  const kind = { apiVersion: 'etcdoperator.dev/v1alpha1', kind: 'EtcdCluster' };
  const items = objects.map((object) => ({ ...kind, ...object }));
  const running = promisify(execFile)(programs('kstatus', 'kstatus'));
  running.child.stdin?.end(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  return (await running).stdout.trim().split('\n');
}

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
