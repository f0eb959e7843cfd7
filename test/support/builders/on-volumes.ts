// Members on volumes of a size, for tables: 8Gi of the class `standard`, whose volumes may grow, where nothing else is
// said.
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { ObservedMember } from '../../../src/controllers/cluster/observed/member.ts';
import type { ClaimFacts } from '../../../src/controllers/cluster/observed/claim.ts';
import { podHashesOf } from '../../../src/controllers/cluster/desired/pod.ts';
import { wholeQuantity } from '../../../src/values/quantity.ts';
import { exampleSpec, settings } from '../../unit/controllers/cluster/desired/example.ts';
import { connectedTo } from './leaving-members.ts';
import { claim, member, pod, voter, withSpec, type MemberModifier, type Modifier } from './observed.ts';

/** Parses a Kubernetes quantity to bytes. Zero if it is invalid. */
const parseBytes = (size: string): number => wholeQuantity(size) ?? 0;

/** Fixture modifier: sets the StorageClass of the member's PVC. */
const withStorageClass = (storageClassName: string): MemberModifier => claim({ storageClassName });

/** Fixture modifier: the member's PVC has this StorageClass, and has had this size since before its Pod. */
export const sized =
  (size: string, className = 'standard'): MemberModifier =>
  (m) =>
    withStorageClass(className)(
      claim({ requested: parseBytes(size), capacity: parseBytes(size) })(
        m.pod === undefined ? m : pod({ volumeBytes: parseBytes(size) })(m),
      ),
    );

/** Fixture modifier: the member's PVC requests this size, and its volume has not grown yet. */
export const expandingTo = (size: string, growth?: ClaimFacts['growth']): MemberModifier =>
  claim({ requested: parseBytes(size), ...(growth === undefined ? {} : { growth }) });

/** Fixture modifier: the member's Pod was created when its volume had this size. */
export const podMadeForSize = (size: string): MemberModifier =>
  pod({ podHash: podHashesOf(exampleSpec({ storage: { size } }), settings, '3.6.16').pod });

/** The `spec.etcd` settings with an explicit backend quota, which does not follow the volume size. */
const etcd = { ...exampleSpec().etcd, backendQuota: '1Gi' };
/** Fixture modifier: the spec sets an explicit etcd backend quota of 1Gi. */
export const withFixedQuota = withSpec({ etcd });
/** Fixture modifier: the member's Pod was created from the spec with an explicit backend quota. */
export const podMadeForFixedQuota = pod({ podHash: podHashesOf(exampleSpec({ etcd }), settings, '3.6.16').pod });

/** Builds a healthy observed voter on an 8Gi PVC of the StorageClass `standard`. */
export const onVolume = (short: string, ...modifiers: readonly MemberModifier[]): ObservedMember => {
  const others = ['a', 'b', 'c'].filter((other) => other !== short);
  return member(short, voter(), connectedTo(...others), sized('8Gi'), ...modifiers);
};

/** Fixture modifier: the spec asks for volumes of this size. */
export const wantsSize = (size: string, storage: Partial<Observed['cluster']['spec']['storage']> = {}): Modifier =>
  withSpec({ storage: { ...storage, size } });

/** Fixture modifier: sets for each StorageClass whether it allows volume expansion. */
export const classesAre =
  (expandable: Readonly<Record<string, boolean>>): Modifier =>
  (o) => ({
    ...o,
    classes: Object.fromEntries(Object.entries(expandable).map(([name, is]) => [name, { expandable: is }])),
  });
