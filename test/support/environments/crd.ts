// The CRD installed on a real kube-apiserver, and the few requests that its contract tests make.
import { expect } from '@jest/globals';
import {
  etcdClusterCrd,
  etcdOperationCrd,
  etcdSnapshotCrd,
  etcdSnapshotScheduleCrd,
  etcdUserCrd,
} from '../../../tools/generate/crds.ts';
import type { RawSpec } from '../builders/spec-types.ts';
import { startApiserver } from './apiserver.ts';
import { rawApi, type ApiResponse, type RawApi } from './raw-api.ts';

/** The API path of CustomResourceDefinitions. */
export const crdsPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
/** The API path of the EtcdCluster CRD. */
export const clusterCrdPath = `${crdsPath}/etcdclusters.etcdoperator.dev`;
/** The API path of the EtcdClusters in the namespace `default`. */
export const clustersPath = '/apis/etcdoperator.dev/v1alpha1/namespaces/default/etcdclusters';
/** The API path of the EtcdOperations in the namespace `default`. */
export const operationsPath = '/apis/etcdoperator.dev/v1alpha1/namespaces/default/etcdoperations';
/** The API path of the EtcdSnapshots in the namespace `default`. */
export const snapshotsPath = '/apis/etcdoperator.dev/v1alpha1/namespaces/default/etcdsnapshots';
/** The API path of the EtcdSnapshotSchedules in the namespace `default`. */
export const schedulesPath = '/apis/etcdoperator.dev/v1alpha1/namespaces/default/etcdsnapshotschedules';
/** The API path of the EtcdUsers in the namespace `default`. */
export const usersPath = '/apis/etcdoperator.dev/v1alpha1/namespaces/default/etcdusers';
/** The API path in the namespace `default` for each kind that sample manifests use. */
export const pathsByKind: Readonly<Partial<Record<string, string>>> = {
  EtcdCluster: clustersPath,
  EtcdOperation: operationsPath,
  EtcdSnapshot: snapshotsPath,
  EtcdSnapshotSchedule: schedulesPath,
  EtcdUser: usersPath,
  PersistentVolumeClaim: '/api/v1/namespaces/default/persistentvolumeclaims',
  Pod: '/api/v1/namespaces/default/pods',
  Secret: '/api/v1/namespaces/default/secrets',
  ConfigMap: '/api/v1/namespaces/default/configmaps',
  Service: '/api/v1/namespaces/default/services',
  Deployment: '/apis/apps/v1/namespaces/default/deployments',
  NetworkPolicy: '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies',
};
/** The query parameter that makes the API server reject unknown and duplicate fields. */
export const strictValidation = 'fieldValidation=Strict';

/** A real kube-apiserver with our CRDs installed, and shortcuts to create, patch and read an EtcdCluster. */
export interface CrdTestEnv {
  readonly api: RawApi;
  /** Its path. */
  readonly kubeconfig: string;
  create(spec: RawSpec, name?: string, query?: string): Promise<ApiResponse>;
  patchSpec(spec: RawSpec): Promise<ApiResponse>;
  patchStatus(status: RawSpec): Promise<ApiResponse>;
  stored(): Promise<Record<string, unknown>>;
  /**
   * Applies the definition and waits until it is served. `served`: the path of its objects. Default: those of
   * EtcdClusters.
   */
  install(object: Record<string, unknown>, served?: string): Promise<void>;
  clear(): Promise<void>;
  /** Kills the API server, and resolves when another one on the same data is ready. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Starts a real kube-apiserver and installs our CRDs. Its requests are for the EtcdCluster `default/etcd`, unless
 * another name is given.
 */
export async function startCrdTestEnv(): Promise<CrdTestEnv> {
  const server = await startApiserver();
  const api = await rawApi(server.kubeconfig);
  const stop = async () => {
    api.close();
    await server.stop();
  };
  try {
    await installCrd(api, etcdClusterCrd(), clustersPath);
    await installCrd(api, etcdOperationCrd(), operationsPath);
    await installCrd(api, etcdSnapshotCrd(), snapshotsPath);
    await installCrd(api, etcdSnapshotScheduleCrd(), schedulesPath);
    await installCrd(api, etcdUserCrd(), usersPath);
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    api,
    kubeconfig: server.kubeconfig,
    create: (spec, name = 'etcd', query = strictValidation) =>
      api.create(`${clustersPath}?${query}`, {
        apiVersion: 'etcdoperator.dev/v1alpha1',
        kind: 'EtcdCluster',
        metadata: { name },
        spec,
      }),
    patchSpec: (spec) => api.patch(`${clustersPath}/etcd?${strictValidation}`, { spec }),
    patchStatus: (status) => api.patch(`${clustersPath}/etcd/status?${strictValidation}`, { status }),
    stored: async () => (await api.get(`${clustersPath}/etcd`)).object,
    install: (object, served = clustersPath) => installCrd(api, object, served),
    clear: async () => {
      await Promise.all(
        [clustersPath, operationsPath, snapshotsPath, schedulesPath, usersPath].map((path) => api.delete(path)),
      );
    },
    restart: () => server.restart(),
    stop,
  };
}

/**
 * The validation messages of a refusal, without the server's prefixes: the invalid value, and its own text about a time
 * zone.
 */
export function validationMessages(answer: ApiResponse): string[] {
  // A negative size also offends the scale subresource, in words of its own.
  const own = answer.causes.filter((cause) => !cause.includes('should be a non-negative integer'));
  return own
    .map((cause) => cause.replace(/^Invalid value: (("[^"]*"|-?\d+): )?(unknown time zone \S+ evaluating rule: )?/, ''))
    .sort();
}

/** Repeats a request until the response has this HTTP status, for at most four minutes. Returns the last response. */
export async function retryUntilStatus(ask: () => Promise<ApiResponse>, status: number): Promise<ApiResponse> {
  const end = Date.now() + 240_000;
  for (;;) {
    const answer = await ask();
    if (answer.status === status || Date.now() > end) return answer;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

/** Creates a CRD, or replaces the EtcdCluster CRD on a conflict, and waits until its objects are served. */
async function installCrd(api: RawApi, object: Record<string, unknown>, served: string): Promise<void> {
  const created = await api.create(crdsPath, object);
  if (created.status === 409) {
    const { metadata } = (await api.get(clusterCrdPath)).object;
    const replaced = await api.replace(clusterCrdPath, { ...object, metadata });
    expect([replaced.status, replaced.message]).toEqual([200, '']);
  } else {
    expect([created.status, created.message]).toEqual([201, '']);
  }
  expect((await retryUntilStatus(() => api.get(served), 200)).status).toBe(200);
}
