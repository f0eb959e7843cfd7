// Creates and changes EtcdClusters in a scenario, and waits for their status.
import type { Condition, EtcdCluster, EtcdClusterSpec } from '../../../src/crd/schema/etcdcluster.ts';
import type { Stored } from './api.ts';
import { etcdClusters } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';
import { until, untilWatched, type Observation } from './wait.ts';

/**
 * An EtcdCluster spec as a user would write it: omitted fields get their defaults. In scenarios, volumes default to a
 * small size.
 */
export interface ClusterSpecInput {
  readonly size?: number;
  readonly version?: string;
  readonly paused?: boolean;
  readonly deletionProtection?: boolean;
  readonly storage?: {
    readonly size?: string;
    readonly maxSize?: string;
    readonly storageClassName?: string;
    readonly volumeAttributesClassName?: string;
    readonly medium?: 'Disk' | 'Memory';
    readonly updatePolicy?: 'InPlace' | 'Replace';
    readonly retention?: Partial<Record<'whenDeleted' | 'whenScaled' | 'whenReplaced', 'Retain' | 'Delete'>>;
  };
  readonly recovery?: {
    readonly replaceAfter?: string;
    readonly quorumLoss?: object;
    readonly onDegradedMember?: 'Mitigate' | 'Report';
  };
  readonly service?: Partial<EtcdClusterSpec['service']>;
  readonly placement?: { readonly rebalance: 'Never' | 'Automatic' };
  readonly bootstrap?: EtcdClusterSpec['bootstrap'];
  readonly standby?: { readonly endpoints: object; readonly services?: readonly string[] };
  readonly networkPolicy?: EtcdClusterSpec['networkPolicy'];
  readonly image?: { readonly repository: string };
  readonly inheritedMetadata?: { readonly labels: Readonly<Record<string, string>> };
  readonly pod?: Pick<
    NonNullable<EtcdClusterSpec['pod']>,
    'env' | 'volumes' | 'volumeMounts' | 'sidecars' | 'dnsConfig' | 'hostAliases'
  > & {
    readonly labels?: Readonly<Record<string, string>>;
    readonly nodeSelector?: Readonly<Record<string, string>>;
    readonly affinity?: object;
    readonly topologySpreadConstraints?: readonly object[];
    readonly priorityClassName?: string;
    readonly schedulerName?: string;
    readonly serviceAccountName?: string;
    readonly securityProfile?: 'Restricted' | 'Platform';
    readonly securityContext?: object;
  };
  readonly resources?: Readonly<Partial<Record<'requests' | 'limits', Readonly<Record<string, string>>>>>;
  readonly tls?: {
    readonly duration?: string;
    readonly renewBefore?: string;
    readonly client?: {
      readonly mode?: 'Disabled' | 'Allow' | 'Require';
      readonly issuer?: object;
      readonly requireCertificate?: boolean;
      readonly extraNames?: readonly string[];
    };
    readonly peer?: {
      readonly mode?: 'Disabled' | 'Require';
      readonly issuer?: object;
      readonly revocationListSecret?: object;
    };
  };
  /** Without the defaults of the API server. */
  readonly auth?: {
    readonly enabled: boolean;
    readonly roles: readonly object[];
    readonly users: readonly object[];
    readonly delegations?: readonly object[];
  };
  readonly etcd?: {
    readonly metrics?: 'Basic' | 'Extensive';
    readonly maxRequestSize?: string;
    readonly backendQuota?: string;
    readonly snapshotCount?: number;
    readonly tracing?: { readonly endpoint: string };
    readonly extraArgs?: Readonly<Record<string, string>>;
  };
  readonly integrity?: { readonly checkInterval: string };
  readonly rollout?: { readonly paused?: boolean; readonly onlyMember?: 'Replace' | 'Restart' };
  readonly backup?: {
    readonly destination: object;
    readonly agent?: object;
    readonly encryption?: object;
    readonly history?: object;
  };
  readonly maintenance?: {
    readonly windows: readonly { readonly schedule: string; readonly timeZone?: string; readonly duration: string }[];
  };
}

/** With the default of 100m, the members of all scenarios of the profile `cloud` do not fit on nodes with two cores. */
export const sharedResources = { requests: { cpu: '25m', memory: '256Mi' } };

/** Creates or updates an EtcdCluster with this spec, by server-side apply. The volume size defaults to 1Gi. */
export async function applyCluster(run: ScenarioRun, name: string, wanted: ClusterSpecInput): Promise<void> {
  const spec = {
    ...(run.profile === 'cloud' && { resources: sharedResources }),
    ...wanted,
    storage: { size: '1Gi', ...wanted.storage },
  };
  const object: object = { metadata: { name, namespace: run.namespace }, spec };
  await run.api.apply(etcdClusters, object);
  run.logProgress(`${name}: applied ${JSON.stringify(wanted)}`);
}

