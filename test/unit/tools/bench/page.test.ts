// How figures become docs/benchmarks.md, and how Prometheus' text becomes figures.
import { describe, expect, test } from '@jest/globals';
import { oneByOne } from '../../../../tools/bench/bench.ts';
import { rowsOf, sum } from '../../../../tools/bench/figures.ts';
import { replicasIn } from '../../../../tools/bench/idle.ts';
import { growth, sums, total } from '../../../../tools/bench/metrics.ts';
import { benchmarks, parseBenchArguments, titles } from '../../../../tools/bench/options.ts';
import { median, pageWith, table } from '../../../../tools/bench/page.ts';
import * as sections from '../../../../tools/bench/sections.ts';
import { helpOf } from '../../../../tools/help.mjs';

const machine = { date: '2026-01-01', hardware: '2 cores', software: 'Linux', cluster: 'Kubernetes', load: 0.4 };

describe('the page', () => {
  test('keeps the sections that were not measured now', () => {
    const first = pageWith('', 'idle', 'quiet');
    const both = pageWith(first, 'create', 'of yesterday');
    const again = pageWith(both, 'create', 'new');
    expect(again).toContain('## Creation\n\nnew\n\n## Idle\n\nquiet\n');
    expect(again).not.toContain('yesterday');
    expect(again.match(/^# Benchmarks$/gm)).toHaveLength(1);
    expect(again.match(/^## Other operators$/gm)).toHaveLength(1);
  });

  test('has its sections in one order, and no section that no benchmark writes', () => {
    const page = benchmarks.reduce((text, name) => pageWith(text, name, name), '# Head\n\n## Former\n\nof old\n');
    expect(page.match(/(?<=^## ).*$/gm)).toEqual([...Object.values(titles), 'Other operators']);
  });

  test('has no empty columns', () => {
    expect(table(['', 'a', 'b'], [['x', '', '1']])).toEqual(['|  | b |', '| --- | --- |', '| x | 1 |']);
  });
});

describe('a comparison', () => {
  const rows = rowsOf([
    { by: 'hand', title: 'from nothing', ms: 6000 },
    { by: 'operator', title: 'from nothing', target: '8 s', ms: 7000 },
    { by: 'operator', title: 'from nothing', target: '8 s', ms: 9000 },
    { by: 'operator', title: 'under writes', ms: 1000, gapMs: 90 },
  ]);

  test('has the median, the best, the worst, and the ratio to the work by hand', () => {
    const text = sections.comparisonSection('create', rows, machine);
    expect(text).toContain('| from nothing | 8 s | **8.0** (7.0 to 9.0) | **6.0** (6.0 to 6.0) | 1.33 |  |');
    expect(text).toContain('npm run bench -- --only create');
    expect(median([4, 1, 2, 3])).toBe(2.5);
  });

  test('has no ratio for what only the operator did', () => {
    const text = sections.comparisonSection('scale', rows, machine);
    expect(text).toContain('| under writes |  | **1.0** (1.0 to 1.0) |  |  | **90** (90 to 90) |');
  });

  test('adds up what happened one after the other', () => {
    expect(
      sum([
        { ms: 1, gapMs: 5 },
        { ms: 2, gapMs: 3 },
      ]),
    ).toEqual({ ms: 3, gapMs: 5 });
    expect(sum([{ ms: 1 }, { ms: 2 }])).toEqual({ ms: 3 });
  });
});

describe('the section', () => {
  test('of the status has each delay, and how often the status did not change', () => {
    const seen = [900, 1100, 1000];
    const truth = {
      killed: [400, undefined, 600],
      restarted: [undefined, undefined, undefined],
      stopped: seen,
      continued: seen,
      quorumLost: seen,
      quorumBack: seen,
      volumeLost: seen,
    };
    const text = sections.truthSection(truth, machine);
    expect(text).toMatch(/is killed.* \| 5 s \| \*\*500\*\* \(400 to 600\); no change in 1 of 3 \|/);
    expect(text).toMatch(/restarts the process.* \| no change in 3 of 3 \|/);
  });

  test('of corruption has the time until all members have the same data', () => {
    const healed = [9_000, 12_000, 10_000].map((ms) => ({ ms, gapMs: ms / 2 }));
    const text = sections.corruptionSection(healed, machine);
    expect(text).toContain('| 20 s | **10.0** (9.0 to 12.0) | **5000** (4500 to 6000) |');
  });

  test('of the planner has no Kubernetes, which the planner does not need', () => {
    const planned = { title: 'nine healthy voters', reason: 'Settled', medianMs: 0.1, slowMs: 0.25 };
    const text = sections.plannerSection([planned], machine);
    expect(text).toContain('| nine healthy voters | `Settled` | 0.10 | 0.25 |');
    expect(text).toContain('Measured on 2026-01-01, on 2 cores. Linux. Load before the start: 0.4.');
  });

  test('of snapshots has the memory of the agent, the ratio to the work by hand, and the time of a restore', () => {
    const saved = { sizeMB: 300, agentMs: [9000], handMs: [3000], agentMB: [140] };
    const text = sections.snapshotSection([saved], [{ sizeMB: 1, ms: [12_000] }], machine);
    expect(text).toContain('| 1 MB | **12.0** (12.0 to 12.0) |');
    expect(text).toContain('| 300 MB | **9.0** (9.0 to 9.0) | **3.0** (3.0 to 3.0) | 3.00 | **140** (140 to 140) MB |');
  });

  const replica = {
    leads: true,
    rssMB: [80.4, 90, 84.1],
    cpuPercent: 0.5,
    requestsPerMinute: new Map([['patch Lease', 30]]),
  };
  const costs = { minutes: 3, replicas: [replica], countedByServer: 1 };

  test('of an idle operator has the requests of the leader', () => {
    const text = sections.idleSection(costs, machine);
    expect(text).toContain('| leader | **84** (80 to 90) MB | 0.50 % of a core | 30.0 |');
    expect(text).toContain('- patch Lease: 30.0');
  });

  test('of a fleet has the time until all clusters were settled', () => {
    const text = sections.fleetSection(100, { settledSeconds: 61.4, costs }, machine);
    expect(text).toContain('settled 61 s after');
    expect(text).toContain('300 addresses');
    expect(text).toContain('| leader | **84** (80 to 90) MB |');
  });
});

describe('metrics', () => {
  const text = (count: number, cpu: number, started = 1) =>
    [
      '# HELP etcd_operator_kube_request_duration_seconds Requests',
      `etcd_operator_kube_request_duration_seconds_count{verb="patch",kind="Lease",code="200"} ${count}`,
      `etcd_operator_kube_request_duration_seconds_count{verb="patch",kind="Lease",code="409"} 1`,
      `etcd_operator_kube_request_duration_seconds_bucket{le="1",verb="patch",kind="Lease",code="200"} 99`,
      `process_cpu_seconds_total ${cpu}`,
      `process_start_time_seconds ${started}`,
      `process_resident_memory_bytes ${80 + count / 10}e6 1700000000`,
      'etcd_operator_leading 1',
    ].join('\n');

  test('are summed by the labels asked for', () => {
    const metric = 'etcd_operator_kube_request_duration_seconds_count';
    expect(sums(text(5, 0), metric, ['verb', 'kind'])).toEqual(new Map([['patch Lease', 6]]));
    expect(total(text(5, 0), metric, { code: '409' })).toBe(1);
    expect(total('', metric)).toBe(0);
  });

  test('tell only what has grown', () => {
    const before = new Map([['a', 1]]);
    expect(growth(before, new Map(Object.entries({ a: 1, b: 2 })))).toEqual(new Map([['b', 2]]));
  });

  test('become the costs of a replica per minute and per core', () => {
    const seen = [text(10, 1), text(50, 2), text(100, 2.8)].map((page) => new Map([['a', page]]));
    const [replica] = replicasIn(seen, 3);
    expect(replica).toMatchObject({ leads: true, rssMB: [81, 85, 90] });
    expect(replica?.cpuPercent).toBeCloseTo(1);
    expect(replica?.requestsPerMinute).toEqual(new Map([['patch Lease', 30]]));
  });

  test('are worth nothing where a replica was not there all the while', () => {
    const page = (name: string, started: number) => new Map([[name, text(1, 1, started)]]);
    expect(() => replicasIn([page('a', 1), page('b', 1)], 3)).toThrow('the replicas were a, and then b');
    expect(() => replicasIn([page('a', 1), page('a', 2)], 3)).toThrow('started anew');
  });
});

describe('npm run bench', () => {
  test('measures everything unless told what, in its own order', () => {
    expect(parseBenchArguments([])).toEqual({ names: benchmarks });
    expect(parseBenchArguments(['--only', 'drain', '--runs', '20'])).toEqual({ names: ['drain'], runs: 20 });
    expect(parseBenchArguments(['--only', 'fleet,idle', '--only=planner']).names).toEqual(['planner', 'idle', 'fleet']);
    expect([...benchmarks].sort()).toEqual(Object.keys(titles).sort());
    expect(benchmarks.at(-1)).toBe('fleet');
  });

  test('refuses what it does not know', () => {
    expect(() => parseBenchArguments(['--only', 'crate'])).toThrow('"crate"');
    expect(() => parseBenchArguments(['create'])).toThrow('create');
    expect(() => parseBenchArguments(['--runs', '0'])).toThrow('"0"');
  });

  test('knows of each what its help tells of', () => {
    for (const name of benchmarks) expect(helpOf('bench')).toMatch(new RegExp(`^  ${name} {2,}\\S`, 'm'));
  });

  test('goes on where one can not be measured, and fails at the end', async () => {
    const said: string[] = [];
    const measure = async (name: string): Promise<void> => {
      if (name === 'scale') throw new Error('never settled');
      said.push(name);
    };
    const all = oneByOne(['create', 'scale', 'drain'], () => undefined, measure);
    await expect(all).rejects.toThrow('not measured:\nscale: never settled');
    expect(said).toEqual(['create', 'drain']);
  });
});
