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

const otherMemberNames = (short: string) => ['a', 'b', 'c'].filter((other) => other !== short);

type Reachable = NonNullable<Parameters<typeof running>[0]>;

/** Undefined: it does not say. */
type StatusOverrides = { readonly [K in keyof Reachable]?: Reachable[K] | undefined };

/** A voter that was made to run this version. `says` overrides what it reports. */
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

/** Sets spec.version. Its images are already verified on each node. */
export const wantsVersion =
  (version: string): Modifier =>
  (o) =>
    imagesVerified(withSpec({ version })(o));

/** Three voters of this version. */
export const allAt = (
  version: string,
  status: StatusOverrides = {},
  ...modifiers: readonly MemberModifier[]
): Modifier => members(...['a', 'b', 'c'].map((short) => voterAt(version, short, status, ...modifiers)));
