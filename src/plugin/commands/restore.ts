// Restores a snapshot or a point in time: into a new cluster, or into the cluster that was saved.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { apiVersion, etcdClusters, etcdSnapshots, group } from '../../crd/kinds.ts';
import type { Restore } from '../../crd/schema/restore.ts';
import {
  getNamedCluster,
  pluginCommandFor,
  namespaceFlagOf,
  yesOption,
  type Invocation,
  type Command,
} from '../command.ts';
import { CliError, nameArgument } from '../kubectl.ts';
import { waitForClusterIfAsked, waitOption } from '../wait.ts';
import { sizeBeforeHibernation } from './hibernate.ts';
import { runKeyRestore } from './keys.ts';
import { decryptionOf, resolvePointInTimeSource, type CliRestoreSource } from './restore-at.ts';
import { createOperation } from './tasks.ts';

export const restoreCliCommand: Command = {
  usage: 'NAME [NEW]',
  does: 'Creates NEW from EtcdSnapshot NAME, or with --at from cluster NAME',
  words: [0, 2],
  options: {
    at: { type: 'string', does: "'10 minutes ago', 'yesterday 10:15', RFC 3339, a revision, newest" },
    'in-place': { type: 'boolean', does: 'replace the data of the saved cluster. Clients lose later writes' },
    prefix: { type: 'string', does: 'bring missing keys with this prefix back into NAME, after a preview' },
    key: { type: 'string', does: 'like --prefix, for one key' },
    overwrite: { type: 'boolean', does: 'with --prefix: also set keys back that have another value now' },
    'dry-run': { type: 'boolean', does: 'with --prefix: only show the preview' },
    ...yesOption,
    ...waitOption,
    'decryption-secret': { type: 'string', does: 'the Secret with the private key, if the data is encrypted' },
  },
  run: (call) =>
    (call.options['prefix'] ?? call.options['key']) === undefined ? restoreCluster(call) : runKeyRestore(call),
};

async function restoreCluster(call: Invocation): Promise<void> {
  // Somebody who writes --dry-run must not get a restore.
  const stray = ['overwrite', 'dry-run'].find((option) => call.options[option] === true);
  if (stray !== undefined) throw new CliError(`--${stray} needs --prefix or --key. Nothing has changed.`);
  const { at } = call.options;
  const { cluster, restore, data } =
    typeof at === 'string' ? await resolvePointInTimeSource(call, at) : await snapshotSource(call);
  const name = parseNewName(call, typeof at === 'string' ? cluster.metadata?.name : undefined);
  if (name === undefined) {
    const clusterID = cluster.status?.clusterID ?? '';
    return createOperation(call, cluster, { type: 'Restore', ignoreWindow: false, clusterID, restore });
  }
  const input = JSON.stringify(restoredClusterManifest(cluster, name, restore));
  const created = await call.kubectl.json<EtcdCluster>(['create', namespaceFlagOf(cluster), '--filename=-'], { input });
  const follow = `${pluginCommandFor(created, 'status')} -w`;
  call.say(`The operator creates ${name} with the data of ${data}. To follow it: ${follow}\n`);
  await waitForClusterIfAsked(call, created);
}

/** The name of the new cluster. Undefined: in place. `saved`: the name of the saved cluster, which the user can have left out. */
function parseNewName({ words: [, name], options }: Invocation, saved?: string): string | undefined {
  if ((name === undefined) === (options['in-place'] === true)) return name;
  const how =
    saved === undefined
      ? ''
      : ` Nothing has changed. Write \`restore ${saved} NEW\` or \`restore ${saved} --in-place\`.`;
  throw new CliError(
    `Choose one: a name for a new cluster, or --in-place to replace the data of the old cluster.${how}`,
  );
}

/** Resolves the EtcdSnapshot that the command line names to the source of a restore. */
async function snapshotSource(call: Invocation): Promise<CliRestoreSource> {
  const [snapshotName] = call.words;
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
  const cluster = await getNamedCluster({ ...call, words: [spec.clusterName] });
  return { cluster, restore: { source: 'Snapshot', snapshotName, ...decryptionOf(call) }, data: snapshotName };
}

/** The manifest of the new cluster: the spec of the saved one, without what only one cluster can have, such as an address, or the tenants. */
export function restoredClusterManifest(cluster: EtcdCluster, name: string, restore: Restore): object {
  const { metadata, spec } = cluster;
  const { service: _, bootstrap: _bootstrap, standby: _standby, deletionProtection: _protection, auth, ...rest } = spec;
  const same = auth === undefined ? rest : { ...rest, auth: { ...auth, delegations: undefined } };
  return {
    apiVersion,
    kind: etcdClusters.kind,
    metadata: { namespace: metadata?.namespace, name },
    spec: {
      ...same,
      size: spec.size === 0 ? sizeBeforeHibernation(cluster) : spec.size,
      paused: false,
      bootstrap: { restore },
    },
  };
}
