// Use of an existing Kubernetes cluster that is not ours: checked before anything is installed, and left as it was
// found.
import { ourPlurals } from '../src/crd/installed.ts';
import type { Kind, KubeObject } from '../src/kube/objects.ts';
import { ApiError, type Api } from '../test/support/e2e/api.ts';
import { deployments, etcdClusters, namespaces } from '../test/support/e2e/kinds.ts';
import { operatorNamespace } from '../test/support/e2e/operator.ts';
import { Refusal } from './preflight/refusal.mjs';

/** The API group, kind and plural of CustomResourceDefinitions, for the Kubernetes client. */
const crdKind: Kind<KubeObject> = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  namespaced: false,
};

/** The name of the CRD of one of our kinds, as `{ name }` for the Kubernetes client. */
const crdNameOf = ({ plural }: Pick<Kind<KubeObject>, 'plural'>) => ({ name: `${plural}.etcdoperator.dev` });

/** The Kubernetes API calls that are needed to check and clean up a user's existing cluster. */
type ExistingClusterApi = Pick<Api, 'get' | 'list' | 'delete'>;

/**
 * Whether a test or demo creates the operator's namespace and the CRDs in an existing cluster, and therefore removes
 * them at the end.
 */
export interface CreatedResources {
  readonly namespace: boolean;
  readonly definition: boolean;
}

/**
 * Refuses, before anything is changed, a cluster that has an etcd-operator: ours would fight with it, or replace it.
 */
export async function checkExistingCluster(api: ExistingClusterApi): Promise<CreatedResources> {
  const [other] = await api.list(deployments, { labels: 'app.kubernetes.io/name=etcd-operator' });
  if (other !== undefined)
    throw new Refusal(alreadyInstalledMessage(other.metadata.namespace ?? '', other.metadata.name));
  return {
    namespace: !(await exists(api, namespaces, { name: operatorNamespace })),
    definition: !(await exists(api, crdKind, crdNameOf(etcdClusters))),
  };
}

/**
 * Deletes the CRDs, after the operator is uninstalled and its namespace gone. They stay while any EtcdCluster exists.
 */
export async function removeDefinitions(api: ExistingClusterApi): Promise<void> {
  const left = await api.list(etcdClusters, {});
  if (left.length > 0) return;
  for (const plural of ourPlurals) await api.delete(crdKind, crdNameOf({ plural }));
}

/** The error message for a Kubernetes cluster that already has an etcd-operator, with the commands to uninstall it. */
export function alreadyInstalledMessage(namespace: string, name: string): string {
  return (
    `an etcd-operator is installed in this cluster already (deployment ${name} in namespace ${namespace}), and is left alone: ` +
    'two would fight over the same EtcdClusters. Use another cluster, the local one (without --existing), or ' +
    `uninstall it first: \`helm uninstall etcd-operator --namespace ${namespace}\`, or without Helm \`kubectl delete -k manifests/operator\``
  );
}

/** Whether a Kubernetes object exists. Throws on any error but 404. */
async function exists(api: ExistingClusterApi, kind: Kind<KubeObject>, at: { name: string }): Promise<boolean> {
  try {
    await api.get(kind, at);
    return true;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return false;
    throw error;
  }
}
