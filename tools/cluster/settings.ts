// The settings of kubelet, containerd and kube-proxy that depend on the machine. Pure: the same host facts give the
// same settings. It does not inspect the machine (host.ts does) and writes no file (node.ts does).

/**
 * The properties of this machine that a local cluster must adapt to: the cgroup version, and whether we hold
 * CAP_SYS_RESOURCE.
 */
export interface HostFacts {
  readonly cgroup: 'v1' | 'v2';
  /** Whether we hold CAP_SYS_RESOURCE, without which nobody may lower an oom_score_adj. */
  readonly sysResource: boolean;
}

/** The settings of kubelet, containerd and kube-proxy that depend on the host machine. */
export interface HostSettings {
  /** Fields of a KubeletConfiguration. */
  readonly kubelet: Readonly<Record<string, unknown>>;
  readonly containerd: { readonly restrictOomScoreAdj: boolean };
  /** Fields of a KubeProxyConfiguration. */
  readonly kubeProxy: Readonly<Record<string, unknown>>;
}

/** Derives the settings of kubelet, containerd and kube-proxy from the host's cgroup version and capabilities. */
export function settingsFor(found: HostFacts): HostSettings {
  const oom = found.sysResource ? {} : { oomScoreAdj: 0 };
  return {
    kubelet: {
      cgroupDriver: 'cgroupfs',
      // Off, Pods would have their cgroups at the machine's root, where nobody could tell whose they are.
      cgroupsPerQOS: true,
      // A limit for all Pods of a node together: three nodes would each take the whole machine for theirs.
      enforceNodeAllocatable: [],
      // The kubelet refuses v1 unless told otherwise.
      ...(found.cgroup === 'v1' ? { failCgroupV1: false } : {}),
      ...oom,
    },
    // runc dies on a negative oom_score_adj that it may not set ("can't get final child's PID from pipe: EOF").
    containerd: { restrictOomScoreAdj: !found.sysResource },
    kubeProxy: oom,
  };
}
