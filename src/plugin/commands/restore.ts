// Restores a snapshot or a point in time: into a new cluster, or into the cluster that was saved.
import { withGrownSize } from '../../crd/helpers/grown-size.ts';
import { clientTLSModeOf, recordedTLSModes } from '../../crd/helpers/tls-modes.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { apiVersion, etcdClusters, etcdSnapshots, group } from '../../crd/kinds.ts';
import type { Restore } from '../../crd/schema/restore.ts';
import { storeOptions } from '../backups/saved-cluster.ts';
import {
  getNamedCluster,
  pluginCommandFor,
  namespaceFlagOf,
  yesOption,
  type Invocation,
  type Command,
  clusterResource,
} from '../command.ts';
import { CliError, nameArgument } from '../kubectl.ts';
import { waitForClusterIfAsked, waitOption } from '../wait.ts';
import { sizeBeforeHibernation } from './hibernate.ts';
import { runKeyRestore } from './keys.ts';
import { decryptionOf, resolvePointInTimeSource, type CliRestoreSource } from './restore-at.ts';
import { resolveStoredSource, storedSourceOptions } from './restore-stored.ts';
import { createOperation } from './tasks.ts';

export const restoreCliCommand: Command = {
  kind: 'creates',
  group: 'Back up and recover',
  usage: 'NAME [NEW]',
  does: 'Creates NEW from EtcdSnapshot NAME, or with --at from cluster NAME',
  examples: [
    {
      does: 'Create the cluster copy with the data that shop had ten minutes ago',
      line: "restore shop copy --at='10 minutes ago'",
    },
    { does: 'Bring deleted keys back into shop', line: "restore shop --prefix=/shop/ --at='10 minutes ago'" },
  ],
  argCount: [0, 2],
  options: {
    at: { type: 'string', does: "'10 minutes ago', 'yesterday 10:15', RFC 3339, a revision, newest" },
    'in-place': { type: 'boolean', does: 'replace the data of the saved cluster. Clients lose later writes' },
    'cluster-id': { type: 'string', does: 'restore this etcd cluster of NAME, as `backups` lists it' },
    snapshot: { type: 'string', does: 'restore this manifest of NAME, as `backups` lists it' },
    'accept-loss': { type: 'boolean', does: 'for the newest state: stop before the first missing object' },
    ...storeOptions,
    prefix: { type: 'string', does: 'bring missing keys with this prefix back into NAME, after a preview' },
    key: { type: 'string', does: 'like --prefix, for one key' },
    overwrite: { type: 'boolean', does: 'with --prefix: also set keys back that have another value now' },
    'dry-run': { type: 'boolean', does: 'with --prefix: only show the preview' },
    ...yesOption,
    ...waitOption,
    'decryption-secret': { type: 'string', does: 'the Secret with the private key, if the data is encrypted' },
  },
  async run(call) {
    if ((call.options['prefix'] ?? call.options['key']) === undefined) return restoreCluster(call);
    const stray = [...storedSourceOptions, 'accept-loss'].find((option) => option in call.options);
    if (stray !== undefined)
      throw new CliError(`--${stray} does not work with --prefix or --key. Nothing has changed.`);
    // With --dry-run, the preview is the output.
    return runKeyRestore(call.options['output'] === undefined ? { ...call, say: call.print } : call);
  },
};

/** Runs `kubectl etcdc restore` for a whole cluster, as opposed to single keys. */
async function restoreCluster(call: Invocation): Promise<void> {
  // Somebody who writes --dry-run must not get a restore.
  const stray = ['overwrite', 'dry-run'].find((option) => call.options[option] === true);
  if (stray !== undefined) throw new CliError(`--${stray} needs --prefix or --key. Nothing has changed.`);
  const source = await resolveSource(call);
  const { cluster, data } = source;
  const acceptsLoss = call.options['accept-loss'] === true && source.restore.target === 'Newest';
  const restore = acceptsLoss ? { ...source.restore, acceptLoss: true } : source.restore;
  const restored = await requestRestore(call, cluster, restore);
  if (restored === undefined) return;
  if ((cluster.spec.tls?.client.mode ?? recordedTLSModes(cluster.status)) === undefined) call.warn(unknownModeWarning);
  const follow = `${pluginCommandFor(restored, 'status')} -w`;
  call.say(`The operator creates ${restored.metadata?.name ?? ''} with the data of ${data}. To follow it: ${follow}\n`);
  await waitForClusterIfAsked(call, restored);
}

/** Needed because a backup does not say whether its cluster had TLS, and a lost cluster has no status that would. */
const unknownModeWarning =
  'The manifest has no spec.tls.client.mode, so the cluster requires https. If your clients use http, set it to Allow.\n';

/** Whether the options of `restore` ask for a backup that is chosen directly from the store. */
const readsStore = ({ options }: Invocation): boolean => storedSourceOptions.some((option) => option in options);

/** Resolves what `restore` restores from: a backup in the store, a point in time, or an EtcdSnapshot. */
function resolveSource(call: Invocation): Promise<CliRestoreSource> {
  const { at } = call.options;
  if (readsStore(call)) return resolveStoredSource(call);
  return typeof at === 'string' ? resolvePointInTimeSource(call, at) : snapshotSource(call);
}

/**
 * Starts a restore, into a new cluster or in place.
 * Resolves to the cluster that starts with the data. Undefined for an EtcdOperation, which reports by itself.
 */
