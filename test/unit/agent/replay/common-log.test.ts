import { describe, expect, test } from '@jest/globals';
import {
  lastCommonEntry,
  lowestTerm,
  agreedVoters,
  type LogPosition,
} from '../../../../src/agent/replay/common-log.ts';
import { seededIntegers } from '../../../support/builders/histories.ts';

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

/** A feeder sends its first entry, then further ones, and dies in the middle of a message. */
function afterFeeder(logs: readonly Terms[], term: number, next: (below: number) => number): readonly Terms[] {
  const whole = next(2) * (1 + next(4));
  const sent = (log: Terms, count: number) => [...log.slice(0, shared(logs)), ...Array<number>(count).fill(term)];
  if (whole === 0) return logs.map((log) => (next(2) === 0 ? log : sent(log, 1)));
  return logs.map((log) => sent(log, whole + next(4)));
}

describe('after feeders that died at any point, the next one', () => {
  const cases = Array.from({ length: 2_000 }, (_, seed) => {
    const next = seededIntegers(seed * 7_919);
    let logs: readonly Terms[] = Array.from({ length: 1 + next(5) }, () => [1, 1]);
    for (let term = 2, last = 2 + next(5); term <= last; term += 1) logs = afterFeeder(logs, term, next);
    return logs;
  });
  const right = (logs: readonly Terms[]) => at(logs[0] ?? [], shared(logs));

  test('finds the last entry that all members have', () => {
    expect(cases.map((logs) => found(logs, '3.5'))).toEqual(cases.map(right));
  });

  test('finds it with etcd 3.4 too, or names an entry that a member refuses', () => {
    const isSame = (a: LogPosition, b: LogPosition) => a.index === b.index && a.logTerm === b.logTerm;
    const missed = cases.filter((logs) => !isSame(found(logs, '3.4'), right(logs)));
    const isAccepted = (logs: readonly Terms[], end: LogPosition) =>
      logs.every((log) => isSame(at(log, Number(end.index)), end));
    expect(missed.filter((logs) => isAccepted(logs, found(logs, '3.4')))).toEqual([]);
    expect(missed.length).toBeLessThan(cases.length / 4);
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
