import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  lastCommonEntry,
  lowestTerm,
  agreedVoters,
  type LogPosition,
} from '../../../../src/agent/replay/common-log.ts';

/** The term of each entry. The first one has the index 1. */
type Terms = readonly number[];

const at = (log: Terms, length: number): LogPosition => ({
  index: BigInt(length),
  logTerm: BigInt(log[length - 1] ?? 0),
});

function found(logs: readonly Terms[], minor: string): LogPosition {
  const lowest = lowestTerm(logs.map((log) => at(log, log.length)));
  const hint = (log: Terms) =>
    minor === '3.4'
      ? { index: BigInt(log.length), logTerm: 0n }
      : at(log, log.findLastIndex((term) => term <= lowest) + 1);
  return lastCommonEntry(
    logs.map((log) => ({ peerURL: '', end: at(log, log.length), committed: 1n, hint: hint(log) })),
  );
}

const shared = ([first = [], ...others]: readonly Terms[]): number =>
  first.filter((term, index) => others.every((log) => log[index] === term)).length;

/** How far a feeder got: the entries that all members received, and for each member how many more. */
interface FeederRun {
  readonly toAll: number;
  readonly extra: readonly number[];
}

/** A feeder sends its first entry, then further ones, and dies in the middle of a message. */
function afterFeeder(logs: readonly Terms[], term: number, { toAll, extra }: FeederRun): readonly Terms[] {
  return logs.map((log, member) => {
    const count = toAll + (extra[member] ?? 0);
    return count === 0 ? log : [...log.slice(0, shared(logs)), ...Array<number>(count).fill(term)];
  });
}

const maxMembers = 5;
const perMember = (max: number) => fc.array(fc.nat(max), { minLength: maxMembers, maxLength: maxMembers });
const anyFeederRun = fc.oneof(
  fc.record({ toAll: fc.constant(0), extra: perMember(1) }),
  fc.record({ toAll: fc.integer({ min: 1, max: 4 }), extra: perMember(3) }),
);

/** The logs of the members after one to five feeders, each with its own term. */
const anyLogs = fc
  .tuple(fc.integer({ min: 1, max: maxMembers }), fc.array(anyFeederRun, { minLength: 1, maxLength: 5 }))
  .map(([members, runs]) => {
    const restored: readonly Terms[] = Array.from({ length: members }, () => [1, 1]);
    return runs.reduce((logs, run, index) => afterFeeder(logs, index + 2, run), restored);
  });

describe('after feeders that died at any point, the next one', () => {
  const numRuns = 2_000;
  const right = (logs: readonly Terms[]) => at(logs[0] ?? [], shared(logs));

  test('finds the last entry that all members have', async () => {
    const property = fc.property(anyLogs, (logs) => {
      expect(found(logs, '3.5')).toEqual(right(logs));
    });
    await fc.assert(property, { seed: 1, numRuns });
  });

  test('finds it with etcd 3.4 too, or names an entry that a member refuses', async () => {
    const isSame = (a: LogPosition, b: LogPosition) => a.index === b.index && a.logTerm === b.logTerm;
    let missed = 0;
    const property = fc.property(anyLogs, (logs) => {
      const end = found(logs, '3.4');
      if (isSame(end, right(logs))) return;
      missed += 1;
      expect(logs.every((log) => isSame(at(log, Number(end.index)), end))).toBe(false);
    });
    await fc.assert(property, { seed: 1, numRuns });
    expect(missed).toBeLessThan(numRuns / 4);
  });
});

test('a log that ends before the commit index of another member is refused', () => {
  const log = (peerURL: string, index: bigint) => {
    const end = { index, logTerm: 1n };
    return { peerURL, end, hint: end, committed: index };
  };
  expect(() => lastCommonEntry([log('http://a', 9n), log('http://b', 6n)])).toThrow('http://b');
});

describe('the lists of the members', () => {
  const urls = { peerURLs: ['a', 'b'], ownURLs: ['x', 'y'] };
  const list = (letters: string, clusterID = '1') => ({
    clusterID,
    members: Array.from(letters, (url) => ({ id: BigInt(url.charCodeAt(0)), peerURLs: [url] })),
  });

  test('give the IDs in the order of the URLs, once all members have answered', () => {
    expect(agreedVoters([list('ybxa'), undefined], urls)).toBeUndefined();
    expect(agreedVoters([list('ybxa'), list('abxy')], urls)).toEqual({
      clusterID: '1',
      members: [97n, 98n],
      votes: [120n, 121n],
    });
  });

  test.each([
    ['one member has removed the votes', [undefined, list('ab')], 'TakenOver'],
    ['one member has removed one vote', [list('abxy'), list('aby')], 'TakenOver'],
    ['a vote has another URL', [list('abxz'), undefined], 'WrongMembers'],
    ['there is a further voter', [list('abcxy'), list('abcxy')], 'WrongMembers'],
    ['the members have different cluster IDs', [list('abxy'), list('abxy', '2')], 'WrongMembers'],
  ])('stop the feeder if %s', (_, lists, why) => {
    expect(() => agreedVoters(lists, urls)).toThrow(expect.objectContaining({ why }));
  });
});