async function requestRestore(
  call: Invocation,
  cluster: EtcdCluster,
  restore: Restore,
): Promise<EtcdCluster | undefined> {
  const { name: saved = '', resourceVersion } = cluster.metadata ?? {};
  const create = (manifest: object) =>
    call.kubectl.json<EtcdCluster>(['create', namespaceFlagOf(cluster), '--filename=-'], {
      input: JSON.stringify(manifest),
    });
  // The dry run of a manifest has no resourceVersion if the cluster does not exist.
  const isLost = 'filename' in call.options && resourceVersion === undefined;
  if (isLost && (call.args[1] ?? saved) === saved) return create(recreatedClusterManifest(cluster, restore));
  const name = parseNewName(call, saved);
  return name === undefined
    ? restoreInPlace(call, cluster, restore)
    : create(restoredClusterManifest(cluster, name, restore));
}

/**
 * Replaces a cluster's data by an EtcdOperation of type Restore. A cluster that has not started has no data to replace,
 * and gets the restore in its spec.
 */
async function restoreInPlace(
  call: Invocation,
  cluster: EtcdCluster,
  restore: Restore,
): Promise<EtcdCluster | undefined> {
  const clusterID = cluster.status?.clusterID ?? '';
  if (clusterID === '' && readsStore(call)) {
    const patch = JSON.stringify([{ op: 'add', path: '/spec/bootstrap', value: bootstrapWith(cluster.spec, restore) }]);
    return call.kubectl.json([
      'patch',
      namespaceFlagOf(cluster),
      clusterResource,
      nameArgument(cluster.metadata?.name ?? ''),
      '--type=json',
      `--patch=${patch}`,
    ]);
  }
  await createOperation(call, cluster, { type: 'Restore', ignoreWindow: false, clusterID, restore });
  return undefined;
}

/** `spec.bootstrap` with this restore. The user has chosen a backup, so it takes the place of `Recover`. */
const bootstrapWith = ({ bootstrap }: EtcdCluster['spec'], restore: Restore): object => ({
  ...bootstrap,
  ...(bootstrap?.retainedClaims === 'Recover' && { retainedClaims: 'Ignore' }),
  restore,
});

/** The manifest of a lost cluster under its own name, with its addresses and tenants. */
function recreatedClusterManifest({ metadata, spec }: EtcdCluster, restore: Restore): object {
  const { namespace, name, labels } = metadata ?? {};
  // `kubectl create` would write the restore into this annotation, and the next `kubectl apply` would then remove it.
  const { 'kubectl.kubernetes.io/last-applied-configuration': _, ...annotations } = metadata?.annotations ?? {};
  return {
    apiVersion,
    kind: etcdClusters.kind,
    metadata: { namespace, name, labels, annotations },
    spec: { ...spec, standby: undefined, bootstrap: bootstrapWith(spec, restore) },
  };
}

/**
 * The name of the cluster that `restore` creates, or undefined for --in-place. Throws a CliError if both or neither are
 * given. `saved`: the name of the backed-up cluster, for the error message, because the user can have left it out.
 */
function parseNewName({ args: [, name], options }: Invocation, saved?: string): string | undefined {
  if ((name === undefined) === (options['in-place'] === true)) return name;
  const how =
    saved === undefined
      ? ''
      : ` Nothing has changed. Write \`restore ${saved} NEW\` or \`restore ${saved} --in-place\`.`;
  throw new CliError(
    `Choose one: a name for a new cluster, or --in-place to replace the data of the old cluster.${how}`,
  );
}

async function snapshotSource(call: Invocation): Promise<CliRestoreSource> {
  const [snapshotName] = call.args;
  if (snapshotName === undefined)
    throw new CliError(
      'Name an EtcdSnapshot, or a recovery target with --at. Run `kubectl etcdc restore --help` to see how.',
    );
  // This mistake shows without Kubernetes.
  parseNewName(call);
  const { spec } = await call.kubectl.json<EtcdSnapshot>([
    'get',
    `${etcdSnapshots.plural}.${group}`,
    nameArgument(snapshotName),
  ]);
  const cluster = await getNamedCluster({ ...call, args: [spec.clusterName] });
  return { cluster, restore: { source: 'Snapshot', snapshotName, ...decryptionOf(call) }, data: snapshotName };
}

/**
 * The manifest of a new cluster that starts from a backup. Copies the original's spec, without what only one cluster
 * can have, such as `service` and delegations. The client mode is written out: omitted, it would be Require here.
 */
export function restoredClusterManifest(cluster: EtcdCluster, name: string, restore: Restore): object {
  const { metadata, status } = cluster;
  const spec = withGrownSize(cluster.spec, status?.grownSize);
  const { service: _, bootstrap: _bootstrap, standby: _standby, deletionProtection: _protection, auth, ...rest } = spec;
  // A new cluster without client certificates must say `auth.enabled`. The original can be older than this rule.
  const enabled = auth?.enabled ?? (spec.tls?.client.requireCertificate === false ? false : undefined);
  const same = enabled === undefined ? rest : { ...rest, auth: { ...auth, enabled, delegations: undefined } };
  return {
    apiVersion,
    kind: etcdClusters.kind,
    metadata: { namespace: metadata?.namespace, name },
    spec: {
      ...same,
      size: spec.size === 0 ? sizeBeforeHibernation(cluster) : spec.size,
      paused: false,
      tls: { ...spec.tls, client: { ...spec.tls?.client, mode: clientTLSModeOf(cluster) } },
      bootstrap: { restore },
    },
  };
}
