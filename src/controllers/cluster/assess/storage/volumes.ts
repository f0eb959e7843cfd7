// The volume that each member has, compared with the volume that the spec asks for. Pure.
import type { V1NodeSelectorRequirement, V1NodeSelectorTerm } from '@kubernetes/client-node';
import type { EtcdClusterSpec } from '../../../../crd/schema/etcdcluster.ts';
import type { Raw } from '../../../../kube/objects.ts';
import { onlineResizeTimeoutMs, expansionTimeoutMs } from '../../../../values/platform-times.ts';
import { formatBytes, wholeQuantity } from '../../../../values/quantity.ts';
import type { ClaimFacts } from '../../observed/claim.ts';
import { type SpecInputs, effectiveSpecOf } from '../../observed/effective-spec.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { NodeFacts } from '../../observed/node.ts';
import type { Observed } from '../../observed/observed.ts';
import { type Timer, hasTimerLasted, timer } from '../../observed/timers.ts';
import { mediumMismatchReason } from '../medium.ts';
import { isOversized, isShrinkBlocked } from './shrink.ts';

/** The volume size that a member's next Pod finds: the kubelet grows the file system before it starts a new Pod. */
export const nextSize = ({ capacity, requested = 0, growth }: ClaimFacts): number | undefined =>
  capacity === undefined || growth?.fileSystemSince === undefined ? capacity : Math.max(capacity, requested);

/** `spec.storage.size` in bytes. Zero if it is invalid. */
const specStorageBytes = ({ storage }: EtcdClusterSpec): number => wholeQuantity(storage.size) ?? 0;

/**
 * Whether the volume is smaller than the spec asks for. False for a PVC that is not bound yet: its volume gets the
 * requested size, or more.
 */
export const isVolumeTooSmall = (spec: EtcdClusterSpec, { phase, capacity }: ClaimFacts): boolean =>
  phase === 'Bound' && capacity !== undefined && capacity < specStorageBytes(spec);

export const isSizeRequested = (spec: EtcdClusterSpec, { requested = 0 }: ClaimFacts): boolean =>
  requested >= specStorageBytes(spec);

/**
 * Whether the file system of a member's expanded volume still has to grow, and its Pod is older than the expansion.
 * Some drivers need a new Pod for it.
 */
export const awaitsNewPod = ({ claim, pod }: ObservedMember): boolean =>
  claim?.growth?.fileSystemSince !== undefined && (pod?.createdAt ?? 0) <= claim.growth.fileSystemSince;

/**
 * Whether to wait for the kubelet to grow a volume's file system without a new Pod: that wait has timed out for no
 * member with this StorageClass.
 */
export const awaitsKubelet = (o: Observed, m: ObservedMember): boolean =>
  awaitsNewPod(m) && !o.members.some((each) => isOfSameClass(each, m) && hasOnlineResizeTimedOut(o, each));

/** Whether the file system of a member's volume has not grown in time under the running Pod, and so needs a new one. */
const hasOnlineResizeTimedOut = (o: Observed, m: ObservedMember): boolean =>
  awaitsNewPod(m) && hasTimerLasted(o, timer('file system', m), onlineResizeTimeoutMs);

const isOfSameClass = (a: ObservedMember, b: ObservedMember): boolean =>
  a.claim?.storageClassName === b.claim?.storageClassName;

/** Whether the member's PVC is too small and can be expanded, and the expansion is not requested yet. */
export function canGrow(o: Observed, m: ObservedMember): boolean {
  const { claim } = m;
  if (claim === undefined || !isVolumeTooSmall(effectiveSpecOf(o), claim) || isSizeRequested(effectiveSpecOf(o), claim))
    return false;
  return o.classes?.[claim.storageClassName ?? '']?.expandable === true && volumeMismatchReason(o, m) === undefined;
}

/** The timers of a volume expansion: one that lasts too long is given up. */
export function volumeTimers(m: ObservedMember): readonly Timer[] {
  const { requested = 0, capacity = requested } = m.claim ?? {};
  return [
    ...(capacity < requested ? [timer('growing', m)] : []),
    ...(awaitsNewPod(m) ? [timer('file system', m)] : []),
  ];
}

export type MemberWithClaim = ObservedMember & { readonly claim: ClaimFacts };

/**
 * Whether the PVC was created with the class of the spec, and got another one. A replacement would get the other class
 * too.
 */
export function isClassOverridden({ cluster }: Observed, { claim }: ObservedMember): boolean {
  const { storageClassName: wanted } = cluster.spec.storage;
  return wanted !== undefined && claim?.requestedClass === wanted && (claim.storageClassName ?? '') !== wanted;
}

