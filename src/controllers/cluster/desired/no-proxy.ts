// Keeps the connections of etcd away from an HTTP proxy that admission or `pod.env` gives its container. Pure.
// Danger avoided: Go sends the traffic to peers, and that of the JSON gateway to its own member, to a proxy that refuses
// it.
import type { V1EnvVar, V1PodSpec } from '@kubernetes/client-node';
import type { EtcdClusterSpec } from '../../../crd/schema/etcdcluster.ts';
import type { Raw } from '../../../kube/objects.ts';
import type { ClusterName } from './names.ts';

/** Go reads the first of these that is not empty. */
export const noProxyVariables = ['NO_PROXY', 'no_proxy'];

/** The NO_PROXY entries for the peers, and for the address at which the JSON gateway dials its own member. */
export const directHosts = ({ domain }: ClusterName): readonly string[] => [`.svc.${domain}`, '0.0.0.0'];

/**
 * Sets NO_PROXY in both spellings, also without a proxy in the spec: admission can add one. Entries of the user stay,
 * and so does a variable with `valueFrom`. Not part of the Pod hash, so no member restarts for it.
 */
export function withNoProxy(pod: Raw<V1PodSpec>, cluster: ClusterName, spec: EtcdClusterSpec): Raw<V1PodSpec> {
  const given = (spec.pod?.env ?? []).filter(({ name }) => noProxyVariables.includes(name));
  const entries = given.flatMap(({ name, value = '', valueFrom }) => (valueFrom ? `$(${name})` : value.split(',')));
  // A collector of traces is the only other host that etcd dials, and it can need the proxy.
  const own = sendsTraces(spec) ? ['.svc', ...directHosts(cluster)] : ['*'];
  const value = [...new Set([...entries, ...own])].filter((entry) => entry !== '').join();
  const names = noProxyVariables.filter((name) => !given.some((each) => each.name === name && each.valueFrom));
  const withVariables = (env: readonly Raw<V1EnvVar>[] = []) => [
    ...env.filter(({ name }) => !names.includes(name)),
    ...names.map((name) => ({ name, value })),
  ];
  return { ...pod, containers: pod.containers.map((each) => ({ ...each, env: withVariables(each.env) })) };
}

const sendsTraces = ({ etcd }: EtcdClusterSpec): boolean =>
  etcd.tracing !== undefined || Object.keys(etcd.extraArgs ?? {}).some((flag) => flag.includes('distributed-tracing'));
