// A base snapshot whose Pod starts beside that of the recorder.
import { expect, test } from '@jest/globals';
import { historyFolderOf, hourAt, hourMarkers } from '../../../../src/agent/history/names.ts';
import { takeSnapshot } from '../../../../src/agent/snapshot/take-snapshot.ts';
import { StoreError } from '../../../../src/errors.ts';
import { manifestObjectName, snapshotToolsWith, task } from '../../../support/builders/snapshot-task.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';

const created = Date.parse(task.startTime);
const folder = historyFolderOf(task.destination, task.cluster);

/** What the agent finds at one look into the store. Times are seconds after the creation of its Pod. */
interface Look {
  readonly now: number;
  readonly begin?: number;
  readonly clusterID?: string;
  readonly isRefused?: true;
}

function markersOf({ begin, clusterID = 'cafe', isRefused }: Look) {
  if (isRefused) throw new StoreError('Refused', 'no such bucket');
  if (begin === undefined) return [];
  const part = { clusterID, begin: created + begin * 1000, cause: 'NewCluster' } as const;
  return hourMarkers({ part, hour: hourAt(part.begin) }).map((name) => ({ name: `${folder}${name}`, size: 0 }));
}

test.each<[string, readonly Look[], number]>([
  ['begins after the recorder', [{ now: 60 }, { now: 71, begin: 70 }], 70],
  ['has the time of a recorder that was faster', [{ now: 60, begin: 50 }], 50],
  ['keeps its time beside a recorder that has run for long', [{ now: 60, begin: -7200 }], 0],
  [
    'ignores the history from before a restore',
    [
      { now: 60, begin: -9, clusterID: 'beef' },
      { now: 71, begin: 70 },
    ],
    70,
  ],
  [
    'waits while the store refuses',
    [
      { now: 60, isRefused: true },
      { now: 71, begin: 70 },
    ],
    70,
  ],
  ['is taken after five minutes without a recorder', [{ now: 299 }, { now: 300 }], 0],
  [
    'waits for a time that has not come',
    [
      { now: 60, begin: 70 },
      { now: 70, begin: 70 },
    ],
    70,
  ],
  ['takes no time from clocks that are far ahead', [{ now: 86_400, begin: 86_000 }], 0],
])('a base snapshot %s', async (_, looks, start) => {
  const store = new MemoryStore();
  const tools = snapshotToolsWith(store);
  const list = store.list.bind(store);
  const left = [...looks];
  let look: Look = { now: 0 };
  store.list = async (prefix) => {
    if (!prefix.startsWith(folder)) return list(prefix);
    look = left.shift() ?? look;
    return markersOf(look);
  };
  let leftAtStream: number | undefined;
  const answer = await takeSnapshot(
    { ...task, waitsForRecorder: true },
    {
      ...tools,
      now: () => created + look.now * 1000,
      openSnapshot(...all) {
        leftAtStream = left.length;
        return tools.openSnapshot(...all);
      },
    },
  );
  const { manifest, manifestName } = Object(answer);
  expect([leftAtStream, Date.parse(manifest.startTime) - created]).toEqual([0, start * 1000]);
  expect(manifestName).toBe(manifestObjectName);
});

test('a base snapshot stops waiting when its Pod is stopped', async () => {
  const store = new MemoryStore();
  const tools = { ...snapshotToolsWith(store), stopping: AbortSignal.abort() };
  await expect(takeSnapshot({ ...task, waitsForRecorder: true }, tools)).rejects.toMatchObject({ name: 'AbortError' });
  expect(store.changes).toEqual([]);
});