/** Why this volume never becomes what the spec asks for. A part of a sentence, like all reasons in this file. */
export function volumeMismatchReason(o: Observed, m: ObservedMember): string | undefined {
  const { claim } = m;
  if (claim === undefined) return undefined;
  const { storageClassName } = o.cluster.spec.storage;
  const has = claim.storageClassName ?? '';
  if (storageClassName !== undefined && storageClassName !== has && !isClassOverridden(o, m))
    return `its volume has ${formatStorageClass(has)}, and the spec asks for ${formatStorageClass(storageClassName)}`;
  if (isOversized(o, m))
    return `its volume must shrink from ${formatBytes(claim.requested ?? 0)} to ${effectiveSpecOf(o).storage.size}`;
  const why = isVolumeTooSmall(effectiveSpecOf(o), claim) ? expansionFailureReason(o, { ...m, claim }, has) : undefined;
  return why && `${formatNeededExpansion(o, claim)}, but ${why}`;
}

/** Why the PVC of a member cannot be expanded: the driver, the StorageClass, or a timeout. Undefined if it can. */
function expansionFailureReason(o: Observed, m: MemberWithClaim, has: string): string | undefined {
  const { infeasible, error } = m.claim.growth ?? {};
  const text = error === undefined ? '' : `: ${error}`;
  if (infeasible === true) return `the storage driver cannot do that${text}`;
  return storageClassObstacle(o, has) ?? (isExpansionStuck(o, m) ? `has not grown for ten minutes${text}` : undefined);
}

/**
 * Why the StorageClass prevents the expansion. If the operator cannot read the StorageClass, it tries to grow the
 * volume. With `updatePolicy: Replace` it replaces the member instead, because that always works.
 */
export function storageClassObstacle({ cluster: { spec }, classes }: Observed, has: string): string | undefined {
  const found = classes?.[has];
  if (has === '') return 'a volume without StorageClass cannot grow';
  if (found?.expandable === false) return `StorageClass ${has} does not allow that`;
  return found === undefined && hasReplacePolicy(spec)
    ? 'the operator is not allowed to read its StorageClass'
    : undefined;
}

/** Whether the storage driver reports an error for the expansion of the member's volume, or does not finish it. */
export function isExpansionFailing(o: Observed, m: ObservedMember): boolean {
  if (m.claim === undefined || !isVolumeTooSmall(effectiveSpecOf(o), m.claim)) return false;
  const { infeasible, error } = m.claim.growth ?? {};
  return infeasible === true || error !== undefined || isExpansionStuck(o, m);
}

/** Whether a PVC expansion has lasted longer than `expansionTimeoutMs`, and does not just wait for a new Pod. */
const isExpansionStuck = (o: Observed, m: ObservedMember): boolean =>
  hasTimerLasted(o, timer('growing', m), expansionTimeoutMs) && !awaitsNewPod(m);

export const formatStorageClass = (className: string): string =>
  className === '' ? 'no StorageClass' : `StorageClass ${className}`;

/** Whether `storage.updatePolicy` is `Replace`: a member whose volume cannot follow the spec is replaced. */
export const hasReplacePolicy = ({ storage }: EtcdClusterSpec): boolean => storage.updatePolicy === 'Replace';

/** How this volume differs from the spec, whether or not it can change. */
export function volumeShortfall(o: Observed, m: ObservedMember): string | undefined {
  const small =
    m.claim && isVolumeTooSmall(effectiveSpecOf(o), m.claim) ? formatNeededExpansion(o, m.claim) : undefined;
  const why = mediumMismatchReason(o, m) ?? volumeMismatchReason(o, m) ?? small;
  return why && `${m.name}: ${why}`;
}

/**
 * Why this member has to be replaced by a new one on another volume. Undefined while the new volumes would be too small
 * for the data.
 */
export const storageReplacementReason = (o: Observed, m: ObservedMember): string | undefined =>
  hasReplacePolicy(o.cluster.spec) && !isShrinkBlocked(o)
    ? (mediumMismatchReason(o, m) ?? volumeMismatchReason(o, m) ?? misplacementReason(o, m))
    : undefined;

/**
 * Why the spec no longer allows the node of this member. The volume is perhaps bound to a node on which a new Pod is
 * not allowed.
 */
export function misplacementReason(o: Observed, { pod, claim }: ObservedMember): string | undefined {
  const spec = effectiveSpecOf(o);
  const has = claim && knownNodeLabels(spec, o.nodes[pod?.node ?? '']);
  const why = has && nodeMismatchReason(spec, pod?.node ?? '', has);
  return why && `its node ${pod?.node ?? ''} ${why}`;
}

