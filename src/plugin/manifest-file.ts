// Reads the EtcdClusters in a user's file, and asks Kubernetes what it would make of them.
import { text } from 'node:stream/consumers';
import { apiVersion, etcdClusters } from '../crd/kinds.ts';
import type { EtcdCluster } from '../crd/schema/etcdcluster.ts';
import type { ForeignField } from '../explain/edit.ts';
import type { KubeObject } from '../kube/objects.ts';
import { fieldAt, withField } from '../values/field-path.ts';
import { clusterResource, namespaceFlagOf } from './command.ts';
import { CliError, nameArgument, type Kubectl } from './kubectl.ts';
import { omittedFields, type ManagedObject } from './omitted-fields.ts';

/**
 * The EtcdClusters of a manifest with their namespace, but without defaults or validation. `-` is standard input. Throws
 * a CliError if there is none.
 */
export async function clustersInFile(kubectl: Kubectl, file: string): Promise<readonly EtcdCluster[]> {
  const input = file === '-' ? { input: await text(process.stdin) } : {};
  const args = ['create', '--dry-run=client', '--validate=false', `--filename=${file}`, '--output=json'];
  // kubectl prints one object after another, and only their last lines begin with a closing brace.
  const objects = (await kubectl.read(args, input)).split(/(?<=\n\})\n(?=\{)/);
  const clusters = objects.map((each): KubeObject => JSON.parse(each || '{}')).filter(isCluster);
  if (clusters.length === 0) throw new CliError(`${file} has no EtcdCluster.`);
  return clusters;
}

const isCluster = (object: KubeObject): object is EtcdCluster =>
  object.apiVersion === apiVersion && object.kind === etcdClusters.kind;

/** The EtcdCluster as Kubernetes would store it after `kubectl apply` of this manifest. */
const applyAsDryRun = (kubectl: Kubectl, manifest: object): Promise<EtcdCluster> =>
  kubectl.json(['apply', '--dry-run=server', '--filename=-'], {
    input: JSON.stringify(manifest),
    withoutObjects: true,
  });

/**
 * The EtcdCluster as Kubernetes would store it after the tool that manages it has applied this manifest. A client-side
 * apply has that result if it sends null for each removed field, and the values that others have set.
 */
export async function editAsDryRun(
  kubectl: Kubectl,
  inFile: EtcdCluster,
): Promise<{ readonly cluster: EtcdCluster; readonly foreign: readonly ForeignField[] }> {
  const get = ['get', namespaceFlagOf(inFile), clusterResource, nameArgument(inFile.metadata?.name ?? '')];
  const found = await kubectl.read([...get, '--ignore-not-found', '--show-managed-fields', '--output=json']);
  if (found === '') return { cluster: await applyAsDryRun(kubectl, inFile), foreign: [] };
  const live: ManagedObject = JSON.parse(found);
  const { removed, foreign } = omittedFields(live, { ...inFile.spec });
  const values = [
    ...removed.map((path) => ({ path, value: null })),
    ...foreign.map(({ path }) => ({ path, value: fieldAt(live.spec, path) })),
  ];
  const manifest = values.reduce<object>((rest, { path, value }) => withField(rest, ['spec', ...path], value), inFile);
  return { cluster: await applyAsDryRun(kubectl, manifest), foreign };
}
