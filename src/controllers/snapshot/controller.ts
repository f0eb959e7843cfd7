// Starts the controller of EtcdSnapshots.
import { etcdSnapshots } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { pods, type KubeObject } from '../../kube/objects.ts';
import { keyOf, scopesOf, startLoop, type Controller, type ControllerOptions, type Loop } from '../loop.ts';
import { portsOf } from '../passes.ts';
import { agentAppName } from './desired/agent-pod.ts';
import type { SnapshotSources } from './observe.ts';
import { reconcile, type Ports } from './reconcile.ts';

export type SnapshotOptions = ControllerOptions & Pick<SnapshotSources, 'agents'>;

export function startSnapshots(options: SnapshotOptions): Controller {
  const loop: Loop = startLoop(options, {
    subject: 'snapshot',
    watches: scopesOf(options.namespaces).flatMap((scope) => [
      { kind: etcdSnapshots, scope },
      { kind: pods, scope: { ...scope, labels: { [labels.name]: agentAppName } } },
    ]),
    onChange: (kind, object) => loop.ring(kind === pods ? snapshotOf(object) : keyOf(object)),
    pass: (key) => reconcile(ports, key),
  });
  const { kube, agents } = options;
  const ports: Ports = portsOf(options, loop, 'snapshot', { kube, agents, now: () => Date.now() });
  return loop;
}

const snapshotOf = ({ metadata }: KubeObject): string =>
  `${metadata?.namespace ?? ''}/${metadata?.labels?.[labels.snapshot] ?? ''}`;
