// Whether clusters work, and what they need.
import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { clusterKind, clusterOf, type Call, type Command } from '../command.ts';
import { Complaint, KubectlFailed } from '../kubectl.ts';
import { operatorsSeen } from '../operator.ts';
import { overview, screen, type Seen } from '../screen.ts';
import { clearScreen, paint } from '../terminal.ts';

export const status: Command = {
  usage: '[NAME]',
  does: 'Shows whether a cluster works, what happens now, and what you must do',
  words: [0, 1],
  options: {
    watch: { type: 'boolean', short: 'w', does: 'follow the changes' },
    'all-namespaces': { type: 'boolean', short: 'A', does: 'the clusters of all namespaces' },
  },
  run: (call) => (call.options['watch'] === true ? watch(call) : statusText(call).then(call.say)),
};

async function statusText(call: Call): Promise<string> {
  const scope = call.options['all-namespaces'] === true ? ['--all-namespaces'] : [];
  const [clusters, operators] = await Promise.all([clustersOf(call, scope), operatorsSeen(call.kubectl, scope)]);
  const [first, ...others] = clusters;
  if (first === undefined)
    throw new Complaint(
      'There is no EtcdCluster here. To list the clusters of all namespaces, add -A. For EtcdUsers, run `kubectl etcdc users`.',
    );
  const seenIn = (namespace: string): Seen => ({
    now: Date.now(),
    operator: operators && (operators.get(namespace) ?? 'never'),
    paint,
    width: process.stdout.columns,
  });
  return others.length > 0 ? overview(clusters, seenIn) : screen(first, seenIn(first.metadata?.namespace ?? ''));
}

async function clustersOf(call: Call, scope: readonly string[]): Promise<readonly EtcdCluster[]> {
  if (call.words.length > 0) return [await clusterOf(call)];
  return (await call.kubectl.json<{ items: readonly EtcdCluster[] }>(['get', clusterKind, ...scope])).items;
}

const everyMs = 2_000;

/** Redraws the status until Ctrl-C. A short outage of Kubernetes is no reason to stop. */
async function watch(call: Call): Promise<never> {
  call.say(await statusText(call));
  for (;;) {
    await pause(everyMs);
    const text = await statusText(call).catch((error: unknown) => {
      if (error instanceof KubectlFailed) return undefined;
      throw error;
    });
    if (text !== undefined) call.say(`${clearScreen}${text}`);
  }
}
