// The schedule of a robustness run: a configuration and timed steps, drawn from a seed. As a file, it can be edited and
// replayed.
import { KindGuard, Type, type Static } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import { Document, parse, visit } from 'yaml';
import { versions } from '../../tools/build/catalog.mjs';
import { seededRandom } from '../support/sampling.ts';

export const actionNames = [
  'scale',
  'upgrade',
  'downgrade',
  'replace',
  'defragment',
  'rotate',
  'hibernate',
  'snapshot',
  'restore-time',
  'restore-snapshot',
  'restore-newest',
  'recover-quorum',
  'migrate',
  'upgrade-operator',
] as const;

/** Faults that are timed to hit an action. */
const actionFaultNames = [
  'kill-operator',
  'freeze-operator',
  'kill-agent',
  'freeze-agent',
  'kill-member',
  'freeze-member',
  'cut-node',
  'lose-volume',
  'stop-store',
  'stop-api-server',
  'skew-clock',
] as const;

/** Faults that leave a member running. */
const partialFaultNames = ['slow-disk', 'stall-disk', 'cut-link', 'lose-packets'] as const;

/** Faults that need volumes with a size, and so loop devices. */
export const diskFaultNames = ['fill-volume', 'fail-volume', 'cut-power'] as const;

/** What a user or a policy does to the Pods. */
export const podFaultNames = ['bad-edit', 'mutate'] as const;

export const faultNames = [...actionFaultNames, ...partialFaultNames, ...diskFaultNames, ...podFaultNames] as const;

export const earlyPatch = versions.prebuilt.etcd;

/** Oldest first. */
export const etcdVersions = [earlyPatch, ...Object.values(versions.etcd)];

const oneOf = <const T extends string>(values: readonly T[]) => Type.Union(values.map((value) => Type.Literal(value)));
const closed = { additionalProperties: false };

const configurationSchema = Type.Object(
  {
    size: Type.Integer({ minimum: 1, maximum: 9 }),
    version: oneOf(etcdVersions),
    /** Each has mutual TLS. With `tls`, authentication is off. */
    access: oneOf(['tls', 'certificate', 'password']),
    store: oneOf(['s3', 'volume']),
    encryption: Type.Boolean(),
    /** The one at the start. */
    operator: oneOf(['checkout', 'previous-release']),
  },
  closed,
);

/** `legend` explains the fields. */
const stepSchema = Type.Object(
  {
    at: Type.Number({ minimum: 0 }),
    do: oneOf([...actionNames, ...faultNames]),
    pick: Type.Number({ minimum: 0, exclusiveMaximum: 1 }),
    seconds: Type.Number({ minimum: 0 }),
    atCutover: Type.Optional(Type.Boolean()),
    afterwards: Type.Optional(oneOf(['cancel', 'reapply'])),
  },
  closed,
);

const scheduleSchema = Type.Object(
  { seed: Type.Integer({ minimum: 0 }), configuration: configurationSchema, steps: Type.Array(stepSchema) },
  closed,
);

export type Configuration = Static<typeof configurationSchema>;
export type Step = Static<typeof stepSchema>;
export type Schedule = Static<typeof scheduleSchema>;

/** The item at this fraction of the list. */
export function pickOf<T>(items: readonly T[], pick: number): T {
  const item = items[Math.floor(pick * items.length)];
  if (item === undefined) throw new Error('there is nothing to pick');
  return item;
}

/** More minutes only add steps: the start stays the same. */
export function drawSchedule(seed: number, minutes: number): Schedule {
  const random = seededRandom(seed);
  const draw = <const T>(items: readonly T[]): T => pickOf(items, random());
  const between = (least: number, most: number): number => Math.round(least + random() * (most - least));
  const version = draw(etcdVersions);
  const access = draw(['tls', 'tls', 'certificate', 'password', 'password']);
  const configuration: Configuration = {
    size: draw([1, 3, 3, 3, 5]),
    version,
    // With the early patch, etcd's Go client does not log in again: see "What clients see" in docs/restore.md.
    access: version === earlyPatch && access === 'password' ? 'certificate' : access,
    store: draw(['s3', 's3', 'volume']),
    encryption: draw([true, false]),
    operator: draw(['checkout', 'checkout', 'checkout', 'previous-release']),
  };
  // The test is about this checkout, so it replaces the previous release during the first action.
  const steps: Step[] =
    configuration.operator === 'checkout' ? [] : [{ at: 0, do: 'upgrade-operator', pick: 0, seconds: 0 }];
  for (let at = 10; at < minutes * 60; at += between(5, 55)) {
    const afterwards = draw([{}, {}, {}, {}, { afterwards: 'cancel' }, { afterwards: 'reapply' }]);
    const action = draw(actionNames);
    steps.push({ at, do: action, pick: between(0, 99) / 100, seconds: between(1, 15), ...afterwards });
    // Most faults hit an action in progress. Kubernetes notices a lost node only after 40 s.
    if (random() < 0.7)
      steps.push({
        at: at + between(0, 15),
        do: draw(actionFaultNames),
        pick: between(0, 99) / 100,
        seconds: draw([5, 10, 20, 30, 60]),
        ...(action === 'migrate' && { atCutover: true }),
      });
  }
  steps.push(...drawPartialFaults(seed, minutes), ...drawDiskFaults(seed, minutes), ...drawPodFaults(seed, minutes));
  return { seed, configuration, steps: steps.sort((a, b) => a.at - b.at) };
}

