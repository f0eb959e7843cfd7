// What the benchmarks `restores` and `starts` run, and how their timelines become figures.
import { expect, test } from '@jest/globals';
import { labels } from '../../../../src/crd/labels.ts';
import { parseBenchArguments } from '../../../../tools/bench/options.ts';
import {
  countStartsInARow,
  countStartsInOutage,
  formatPhases,
  longestOutage,
} from '../../../../tools/bench/restores/figures.ts';
import { formatTimeline, podEvents, type TimelineEntry } from '../../../../tools/bench/restores/timeline.ts';
import { planBatches } from '../../../../tools/bench/starts.ts';

/** The entries of a member's Pod, or of the Pod `MEMBER-restore`, from the time of each event. */
function pod(name: string, times: Record<string, number>): TimelineEntry[] {
  const [member = '', suffix] = name.split('-');
  const own = { [suffix === undefined ? labels.member : labels.restores]: member };
  return Object.entries(times).map(([event, time]) => ({ time, name, uid: name, labels: own, event }));
}

const starts = (byPod: Record<string, number[]>) =>
  Object.entries(byPod).flatMap(([name, [created = 0, started]]) =>
    pod(name, started === undefined ? { created } : { created, started }),
  );

test.each<[string, Record<string, number[]>, number]>([
  ['none', {}, 0],
  ['side by side', { a: [0, 60], b: [1, 62], c: [2, 61] }, 1],
  ['one after another', { a: [0, 60], b: [70, 130], c: [140, 200], d: [141, 201] }, 3],
  ['two beside a long one', { a: [0, 250], b: [1, 60], c: [70, 130] }, 2],
  ['one that ends too late, and one that never ends', { a: [0, 60], b: [250, 310], c: [70] }, 1],
])('Pod starts in a row: %s', (_, byPod, count) => {
  expect(countStartsInARow(starts(byPod), { from: 0, to: 300 })).toBe(count);
});

test.each<[string, Record<string, number[]>, number]>([
  ['the restored member is created in it', { 'a-restore': [0, 60], a: [110, 170] }, 1],
  ['its start reaches into it', { 'a-restore': [0, 60], a: [50, 110] }, 1],
  ['it has started before', { 'a-restore': [0, 60], a: [5, 65] }, 0],
  ['only joining members start in it', { 'a-restore': [0, 60], a: [5, 65], b: [50, 110], c: [120, 180] }, 0],
  ['the restore Pod starts in it too', { 'a-restore': [105, 165], a: [170, 230] }, 2],
  ['a second restored member starts in it', { 'a-restore': [0, 60], 'b-restore': [0, 60], b: [110, 170] }, 1],
])('Pod starts inside an outage: %s', (_, byPod, count) => {
  expect(countStartsInOutage(starts(byPod), { from: 100, to: 240 })).toBe(count);
});

test.each([
  ['ends with the first write of any client', 0, { from: 20, to: 70 }],
  ['counts from the request', 40, { from: 40, to: 70 }],
])('the outage %s', (_, from, outage) => {
  const attempts = [
    { client: 0, end: 10, failed: false },
    { client: 0, end: 50, failed: true },
    { client: 0, end: 90, failed: false },
    { client: 1, end: 20, failed: false },
    { client: 1, end: 70, failed: false },
  ].map((attempt) => ({ ...attempt, start: attempt.end - 1 }));
  expect(longestOutage(attempts, from)).toEqual(outage);
});

const container = (state: object) => [{ name: 'etcd', image: '', imageID: '', ready: false, restartCount: 0, state }];

test.each([
  ['waits for a volume', 'False', { waiting: { reason: 'ContainerCreating' } }, ['created']],
  ['waits for its ticket', 'True', { waiting: { reason: 'CreateContainerConfigError' } }, ['created', 'started']],
  ['has ended before its first report', 'False', { terminated: { exitCode: 0 } }, ['created', 'started', 'etcd ended']],
])('the events of a Pod that %s', (_, status, state, events) => {
  const conditions = [{ type: 'PodReadyToStartContainers', status }];
  expect(podEvents({ status: { conditions, containerStatuses: container(state) } })).toEqual(events);
});

test('a timeline has the entries of its span, with the marks in between', () => {
  const entries = pod('a', { created: 110, started: 150, gone: 300 });
  const lines = formatTimeline(entries, { from: 100, to: 200 }, { write: 120 }).split('\n');
  expect(lines.map((line) => line.trim())).toEqual(['10  a: created', '20  write', '50  a: started']);
});

test('each phase lasts from the end of the one before', () => {
  const entries = [
    ...pod('a-restore', { created: 1000, started: 3000, 'fetch ended': 7000, 'finish ended': 8000 }),
    ...pod('old', { terminating: 9000, gone: 12_000 }),
    ...pod('a', { created: 2000, Ready: 14_000 }),
    ...pod('b', { created: 2000, Ready: 30_000 }),
  ];
  expect(formatPhases(entries, 0, { from: 9000, to: 15_000 }).split('\n').slice(2)).toEqual([
    '| until the restore Pod exists | 1.0 | 1.0 |',
    '| start of the restore Pod | 2.0 | 3.0 |',
    '| fetch | 4.0 | 7.0 |',
    '| finish | 1.0 | 8.0 |',
    '| until the old members begin to stop | 1.0 | 9.0 |',
    '| until the old members are gone | 3.0 | 12.0 |',
    '| until the first write | 3.0 | 15.0 |',
    '| until all members are Ready | 15.0 | 30.0 |',
  ]);
});

test('the operators take turns with each batch', () => {
  const args = '--only starts --profile cloud --rows quorum,create --runs 2 --parallel 3';
  const turns = planBatches(parseBenchArguments(args.split(' ')));
  expect(turns.map(({ side, batch }) => `${side}: ${batch.map(({ run, row }) => `${row} ${run}`).join()}`)).toEqual([
    'previous: create 1,quorum 1,create 2',
    'current: create 1,quorum 1,create 2',
    'previous: quorum 2',
    'current: quorum 2',
  ]);
});

test.each([
  ['--only starts', 'needs --profile cloud'],
  ['--only starts,restores --profile cloud', 'without another benchmark'],
  ['--profile cloud', 'needs --only starts'],
  ['--only starts --profile fog', 'there is no profile "fog"'],
])('%s is refused', (args, message) => {
  expect(() => parseBenchArguments(args.split(' '))).toThrow(message);
});
