// The pure parts of the robustness test: schedules, arguments, and what it reads from a status.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { unreachableVersionMessage } from '../../../src/etcd/upgrade-path.ts';
import { commandIn, commandToFollow, versionCorrection } from '../../robustness/administrator.ts';
import { AvailabilityCheck } from '../../robustness/availability.ts';
import { offeredTimes, replacedEpoch } from '../../robustness/claims.ts';
import { leftoverPods } from '../../robustness/final-checks.ts';
import { parseRobustnessArguments } from '../../robustness/options.ts';
import {
  actionNames,
  drawSchedule,
  etcdVersions,
  faultNames,
  formatSchedule,
  isDiskFault,
  parseSchedule,
} from '../../robustness/schedule.ts';

test('a saved schedule is that of its seed, and a part of a longer one', async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 10 }), (seed, minutes) => {
      const saved = parseSchedule(formatSchedule(drawSchedule(seed, minutes)));
      expect(saved).toEqual(drawSchedule(seed, minutes));
      expect(drawSchedule(seed, minutes + 5).steps).toEqual(expect.arrayContaining(saved.steps));
    }),
    { seed: 1, numRuns: 20 },
  );
});

test('thirty seeds have each version, action and fault', () => {
  const all = Array.from({ length: 30 }, (_, seed) => drawSchedule(seed, 10));
  const drawn = all.flatMap(({ configuration, steps }) => [configuration.version, ...steps.map((step) => step.do)]);
  expect(new Set(drawn)).toEqual(new Set([...etcdVersions, ...actionNames, ...faultNames]));
});

test('the first minute has no disk fault, so that short seeds of known faults stay as they are', () => {
  const steps = Array.from({ length: 30 }, (_, seed) => drawSchedule(seed, 1).steps).flat();
  expect(steps.filter(isDiskFault)).toEqual([]);
});

test('a mistake in an edited schedule is named', () => {
  const edited = formatSchedule(drawSchedule(1, 1)).replace(/, do: [\w-]+/, ', do: sacle');
  expect(() => parseSchedule(edited)).toThrow('"sacle" at /steps/0/do: use one of scale, upgrade');
});

test.each([
  ['--minutes 5', 'either --seed or --replay'],
  ['--replay a.yaml --minutes 5', 'without --minutes'],
  ['--seed one', '--seed needs'],
  ['--seed 1 --minutes 121', 'from 1 to 120'],
])('%s is refused', (args, message) => {
  expect(() => parseRobustnessArguments(args.split(' '))).toThrow(message);
});

test('Available without an endpoint is a problem after 30 s, once for each time', () => {
  const check = new AvailabilityCheck();
  const isContradicted = (second: number) => second < 25 || (second > 30 && second < 100);
  for (let second = 0; second < 120; second += 1) check.see(second * 1000, isContradicted(second));
  expect(check.problems).toEqual([expect.stringContaining('T00:00:31')]);
});

test('no time in a gap or a late span is offered', () => {
  const at = (second: number) => new Date(second * 1000).toISOString();
  const gaps = { lateSpans: [{ from: at(1), until: at(3) }], interruptions: [{ from: at(6), cause: 'Compacted' }] };
  expect(offeredTimes({ from: at(0), until: at(9), ...gaps })).toEqual([0, 4, 5].map(at));
  expect(offeredTimes(undefined)).toEqual([]);
});

test('a survivor in the status does not excuse a restore from its target', () => {
  const time = '2026-01-01T00:00:00Z';
  const recovery = { clusterID: 'old', time, survivor: 'a', lastIndex: 7 };
  const restore = { source: 'Location', target: 'Time', time } as const;
  expect(replacedEpoch({ observedGeneration: 1 }, recovery, { restore })).toMatchObject({ dropsFrom: time });
});

test('the administrator skips commands that only read', () => {
  expect(commandIn('See `kubectl -n a logs b`. Then run `kubectl -n a delete pvc b`.')).toBe(
    'kubectl -n a delete pvc b',
  );
});

test.each([
  ['SnapshotNotFound', 'kubectl delete b'],
  ['MomentNotCovered', undefined],
])('the administrator cancels only a restore whose snapshot is deleted: %s', (reason, command) => {
  const action = 'To change the restore, run `kubectl delete b`, and create another one.';
  expect(commandToFollow({ kind: 'Stalled', reason, action })).toBe(command);
});

test('the administrator gives up no data as a last resort', () => {
  const action = 'Correct a wrong setting. Only if nothing helps, use other data: run `kubectl delete pvc b`.';
  expect(commandToFollow({ kind: 'Stalled', reason: 'RestoreFailed', action })).toBeUndefined();
});

test('the administrator corrects a downgrade by two minors', () => {
  const action = unreachableVersionMessage(['3.7.0'], '3.5.37') ?? '';
  expect(versionCorrection('a', 'b', { action })).toMatch(/^kubectl -n a patch etcdclusters b .*"version":"3\.6\./);
});

test.each([
  ['one recorder for each cluster', ['etcd-recorder', 'store-recorder'], []],
  ['a recorder that replaced one on an unreachable node', ['etcd-recorder-2', 'store-recorder'], []],
  ['two recorders of one cluster', ['store-recorder', 'store-recorder-2'], ['store-recorder-2']],
  ['the recorder of a deleted cluster', ['gone-recorder'], ['gone-recorder']],
  ['a former member and a feeder', ['store-bbbbb', 'store-feeder'], ['store-bbbbb', 'store-feeder']],
])('the check for leftover Pods: %s', (_, pods, left) => {
  expect(leftoverPods(['s3', 'traffic', 'store-aaaaa', ...pods], ['store-aaaaa'], ['etcd', 'store'])).toEqual(left);
});
