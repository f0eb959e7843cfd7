// Prints what happens to an EtcdCluster, from a watch of its status: the message of each new plan, and leader changes.
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdClusterStatus, PlanStatus } from '../../src/crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../test/support/e2e/kinds.ts';
import type { ScenarioRun } from '../../test/support/e2e/scenario.ts';
import type { Screen, StoryLine } from './screen.ts';

/** Watches the demo's EtcdCluster, and prints its status changes until the result is disposed of. */
export function narrate({ api, namespace }: ScenarioRun, screen: Screen): AsyncDisposable {
  let before: EtcdClusterStatus | undefined;
  return repeatInBackground(async (ended) => {
    for await (const { object } of api.watch(etcdClusters, { namespace }, ended)) {
      for (const line of linesBetween(before, object.status)) screen.story(line);
      before = object.status;
    }
  });
}

/**
 * Does the work again and again until it is disposed of. The work only shows something, so its failure must not end the
 * demo.
 */
export function repeatInBackground(work: (ended: AbortSignal) => Promise<void>): AsyncDisposable {
  const ended = new AbortController();
  const { signal } = ended;
  const repeat = async (): Promise<void> => {
    while (!signal.aborted) {
      await work(signal).catch(() => undefined);
      await sleep(500, undefined, { signal }).catch(() => undefined);
    }
  };
  const working = repeat();
  return {
    async [Symbol.asyncDispose]() {
      ended.abort();
      await working;
    },
  };
}

/** An EtcdCluster's status that may be incomplete or absent. */
type Status = Partial<EtcdClusterStatus> | undefined;

/**
 * The demo's output lines for the change between two statuses of an EtcdCluster. None if a person would notice no
 * change.
 */
export function linesBetween(
  before: Status = {},
  { plan, leader, membersReady: members = '' }: Status = {},
): StoryLine[] {
  const lines: StoryLine[] = [];
  if (plan !== undefined && gistOf(plan) !== gistOf(before.plan)) {
    lines.push({ tone: plan.kind, members, subject: plan.reason, text: plan.message });
  }
  if (leader !== undefined && before.leader !== undefined && leader !== before.leader) {
    const text = `${leader} leads now; before, it was ${before.leader}.`;
    lines.push({ tone: 'Leader', members, subject: 'NewLeader', text });
  }
  return lines;
}

/** A plan's kind, reason and the start of its message. Details of members follow after semicolons, and change often. */
const gistOf = (plan: PlanStatus | undefined): string =>
  [plan?.kind, plan?.reason, plan?.message.split('; ')[0]].join();
