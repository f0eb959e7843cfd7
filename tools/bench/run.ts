// A measured run has a namespace of its own. If something writes meanwhile, the run ends with a proof that no
// acknowledged write was lost: figures of a run that lost one would be worth nothing.
import { setTimeout as sleep } from 'node:timers/promises';
import { clientImpact, type ClientImpact } from '../../test/support/e2e/client-impact.ts';
import { startWriterOnEachMember } from '../../test/support/e2e/client-on-each-member.ts';
import { saveDiagnostics } from '../../test/support/e2e/diagnostics.ts';
import { waitUntilSettled } from '../../test/support/e2e/etcdcluster.ts';
import { isReady, memberPods, namesOf } from '../../test/support/e2e/members.ts';
import { createNamespace, removeNamespace } from '../../test/support/e2e/namespace.ts';
import type { TestEnv, ScenarioRun } from '../../test/support/e2e/scenario.ts';
import { until } from '../../test/support/e2e/wait.ts';
import { startWriter, type Writer, type WriterOptions } from '../../test/support/e2e/writer.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { clientURL, clusterName, host, manualTLSSecret } from './manifests.ts';
import type { Actor } from './probing.ts';

/** A callback that prints one line of progress. */
type Report = (line: string) => void;

/**
 * A test environment with a local Kubernetes cluster. Only there can a program run inside the cluster's network and
 * connect to Pods.
 */
export interface LocalEnv extends TestEnv {
  readonly local: Cluster;
}

/** The context of one benchmark run on a local Kubernetes cluster: the test environment and a namespace of its own. */
export interface LocalRun extends ScenarioRun {
  readonly local: Cluster;
}

/**
 * The context of a benchmark run that compares the operator with a manual procedure: which of the two acts, and the
 * background writer.
 */
export interface ComparedRun extends LocalRun {
  readonly by: Actor;
  /** Absent: nothing writes. */
  readonly writer?: Writer;
}

/** Runs a benchmark trial in a new namespace that is deleted afterwards. After a failure, diagnostics are saved. */
export async function inNamespace<T>(
  env: LocalEnv,
  namespace: string,
  report: Report,
  run: (scenarioRun: LocalRun) => Promise<T>,
): Promise<T> {
  const checks: (() => Promise<void>)[] = [];
  const scenarioRun = {
    ...env,
    namespace,
    logProgress: () => undefined,
    atEnd: (check: () => Promise<void>) => void checks.unshift(check),
  };
  await createNamespace(env.api, namespace);
  try {
    return await withChecks(() => run(scenarioRun), checks);
  } catch (error) {
    report(`${namespace}: diagnostics of the failure are in ${await saveDiagnostics(scenarioRun, namespace, error)}`);
    throw error;
  } finally {
    await removeNamespace(env.api, namespace);
  }
}

/**
 * Runs `run`, then the checks. They run after a failure too, because they also restore nodes and processes. Throws the
 * first failure.
 */
export async function withChecks<T>(run: () => Promise<T>, checks: readonly (() => Promise<void>)[]): Promise<T> {
  const ran = await Promise.allSettled([run()]);
  const ends: PromiseSettledResult<unknown>[] = [...ran];
  for (const check of checks) ends.push(...(await Promise.allSettled([check()])));
  const [failure] = ends.filter((end) => end.status === 'rejected');
  const [result] = ran;
  if (failure !== undefined || result.status === 'rejected') throw failure?.reason;
  return result.value;
}

/**
 * Starts a client that writes 200 keys a second and records the answers. Returns the benchmark trial with that writer.
 */
export async function withWriter<T extends ComparedRun>(run: T): Promise<T & { readonly writer: Writer }> {
  return { ...run, writer: await startWriter(run, clusterName, writerOptionsOf(run)) };
}

/** Like `withWriter`, with one client on each member that exists now. `name`: of the writer's Pod. */
export async function withWriterOnEachMember<T extends ComparedRun>(
  run: T,
  name: string,
): Promise<T & { readonly writer: Writer }> {
  return { ...run, writer: await startWriterOnEachMember(run, clusterName, { ...writerOptionsOf(run), name }) };
}

/** The options with which a writer reaches the cluster. One that is made by hand has no status that says how. */
export function writerAccessOf(run: ComparedRun): WriterOptions {
  if (run.by === 'operator') return {};
  const { namespace } = run;
  const members = async () =>
    (await memberPods(run, clusterName))
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .map(({ metadata: { name } }) => `https://${host({ namespace, name })}:2379`);
  return { endpoint: clientURL(namespace), secret: manualTLSSecret, members };
}

const writerOptionsOf = (run: ComparedRun): WriterOptions => ({ rate: 200, ...writerAccessOf(run) });

/** Waits until the operator, if it acts, has settled the benchmark's etcd cluster, and until all Pods are Ready. */
export async function waitUntilIdle(run: ComparedRun): Promise<void> {
  if (run.by === 'operator') await waitUntilSettled(run, clusterName);
  await until('all Pods to be Ready', async () => {
    const waiting = (await memberPods(run, clusterName)).filter((pod) => !isReady(pod));
    return waiting.length === 0 ? { is: true } : { seen: `${namesOf(waiting).join()} not Ready` };
  });
}

/** How long clients are observed after a step: the deadline of a write that was sent at its end. */
export const writeDeadlineMs = 2_000;

/** The failed writes and the longest gap of any one connection, between `from` and now. */
export async function clientImpactSince(writer: Writer, from: number): Promise<ClientImpact> {
  const span = { from, to: Date.now() };
  await sleep(writeDeadlineMs);
  await writer.waitForWrites(1);
  return clientImpact(await writer.attempts(), span);
}