/**
 * One at a time, and most last long enough for the operator to restart a stuck member. They have their own random
 * numbers and spare the first minute, so that earlier seeds keep their steps.
 */
function drawPartialFaults(seed: number, minutes: number): Step[] {
  const random = seededRandom(seed + 1_000_000_000);
  const steps: Step[] = [];
  for (let at = 60; at < minutes * 60; at += pickOf([100, 130, 160], random())) {
    const pick = Math.floor(random() * 100) / 100;
    steps.push({ at, do: pickOf(partialFaultNames, random()), pick, seconds: pickOf([30, 60, 90], random()) });
  }
  return steps;
}

/** One at a time. As partial faults, they have their own random numbers and spare the first minute. */
function drawDiskFaults(seed: number, minutes: number): Step[] {
  const random = seededRandom(seed + 2_000_000_000);
  const steps: Step[] = [];
  for (let at = 75; at < minutes * 60; at += pickOf([70, 100, 130], random())) {
    const pick = Math.floor(random() * 100) / 100;
    steps.push({ at, do: pickOf(diskFaultNames, random()), pick, seconds: pickOf([15, 30, 60], random()) });
  }
  return steps;
}

/** In turns, and most last long enough for a rollout to stall. They too have their own random numbers. */
function drawPodFaults(seed: number, minutes: number): Step[] {
  const random = seededRandom(seed + 3_000_000_000);
  const steps: Step[] = [];
  for (let at = 90; at < minutes * 60; at += pickOf([130, 160, 190], random())) {
    const pick = Math.floor(random() * 100) / 100;
    const name = pickOf(podFaultNames, (steps.length % 2) / 2);
    steps.push({ at, do: name, pick, seconds: pickOf([30, 60, 90], random()) });
  }
  return steps;
}

export const isDiskFault = (step: Step): boolean => diskFaultNames.some((name) => name === step.do);

/** The same schedule, with the previous release from start to end. */
export const onPreviousRelease = ({ seed, configuration, steps }: Schedule): Schedule => ({
  seed,
  configuration: { ...configuration, operator: 'previous-release' },
  steps: steps.filter((step) => step.do !== 'upgrade-operator'),
});

/** The comment at the top of a saved schedule. */
const legend = ` at: seconds after the start. A step does not wait for earlier ones.
 do: ${actionNames.join(', ')},
     ${faultNames.join(', ')}.
 pick: from 0 to 0.99. Chooses among what exists by then: a member, a version, a point in time, an edit, a policy.
     From 0.5 on, fill-volume and cut-power hit all members.
 seconds: how long a fault or a hibernation lasts, or when an action is cancelled.
 afterwards: cancel, or reapply with the same name and another pick. With either, migrate applies its Switch again.
     Faults, hibernate, recover-quorum and upgrade-operator ignore it.
 atCutover: with true, the step waits until a running migration fences its source, or ends.`;

/** YAML with one line for each step. */
export function formatSchedule(schedule: Schedule): string {
  const document = new Document(schedule);
  document.commentBefore = legend;
  visit(document, { Map: (_, map) => void (map.flow = map.has('do')) });
  return document.toString({ lineWidth: 0 });
}

export function parseSchedule(text: string): Schedule {
  const schedule: unknown = parse(text);
  if (Value.Check(scheduleSchema, schedule)) return schedule;
  const { path, message, value, schema } = Value.Errors(scheduleSchema, schedule).First() ?? {};
  const choices = KindGuard.IsUnion(schema) ? schema.anyOf.map((each) => String(each['const'])) : [];
  const advice = choices.length === 0 ? message : `use one of ${choices.join(', ')}`;
  throw new Error(`the schedule has ${JSON.stringify(value)} at ${path || '/'}: ${advice}`);
}