/**
 * The labels of a node, for matching against the spec. Undefined: the operator cannot read the labels that the spec
 * names.
 */
function knownNodeLabels(spec: EtcdClusterSpec, node: NodeFacts | undefined): NodeFacts['labels'] {
  if (node === undefined || node.gone) return undefined;
  return node.labels ?? (nodeLabelsInSpec(spec).length === 0 ? {} : undefined);
}

export const formatNeededExpansion = (o: SpecInputs, { capacity = 0 }: ClaimFacts): string =>
  `its volume must grow from ${formatBytes(capacity)} to ${effectiveSpecOf(o).storage.size}`;

// Whether the spec allows a member's Pod on a node, by the labels and the name of the node. The rules are those of the
// scheduler. Taints do not count here: Kubernetes itself evicts Pods for a taint with NoExecute.

type Labels = Readonly<Record<string, string>>;
type Term = Raw<V1NodeSelectorTerm>;
type Requirement = Raw<V1NodeSelectorRequirement>;

/**
 * Why `nodeSelector` or the node affinity exclude this node, as a part of a sentence. Undefined: the node is allowed,
 * or the operator cannot tell.
 */
export function nodeMismatchReason({ pod }: EtcdClusterSpec, node: string, has: Labels): string | undefined {
  const lacking = Object.entries(pod?.nodeSelector ?? {}).find(([name, value]) => has[name] !== value);
  if (lacking !== undefined) return `lacks the label ${lacking.join('=')} of pod.nodeSelector`;
  const terms = requiredTerms(pod);
  if (terms === undefined || terms.some((term) => matchesTerm(term, node, has))) return undefined;
  return 'does not match pod.affinity.nodeAffinity';
}

export const nodeLabelsInSpec = ({ pod }: EtcdClusterSpec): readonly string[] => [
  ...Object.keys(pod?.nodeSelector ?? {}),
  ...(requiredTerms(pod) ?? [])
    .flatMap((term) => asRequirementList(term?.matchExpressions))
    .flatMap((each) => each?.key ?? []),
];

/**
 * A field of the spec's affinity that can be null or missing. The API server validates an affinity only when it creates
 * the Pod. Until then the fields can have any type.
 */
type Unvalidated<T> = T | null | undefined;

/** The node selector terms of the required node affinity in the spec. Undefined if it has none. */
function requiredTerms(pod: EtcdClusterSpec['pod']): readonly Unvalidated<Term>[] | undefined {
  const terms = pod?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return Array.isArray(terms) ? terms : undefined;
}

const asRequirementList = (all: Unvalidated<readonly Requirement[]>): readonly Unvalidated<Requirement>[] =>
  Array.isArray(all) ? all : [];

/**
 * Whether a node's labels meet all requirements of a node selector term. A term without requirements matches no node.
 */
function matchesTerm(term: Unvalidated<Term>, node: string, has: Labels): boolean {
  const labels = asRequirementList(term?.matchExpressions);
  const fields = asRequirementList(term?.matchFields);
  if (labels.length + fields.length === 0) return false;
  return (
    labels.every((each) => matchesRequirement(each, has[each?.key ?? ''])) &&
    fields.every((each) => each?.key !== 'metadata.name' || matchesRequirement(each, node))
  );
}

/**
 * Whether a node's labels meet one requirement of a node selector term. An unknown operator counts as met, so that no
 * member moves because of it.
 */
function matchesRequirement(requirement: Unvalidated<Requirement>, value: string | undefined): boolean {
  const { operator = '', values } = requirement ?? {};
  const test = selectorOperators[operator];
  return test === undefined || test(Array.isArray(values) ? values : [], value);
}

const selectorOperators: Readonly<Record<string, (values: readonly string[], value: string | undefined) => boolean>> = {
  In: (values, value) => value !== undefined && values.includes(value),
  NotIn: (values, value) => value === undefined || !values.includes(value),
  Exists: (_, value) => value !== undefined,
  DoesNotExist: (_, value) => value === undefined,
  Gt: ([least], value) => isAbove(value, least),
  Lt: ([most], value) => isAbove(most, value),
};

/**
 * Compares two whole numbers for the node selector operators `Gt` and `Lt`. A label that is not a whole number is
 * neither above nor below.
 */
function isAbove(a: string | undefined, b: string | undefined): boolean {
  const [above, below] = [a, b].map((each) => (wholeNumber.test(each ?? '') ? BigInt(each ?? '') : undefined));
  return above !== undefined && below !== undefined && above > below;
}

const wholeNumber = /^-?\d+$/;
