// Small texts of the plugin: times, wrapped lines, and lines of logs.
import { describe, expect, test } from '@jest/globals';
import { parseLogEntry, memberLogsArgs } from '../../../src/plugin/commands/logs.ts';
import { formatAge, wrapText } from '../../../src/plugin/text.ts';
import { defaulted } from '../../support/builders/cluster-specs.ts';

test.each([
  [0, '0s'],
  [59_999, '59s'],
  [60_000, '1m'],
  [7_199_000, '1h'],
  [8 * 86_400_000, '8d'],
  // The clock of this machine is behind.
  [-5_000, '0s'],
])('%d ms are %s', (ms, text) => {
  expect(formatAge(ms)).toBe(text);
});

test('a command stays on one line, and everything else is wrapped', () => {
  const text = 'Run `kubectl -n prod delete pod shop-aaaaa` when the node is off.';
  expect(wrapText(text, 20)).toEqual(['Run', '`kubectl -n prod delete pod shop-aaaaa`', 'when the node is', 'off.']);
});

describe('a line of a log', () => {
  const of = (said: string, pod = 'etcd-a') => `[pod/${pod}/etcd] 2026-01-01T02:03:04.567890123Z ${said}`;

  test('has time, member, level, message and details, and a star for the leader', () => {
    const said =
      '{"level":"warn","ts":"x","caller":"etcdserver/util.go:170","msg":"slow fdatasync","took":"1.2s","count":3}';
    const { time, text } = parseLogEntry(of(said), 'etcd-a');
    expect(text).toBe('02:03:04 etcd-a* warn  slow fdatasync took=1.2s count=3');
    expect(time).toBe('2026-01-01T02:03:04.567890123Z');
  });

  test.each([
    [of('plain words of etcd 3.4'), '02:03:04 etcd-a  plain words of etcd 3.4'],
    [of('{broken'), '02:03:04 etcd-a  {broken'],
    [of(''), '02:03:04 etcd-a '],
    ['error: something of kubectl', 'error: something of kubectl'],
  ])('%s', (line, text) => {
    expect(parseLogEntry(line, 'etcd-b').text.trimEnd()).toBe(text.trimEnd());
  });
});

describe('the options of logs', () => {
  const cluster = { spec: defaulted({}) };

  test.each([
    ['2d', '48h'],
    ['1w', '168h'],
    ['10m', '10m'],
    ['1m500ms', '1m500ms'],
  ])('kubectl gets --since=%s as %s', (since, plain) => {
    expect(memberLogsArgs(cluster, { since, tail: '-1' })).toContain(`--since=${plain}`);
  });

  test.each([
    [{ since: '2 days' }, '--since must be a duration such as'],
    [{ since: '10' }, '--since must be a duration such as'],
    [{ tail: 'all' }, '--tail must be a number'],
  ])('%j is refused with the right form', (options, says) => {
    expect(() => memberLogsArgs(cluster, { tail: '100', ...options })).toThrow(says);
  });
});