export function getCluster(run: ScenarioRun, name: string): Promise<Stored<EtcdCluster>> {
  return run.api.get(etcdClusters, { namespace: run.namespace, name });
}

/** Watches an EtcdCluster until `look` accepts it. Each state is seen, however short it is. */
export function untilCluster<T>(
  { api, namespace }: ScenarioRun,
  name: string,
  what: string,
  look: (cluster: Stored<EtcdCluster>) => Observation<T>,
): Promise<T> {
  const watch = (signal: AbortSignal) => api.watch(etcdClusters, { namespace, name }, signal);
  return untilWatched(`${name} ${what}`, watch, ({ object }) => look(object));
}

/** Waits until the status for the current generation is Ready and Settled. */
export async function waitUntilSettled(run: ScenarioRun, name: string): Promise<Stored<EtcdCluster>> {
  const cluster = await untilCluster(run, name, 'to be settled', (seen) =>
    isSettled(seen) ? { is: seen } : { seen: formatClusterStatus(seen) },
  );
  run.logProgress(`${name}: settled, ${cluster.status?.membersReady} members of ${cluster.status?.version}`);
  return cluster;
}

/** Waits until the plan for the current generation has this reason. */
export async function waitForPlan(run: ScenarioRun, name: string, reason: string): Promise<Stored<EtcdCluster>> {
  const cluster = await untilCluster(run, name, `to have the plan ${reason}`, (seen) =>
    seen.status?.plan?.reason === reason && isCurrent(seen) ? { is: seen } : { seen: formatClusterStatus(seen) },
  );
  run.logProgress(`${name}: ${cluster.status?.plan?.message}`);
  return cluster;
}

/**
 * Waits until the status no longer lists this member. That rules out a status from before its loss, which has the same
 * generation.
 */
export async function waitUntilUnlisted(run: ScenarioRun, name: string, member: string): Promise<void> {
  await untilCluster(run, name, `to forget ${member}`, (seen) => {
    const listed = seen.status?.members?.some((one) => one.name === member) ?? false;
    return listed ? { seen: formatClusterStatus(seen) } : { is: true };
  });
}

/** The status condition of this type on an EtcdCluster, if it has one. */
export function conditionOf({ status }: Pick<EtcdCluster, 'status'>, type: string): Condition | undefined {
  return status?.conditions?.find((one) => one.type === type);
}

/** What becomes of the Pods and Services of a deleted cluster, and when: `kubectl delete --cascade`. */
export type Cascade = 'Background' | 'Foreground' | 'Orphan';

/** Deletes an EtcdCluster as `kubectl delete` does, and waits until the object itself is gone. */
export async function deleteCluster(run: ScenarioRun, name: string, cascade: Cascade = 'Background'): Promise<void> {
  const place = { namespace: run.namespace, name };
  await run.api.delete(etcdClusters, place, { propagationPolicy: cascade });
  await until(`${name} to be deleted`, async () => {
    const left = await run.api.list(etcdClusters, { namespace: run.namespace });
    const found = left.find((one) => one.metadata.name === name);
    return found === undefined
      ? { is: true }
      : { seen: `${formatClusterStatus(found)}, ${found.metadata.finalizers?.join()}` };
  });
  run.logProgress(`${name}: deleted (${cascade})`);
}

/**
 * Whether an EtcdCluster's status is for the current generation, has the plan Settled, is Ready, and counts all members
 * as ready.
 */
export function isSettled(cluster: Stored<EtcdCluster>): boolean {
  const { status } = cluster;
  return (
    isCurrent(cluster) &&
    status?.plan?.kind === 'Settled' &&
    conditionOf(cluster, 'Ready')?.status === 'True' &&
    status.readyMembers === cluster.spec.size
  );
}

/** Whether an EtcdCluster's status was written for its current generation. */
function isCurrent({ metadata, status }: Stored<EtcdCluster>): boolean {
  return status?.observedGeneration === metadata.generation;
}

function formatClusterStatus(cluster: Stored<EtcdCluster>): string {
  const { status, metadata } = cluster;
  if (status?.plan === undefined) return `no plan yet, generation ${metadata.generation}`;
  const conditions = (status.conditions ?? []).map((one) => `${one.type}=${one.status}`).join(' ');
  const { kind, reason, message } = status.plan;
  return `${kind} ${reason}: ${message} (${status.membersReady} members, ${conditions})`;
}
