// Use of an existing Kubernetes cluster that is not ours: checked before anything is installed, and left as it was found.
import { ourPlurals } from '../src/crd/installed.ts';
import type { Kind, KubeObject } from '../src/kube/objects.ts';
import { ApiError, type Api } from '../test/support/e2e/api.ts';
import { deployments, etcdClusters, namespaces } from '../test/support/e2e/kinds.ts';
import { operatorNamespace } from '../test/support/e2e/operator.ts';
import { Refusal } from './preflight/refusal.mjs';

const crdKind: Kind<KubeObject> = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  namespaced: false,
};

const crdNameOf = ({ plural }: Pick<Kind<KubeObject>, 'plural'>) => ({ name: `${plural}.etcdoperator.dev` });

type ExistingClusterApi = Pick<Api, 'get' | 'list' | 'delete'>;

/** What this run creates, and therefore removes at the end. */
export interface CreatedResources {
  readonly namespace: boolean;
  readonly definition: boolean;
}

/** Refuses, before anything is changed, a cluster that has an etcd-operator: ours would fight with it, or replace it. */
export async function checkExistingCluster(api: ExistingClusterApi): Promise<CreatedResources> {
  const [other] = await api.list(deployments, { labels: 'app.kubernetes.io/name=etcd-operator' });
  if (other !== undefined)
    throw new Refusal(alreadyInstalledMessage(other.metadata.namespace ?? '', other.metadata.name));
  return {
    namespace: !(await exists(api, namespaces, { name: operatorNamespace })),
    definition: !(await exists(api, crdKind, crdNameOf(etcdClusters))),
  };
}

/** Deletes the CRDs, after the operator is uninstalled and its namespace gone. They stay while any EtcdCluster exists. */
export async function removeDefinitions(api: ExistingClusterApi): Promise<void> {
  const left = await api.list(etcdClusters, {});
  if (left.length > 0) return;
  for (const plural of ourPlurals) await api.delete(crdKind, crdNameOf({ plural }));
}

export function alreadyInstalledMessage(namespace: string, name: string): string {
  return (
    `an etcd-operator is installed in this cluster already (deployment ${name} in namespace ${namespace}), and is left alone: ` +
    'two would fight over the same EtcdClusters. Use another cluster, the local one (without --existing), or ' +
    `uninstall it first: \`helm uninstall etcd-operator --namespace ${namespace}\`, or without Helm \`kubectl delete -k manifests/operator\``
  );
}

async function exists(api: ExistingClusterApi, kind: Kind<KubeObject>, at: { name: string }): Promise<boolean> {
  try {
    await api.get(kind, at);
    return true;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return false;
    throw error;
  }
}
