// The configuration and messages between the process that starts a run and the run's keeper. Types only.
import type { IPFamily } from './addresses.ts';
import type { Programs } from './control-plane.ts';
import type { HostFacts, HostSettings } from './settings.ts';

/** An image that is preloaded on every node of a local cluster: its short name, reference and archive. */
export interface RunImage {
  readonly name: string;
  readonly reference: string;
  readonly archive: string;
}

/** The configuration of a local cluster. Written to its folder before the boot, and read by all who attach later. */
export interface RunConfig {
  readonly name: string;
  /** The run's folder as the host sees it. */
  readonly folder: string;
  readonly relayPort: number;
  readonly ipFamily: IPFamily;
  /** Whether the run ends with the process that started it. */
  readonly endWithCaller: boolean;
  readonly found: HostFacts;
  readonly settings: HostSettings;
  readonly programs: Programs;
  /** What every node holds from the start. */
  readonly images: readonly RunImage[];
  /** The folder in the cache that holds them as containerd wants them. */
  readonly imageStore: string;
  /** Only with the profile `cloud`: the path of the program that enforces NetworkPolicies. */
  readonly cloud?: { readonly kubeRouter: string };
}

/**
 * An IPC message from the process that boots a local cluster to its starter: a finished step, readiness, or a failure.
 */
export type KeeperMessage =
  | { readonly kind: 'step'; readonly title: string; readonly seconds: number }
  | { readonly kind: 'ready' }
  | { readonly kind: 'failed'; readonly message: string; readonly log: string };
