// What a scenario is, and what it is given to work with.
import type { BuildName } from '../../../tools/build/catalog.mjs';
import type { Cluster } from '../../../tools/cluster/cluster.ts';
import type { Profile } from '../../../tools/cluster/profiles.ts';
import type { Requirement } from '../../../tools/testing/requirements.ts';
import type { Api } from './api.ts';

/**
 * What an end-to-end scenario disrupts, which decides whether it can run beside others.
 * namespace: touches nothing but its own namespace; several run at a time.
 * operator: kills or reconfigures the operator, which all share; runs alone.
 * nodes: touches nodes or their disks; runs alone, and only on the local cluster.
 */
export type IsolationGroup = 'namespace' | 'operator' | 'nodes';

/**
 * The levels of scenarios and contract tests, which decide the runs that include a test.
 * smoke: the fewest that show each part of the product; every run takes them.
 * core: the main paths; `npm test -- --core` takes them, as CI does.
 * extended: with core, one for each capability; `npm test -- --extended` takes them.
 * full: all others; `npm test -- --all` takes them, and `--only` with their name.
 */
export const testLevels = ['smoke', 'core', 'extended', 'full'] as const;

/** The level of a scenario or contract test. */
export type TestLevel = (typeof testLevels)[number];

/** The definition of an end-to-end test: its name, isolation group, prerequisites and body. */
export interface Scenario {
  readonly name: string;
  readonly level: TestLevel;
  /** Besides the programs that every scenario needs. */
  readonly builds?: readonly BuildName[];
  /** Of the machine, besides a local cluster. With `ipv6`, the scenario runs on an IPv6-only cluster. */
  readonly needs?: readonly Requirement[];
  /** For a scenario that can take longer than the default. */
  readonly timeoutSeconds?: number;
  /** As how many ordinary scenarios its CPU load counts, so that fewer run beside it. Default: 1. */
  readonly weight?: number;
  /** Mostly waits for a timer of the product, so it holds no slot of the run. */
  readonly idle?: true;
  readonly group: IsolationGroup;
  /** Plays its faults on processes of the nodes, whatever its group, so it needs a cluster of our own. */
  readonly onlyLocal?: true;
  /**
   * What its faults and requests cause. Any other stall, or a Pod that cannot start, fails it after a minute. With the
   * profile `cloud`, so does a shorter stall of a cluster, or a new member.
   */
  readonly causes?: ExpectedDisruptions;
  /** Builds what only this scenario needs, before anything waits with a deadline. */
  readonly prepare?: (report: (line: string) => void) => Promise<unknown>;
  run(run: ScenarioRun): Promise<void>;
}

export interface ExpectedDisruptions {
  /** Reasons of the condition `Stalled`, on any of the operator's kinds. */
  readonly stalls?: readonly string[] | 'any';
  /** Pods lack an image, a Secret or a ConfigMap, or the kubelet cannot create a container. */
  readonly unstartablePods?: true;
  /** How many members are replaced. */
  readonly replacements?: number;
}

export const allowsStall = ({ stalls = [] }: ExpectedDisruptions, reason: string): boolean =>
  stalls === 'any' || stalls.includes(reason);

/** The Kubernetes cluster that end-to-end scenarios run on, with its API client and kubectl. */
export interface TestEnv {
  readonly api: Api;
  /** Its standard output; throws with its standard error when it fails. */
  kubectl(args: readonly string[]): Promise<string>;
  readonly kubeconfig: string;
  readonly writerImage: string;
  /** Absent on a cluster that is not ours. */
  readonly local?: Cluster;
  readonly profile?: Profile | undefined;
}

/** One run of one scenario: a namespace of its own, gone with everything in it when the run ends. */
export interface ScenarioRun extends TestEnv {
  readonly namespace: string;
  /** Prints a progress line. */
  logProgress(line: string): void;
  /**
   * A check that must hold at the end of every run, also of one that missed a deadline. Checks run last in, first out.
   */
  atEnd(check: () => Promise<void>): void;
}
