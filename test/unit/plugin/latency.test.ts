// `status --latency`: what it computes from two pages of metrics, and which cause it names.
// plugin-etcd-output.test.ts shows that etcd has these metrics.
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { latencyScreen } from '../../../src/plugin/status/latency-screen.ts';
import { measure, throttledShareOf, type Measurement, type MemberLatency } from '../../../src/plugin/status/latency.ts';
import { expectExample } from '../../support/documents/examples.ts';

const scrape = (at: number, values: Readonly<Record<string, number>>) => ({
  at,
  page: Object.entries(values)
    .map(([name, value]) => `${name} ${String(value)}\n`)
    .join(''),
});

const buckets = (type: string, counts: readonly number[]) =>
  Object.fromEntries(
    ['0.008', '0.256', '+Inf'].map((le, i) => [
      `etcd_server_request_duration_seconds_bucket{success="true",type="${type}",le="${le}"}`,
      counts[i] ?? 0,
    ]),
  );

test('only what has happened between the two reads counts', () => {
  const before = {
    process_cpu_seconds_total: 7,
    etcd_server_slow_apply_total: 8,
    ...buckets('Put', [9000, 9000, 9000]),
  };
  const after = {
    process_cpu_seconds_total: 7.5,
    etcd_server_slow_apply_total: 11,
    ...buckets('Put', [9090, 9100, 9100]),
  };
  expect(measure(scrape(0, before), scrape(5000, { ...after, ...buckets('Range', [5, 5, 5]) }))).toMatchObject({
    cpuMillicores: 100,
    slowRequests: 3,
    slowRequestsSinceStart: 11,
    readP99Ms: 8,
    writeP99Ms: 256,
    meanFsyncMs: undefined,
  });
});

test('a restart between the reads gives no figures', () => {
  const startedAt = (at: number) => scrape(at, { process_start_time_seconds: at });
  expect(measure(startedAt(0), startedAt(5000))).toBeUndefined();
});

test('the throttling is that of the running container', () => {
  const { page } = scrape(0, {
    'container_cpu_cfs_periods_total{id="/pod1/old"}': 10,
    'container_cpu_cfs_periods_total{id="/pod1/cri-abc.scope"}': 200,
    'container_cpu_cfs_throttled_periods_total{id="/pod1/old"}': 10,
    'container_cpu_cfs_throttled_periods_total{id="/pod1/cri-abc.scope"}': 50,
  });
  expect(['containerd://abc', 'containerd://other', ''].map((id) => throttledShareOf(page, id))).toEqual([
    0.25,
    undefined,
    undefined,
  ]);
});

const calm: Measurement = {
  requestsPerSecond: 41,
  slowRequests: 0,
  slowRequestsSinceStart: 0,
  readP99Ms: 4,
  writeP99Ms: 16,
  meanFsyncMs: 2.1,
  sentBytesPerSecond: 20_480,
  cpuMillicores: 31,
  lagEntries: 0,
  hasLeader: true,
};

const member = (
  name: string,
  changes: Partial<Measurement> = {},
  more: Partial<MemberLatency> = {},
): MemberLatency => ({
  name,
  measurement: { ...calm, ...changes },
  cpuLimitMillicores: undefined,
  throttledShare: undefined,
  ...more,
});

const screenOf = (...members: readonly MemberLatency[]): string => latencyScreen({ seconds: 5, members });

const slow = { slowRequests: 2 };

test.each([
  ['etcd has counted no slow request', member('b')],
  ['etcd has counted no slow request', member('b', {}, { cpuLimitMillicores: 500, throttledShare: 0.9 })],
  ['the CPU limit of b.', member('b', { cpuMillicores: 18, meanFsyncMs: 90 }, { cpuLimitMillicores: 20 })],
  ['the CPU limit of b.', member('b', slow, { cpuLimitMillicores: 500, throttledShare: 0.4 })],
  ['the disk of b.', member('b', { meanFsyncMs: 90 })],
  ['No leader is known to b', member('b', { hasLeader: false })],
  ['slow at b, and these figures show no cause', member('b', { writeP99Ms: 256 })],
  ['bursts above the CPU limit', member('b', slow, { cpuLimitMillicores: 500 })],
  ['Writes can be slower than this shows', member('b', { readP99Ms: undefined, writeP99Ms: undefined })],
  ['No metrics from b', member('b', {}, { measurement: undefined })],
])('the screen says "%s", and blames the disk only for its fsync', (words, b) => {
  const text = screenOf(member('a'), b).replaceAll('\n', ' ');
  expect(text).toContain(words);
  expect(text.includes('disk')).toBe(words.includes('disk'));
});

test('without any metrics, nothing is called fast', () => {
  expect(screenOf(member('a', {}, { measurement: undefined }))).not.toContain('no slow request');
});

test('the example of the manual', () => {
  const limit = { cpuLimitMillicores: 200, throttledShare: 0.01 };
  const busy = { ...slow, slowRequestsSinceStart: 8, readP99Ms: 512, writeP99Ms: 256, cpuMillicores: 198 };
  const screen = screenOf(
    member('shop-bbbbn', {}, limit),
    member('shop-bbbbp', { ...busy, sentBytesPerSecond: 8 * 1024 ** 2 }, { ...limit, throttledShare: 0.64 }),
    member('shop-bbbbq', {}, limit),
  );
  expectExample(
    join(import.meta.dirname, '../../../docs/plugin.md'),
    'kubectl etcdc status shop --latency',
    `…\n${screen}`,
  );
});
