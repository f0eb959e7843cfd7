// Voters of some version, for tables: what is observed of each.
import { podHashesOf } from '../../../src/controllers/cluster/desired/pod.ts';
import { withoutUndefined } from '../../../src/values/without-undefined.ts';
import type { ObservedMember } from '../../../src/controllers/cluster/observed/member.ts';
import { exampleSpec, settings } from '../../unit/controllers/cluster/desired/example.ts';
import {
  type MemberModifier,
  type Modifier,
  imagesVerified,
  latched,
  member,
  members,
  pod,
  running,
  ticket,
  voter,
  withSpec,
} from './observed.ts';

/** The short names of the three test members a, b and c, except this one. */
const otherMemberNames = (short: string) => ['a', 'b', 'c'].filter((other) => other !== short);

/** The fields that a test can set in the status of a reachable etcd member. */
type Reachable = NonNullable<Parameters<typeof running>[0]>;

/**
 * Overrides for the status that a test member reports. An undefined value removes the field's version-specific default.
 */
type StatusOverrides = { readonly [K in keyof Reachable]?: Reachable[K] | undefined };

/** Builds a healthy observed voter that runs this etcd version. `overrides` changes the status that it reports. */
export const voterAt = (
  version: string,
  short: string,
  overrides: StatusOverrides = {},
  ...modifiers: readonly MemberModifier[]
): ObservedMember => {
  const minor = version.replace(/\.\d+$/, '');
  const { image, pod: podHash } = podHashesOf(exampleSpec(), settings, version);
  return member(
    short,
    voter(),
    latched({ version }),
    ticket('voided'),
    pod({ imageHash: image, podHash }),
    running(
      withoutUndefined<Reachable>({
        version,
        clusterVersion: minor,
        activePeers: otherMemberNames(short).map((each) => `${each}1`),
        ...(minor < '3.6' ? {} : { storageVersion: `${minor}.0` }),
        ...overrides,
      }),
    ),
    ...modifiers,
  );
};

/** Fixture modifier: sets `spec.version`, with its images already verified on each node. */
export const wantsVersion =
  (version: string): Modifier =>
  (o) =>
    imagesVerified(withSpec({ version })(o));

/** Fixture modifier: the cluster has three voters that all run this etcd version. */
export const allAt = (
  version: string,
  status: StatusOverrides = {},
  ...modifiers: readonly MemberModifier[]
): Modifier => members(...['a', 'b', 'c'].map((short) => voterAt(version, short, status, ...modifiers)));
