// What can be wrong with a spec that the API server has accepted. Pure. Every other mistake is refused by the CRD alone.
import { refusedTarget } from '../etcd/upgrade-path.ts';
import { minorOf, unsupportedVersion } from '../etcd/versions.ts';
import { isBelow, parseQuantity } from '../values/quantity.ts';
import { hasValidAddress } from '../values/server-name.ts';
import type { EtcdClusterSpec } from './schema/etcdcluster.ts';
import { limitBelowRequest, messages, noQuantity, noResource, tooOld } from './schema/messages.ts';
import { neededCipher, patterns, sizes } from './schema/patterns.ts';
import { isSchedule, isTimeZone } from './helpers/windows.ts';

/** Facts about running members that a spec must respect. */
export interface Latched {
  /** The versions that the voters were last asked to run. */
  readonly versions?: readonly string[];
  /** Where members keep their data. Several values while members are replaced. */
  readonly media?: readonly string[];
}

/** One message for each mistake in the spec. */
export function problems(spec: EtcdClusterSpec, latched: Latched = {}): string[] {
  const found = [
    ...storedProblems(spec),
    ...resourceProblems(spec),
    ...quantityProblems(spec),
    ...windowProblems(spec),
    ...when(!(spec.tls?.client.extraNames ?? []).every(isServerName), messages.serverName),
    ...historyProblems(spec, latched),
  ];
  return found.map((sentence) => `${sentence}.`);
}

/** Mistakes that the CRD accepts once they are stored (`unlessStored`), and versions that a newer CRD accepts and this operator does not know. */
function storedProblems({ size, version, storage, tls }: EtcdClusterSpec): string[] {
  return [
    ...when(!sizes.some((allowed) => allowed === size), messages.size),
    ...(version === undefined ? [] : when(unsupportedVersion(version) !== undefined, tooOld(version))),
    ...when(isUnreadable(storage.size) || isTiny(storage.size), messages.storageSize),
    ...when(tls?.cipherSuites?.includes(neededCipher) === false, messages.neededCipher),
  ];
}

/** Mistakes in `spec.resources`. A CRD has no type for an amount that is text or a fraction, so its rules cannot read these. */
function resourceProblems({ resources: { requests = {}, limits = {} } }: EtcdClusterSpec): string[] {
  const amounts = [...Object.values(requests), ...Object.values(limits)];
  return [
    ...when(!amounts.every((amount) => new RegExp(patterns.amount).test(amount)), noQuantity),
    ...when(!Object.keys({ ...requests, ...limits }).every(isResource), noResource),
    // Kubernetes accepts a Pod with tiny memory, and its container never starts. It refuses a limit below the request.
    ...(isTiny(requests['memory']) || isTiny(limits['memory'])
      ? [messages.memoryUnit]
      : when(
          ['cpu', 'memory'].some((name) => isBelow(limits[name], requests[name])),
          limitBelowRequest,
        )),
  ];
}

/** Whether Kubernetes knows this resource name. With another one, a member that restarts gets no Pod. */
const isResource = (name: string): boolean => /^(?:cpu|memory|ephemeral-storage|hugepages-.+|.+\/.+)$/.test(name);

/** Quantities that the operator cannot parse. Kubernetes reads more forms, such as 1e009. */
const quantityProblems = ({ etcd, maintenance }: EtcdClusterSpec): string[] => [
  ...when(isUnreadable(etcd.backendQuota), messages.backendQuota),
  ...when(isUnreadable(etcd.maxRequestSize), messages.maxRequestSize),
  ...when(isUnreadable(maintenance?.defragment?.minReclaim), messages.minReclaim),
];

const isUnreadable = (amount: string | undefined): boolean =>
  amount !== undefined && parseQuantity(amount) === undefined;

export const isTiny = (amount: string | undefined): boolean => isBelow(amount, '1Mi');

/** A warning if the agents' memory is below 1Mi. This mistake holds back no change of the members. */
export function agentNotes({ backup }: EtcdClusterSpec): readonly string[] {
  const { requests, limits } = backup?.agent?.resources ?? {};
  return when(
    [requests, limits].some((amounts) => isTiny(amounts?.['memory'])),
    'Agents get their default memory: memory in backup.agent.resources is below 1Mi. Write it with Mi, such as 512Mi.',
  );
}

function windowProblems({ maintenance }: EtcdClusterSpec): string[] {
  const windows = maintenance?.windows ?? [];
  return [
    ...when(!windows.every(({ schedule }) => isSchedule(schedule)), messages.windowSchedule),
    ...when(!windows.every(({ timeZone }) => isTimeZone(timeZone)), messages.windowTimeZone),
  ];
}

/** Whether a certificate can have the name. The pattern of the CRD accepts wrong IPv6 addresses. */
export const isServerName = (name: string): boolean =>
  new RegExp(patterns.serverName).test(name) && hasValidAddress(name);

/** Conflicts between the spec and what the members run. A rule of the CRD compares one edit, and cannot know that. The rule `storage` checks the volumes. */
function historyProblems(
  { size, version, storage }: EtcdClusterSpec,
  { versions = [], media = [] }: Latched,
): string[] {
  const { medium, updatePolicy } = storage;
  const refusal =
    version === undefined || minorOf(version) === undefined ? undefined : refusedTarget(versions, version);
  return [
    ...when(size === 0 && media.includes('Memory'), messages.memoryHibernates),
    ...(refusal === undefined ? [] : [refusal]),
    ...when(updatePolicy !== 'Replace' && media.some((has) => has !== medium), messages.storageMedium),
  ];
}

function when(isWrong: boolean, sentence: string): string[] {
  return isWrong ? [sentence] : [];
}
