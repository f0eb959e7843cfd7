// What the benchmark `release` runs, and how its records become figures.
import { expect, test } from '@jest/globals';
import { parseBenchArguments } from '../../../../tools/bench/options.ts';
import { planTurns } from '../../../../tools/bench/release.ts';
import { countErrors, countFailedDials } from '../../../../tools/bench/release/clients.ts';
import { timeOfPromotion, withdrawalMs } from '../../../../tools/bench/release/membership.ts';
import { formatSides } from '../../../../tools/bench/release/table.ts';

test.each([
  [
    '--rows rollout,idle --runs 2',
    ['1 previous idle,rollout', '1 current idle,rollout', '2 previous rollout', '2 current rollout'],
  ],
  [
    '--rows volume,rollout --runs 2 --by hand,current',
    ['1 current volume,rollout', '1 hand volume', '2 current volume,rollout', '2 hand volume'],
  ],
  ['--rows rebalance --runs 1 --by hand', ['1 hand scale,volume']],
])('%s creates no cluster that it does not measure', (args, expected) => {
  const turns = planTurns(parseBenchArguments(args.split(' ')));
  expect(turns.map(({ run, side, rows }) => `${run} ${side} ${rows.join()}`)).toEqual(expected);
});

const voters = (byTime: Record<number, string>) =>
  Object.entries(byTime).map(([time, names]) => ({ time: Number(time), names: names.split(',') }));

test('a replacement counts from its promotion, also before it has a name', () => {
  expect(timeOfPromotion(voters({ 0: 'a,b,c', 10: 'a,b', 30: ',a,b', 90: 'a,b,d' }), 3)).toBe(30);
  expect(() => timeOfPromotion(voters({ 0: 'a,b,c', 10: 'a,b' }), 3)).toThrow('never listed 3 voters');
});

test.each([
  ['after each removal', { e: 35, d: 65 }, 0],
  ['before each removal', { e: 10, d: 40 }, 40],
  ['together', { e: 10, d: 12 }, 20],
])('the wait for gates that close %s', (_, closedAt, ms) => {
  const changes = voters({ 0: 'a,b,c,d,e', 30: 'a,b,c,d', 60: 'a,b,c' });
  expect(withdrawalMs(changes, new Map(Object.entries(closedAt)))).toBe(ms);
});

test('a refused dial counts although its write succeeds, and a write without a connection was not in flight', () => {
  const dial = { start: 0, resolved: 1, end: 2 };
  const refused = { ...dial, error: 'dial tcp 10.0.0.1:2379: connect: connection refused' };
  const attempts = [
    { failed: false, dials: [refused, dial] },
    { failed: true, error: 'context deadline exceeded', dials: [refused, { ...dial, error: 'i/o timeout' }] },
    { failed: true, error: 'context deadline exceeded', dialing: true },
    { failed: true, error: 'read 10.0.0.2:4000: reset' },
    { failed: true, error: 'read 10.0.0.2:4001: reset', dials: [dial] },
    { failed: false, dials: [{ start: 0, end: 2, error: 'lookup etcd-client: i/o timeout' }, dial] },
  ].map((one) => ({ client: 0, start: 0, end: 1, ...one }));
  expect(countFailedDials(attempts)).toEqual({ lookups: 1, refused: 2, other: 1 });
  expect([...countErrors(attempts)]).toEqual([
    ['without a connection', 2],
    ['in flight with `read ADDRESS: reset`', 2],
  ]);
});

test('the table has a ratio only where both sides were measured', () => {
  const text = formatSides([
    { side: 'previous', title: 'both', value: 5, target: 'half' },
    { side: 'current', title: 'both', value: 2.5, target: 'half' },
    { side: 'hand', title: 'both', value: 2, target: 'half' },
    { side: 'previous', title: 'one', value: 3 },
  ]);
  expect(text).toContain('| both | **5.0** | **2.5** | **2.0** | 0.50 | 1.25 | 2.50 | half |');
  expect(text).toContain('| one | **3** |  |  |  |  |  |  |');
});
