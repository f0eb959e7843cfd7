// Continuous backups of format 1 still open, with a task as bc0428a2 wrote it.
// test/contract/history/history-earlier.test.ts restores them.
import { expect, test } from '@jest/globals';
import { HistoryCatalog } from '../../../src/agent/history/catalog.ts';
import { continuousRangesOf } from '../../../src/agent/history/continuous-ranges.ts';
import { historyFolderOf, parseHistoryIndex } from '../../../src/agent/history/names.ts';
import { listKeyChanges } from '../../../src/agent/keys/list-changes.ts';
import { tasks } from '../../fixtures/bc0428a2/agents.ts';
import { releasedHistory, type HistoryName } from '../../support/released-histories.ts';
import { task as stored } from '../../support/builders/snapshot-task.ts';

async function changesIn(name: HistoryName, progress: (line: object) => void = () => undefined) {
  const { store, identities, clusterID, newest } = await releasedHistory(name);
  const task = tasks.find((each) => each.kind === 'ListChanges');
  if (task === undefined) throw new Error('the test data has no task ListChanges');
  const cluster = { ...stored.cluster, id: clusterID };
  const tools = { store, identities, progress, stopping: new AbortController().signal };
  const now = () => Date.parse(newest.time) + 3_600_000;
  return listKeyChanges(
    { ...task, cluster, destination: stored.destination, askedTime: newest.time },
    { ...tools, now },
  );
}

const puts = [
  { type: 'Put', revision: 5 },
  { type: 'Put', revision: 4 },
];

test.each(['plain', 'encrypted', 'replaced'] as const)('the %s history has each change of a key', async (name) => {
  expect(await changesIn(name)).toMatchObject({ changes: { items: [{ type: 'Delete', revision: 8 }, ...puts] } });
});

test('a void marker hides the later changes', async () => {
  expect(await changesIn('voided')).toMatchObject({ changes: { items: puts } });
});

test('the search reports its progress', async () => {
  const lines: object[] = [];
  await changesIn('plain', (line) => lines.push(line));
  expect(lines).toContainEqual({ done: expect.any(Number), unit: 'Revisions' });
});

async function indexOf(history: HistoryName) {
  const { store } = await releasedHistory(history);
  const folder = historyFolderOf(stored.destination, stored.cluster);
  return parseHistoryIndex((await store.list(folder)).map(({ name }) => name.slice(folder.length)));
}

test('the markers of 492795a5 name each encryption key, the oldest first', async () => {
  const { keyChanges } = await indexOf('rekeyed');
  expect(keyChanges.map(({ keys }) => keys)).toEqual([['db976286'], ['82e4793a']]);
});

test('the summary of 63d94ddaf saves the lists of old hours', async () => {
  const catalog = new HistoryCatalog((await releasedHistory('summarized')).store, stored.destination, stored.cluster);
  expect(continuousRangesOf(await catalog.listAll())).toHaveLength(1);
  expect(catalog.hasUsedSummaries).toBe(true);
});

test('the markers of d08fb86c name a backlog as the cause of an interruption', async () => {
  const { hours } = await indexOf('backlog');
  expect(hours.map(({ part }) => part.cause).sort()).toEqual(['Backlog', 'NewCluster']);
});
