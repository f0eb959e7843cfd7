// Small texts of the plugin: times, wrapped lines, and lines of logs.
import { describe, expect, test } from '@jest/globals';
import { logEntry } from '../../../src/plugin/commands/logs.ts';
import { age, wrapped } from '../../../src/plugin/words.ts';

test.each([
  [0, '0s'],
  [59_999, '59s'],
  [60_000, '1m'],
  [7_199_000, '1h'],
  [8 * 86_400_000, '8d'],
  // The clock of this machine is behind.
  [-5_000, '0s'],
])('%d ms are %s', (ms, text) => {
  expect(age(ms)).toBe(text);
});

test('a command stays on one line, and everything else is wrapped', () => {
  const text = 'Run `kubectl -n prod delete pod shop-aaaaa` when the node is off.';
  expect(wrapped(text, 20)).toEqual(['Run', '`kubectl -n prod delete pod shop-aaaaa`', 'when the node is', 'off.']);
});

describe('a line of a log', () => {
  const of = (said: string, pod = 'etcd-a') => `[pod/${pod}/etcd] 2026-01-01T02:03:04.567890123Z ${said}`;

  test('has time, member, level, message and details, and a star for the leader', () => {
    const said =
      '{"level":"warn","ts":"x","caller":"etcdserver/util.go:170","msg":"slow fdatasync","took":"1.2s","count":3}';
    const { at, text } = logEntry(of(said), 'etcd-a');
    expect(text).toBe('02:03:04 etcd-a* warn  slow fdatasync took=1.2s count=3');
    expect(at).toBe('2026-01-01T02:03:04.567890123Z');
  });

  test.each([
    [of('plain words of etcd 3.4'), '02:03:04 etcd-a  plain words of etcd 3.4'],
    [of('{broken'), '02:03:04 etcd-a  {broken'],
    [of(''), '02:03:04 etcd-a '],
    ['error: something of kubectl', 'error: something of kubectl'],
  ])('%s', (line, text) => {
    expect(logEntry(line, 'etcd-b').text.trimEnd()).toBe(text.trimEnd());
  });
});
