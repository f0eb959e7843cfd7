// Reads the feeder of a standby. The key of the feeder stays here. A cluster without `standby` is not asked.
import type { Feeders } from '../../../../agent/protocol/ask-feeder.ts';
import { feederKeyFile } from '../../../../agent/protocol/feed-task.ts';
import type { StandbyPhase } from '../../../../crd/schema/etcdcluster.ts';
import { EtcdError } from '../../../../errors.ts';
import { orAbsent } from '../../../../kube/absent.ts';
import { secrets, type Secret } from '../../../../kube/objects.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { programOf } from '../../../agent-pod/program.ts';
import { feederName, type ClusterName } from '../../desired/names.ts';
import { latchOf } from '../../observed/latch.ts';
import type { Observed } from '../../observed/observed.ts';
import { feederPodFacts, standbyPhase, type FeederPod, type StandbyFacts } from '../../observed/standby/standby.ts';
import { isForeign, isOf, isOwned } from '../join.ts';
import type { Labelled } from '../kube.ts';
import type { Remembered, Sources } from '../observe.ts';

/** Undefined for a cluster without `standby`. After its removal, the status has the field until the feeder is deleted. */
export function phaseIn(name: ClusterName, { cluster, claims }: Labelled): StandbyPhase | undefined {
  if (cluster.spec.standby === undefined && cluster.status?.standby === undefined) return undefined;
  return standbyPhase(cluster, claims.filter(isOf(name)).map(latchOf));
}

export async function observeStandby(
  { kube, agents, feeders }: Sources,
  cluster: ClusterName,
  labelled: Labelled,
  { last }: Remembered,
): Promise<Pick<Observed, 'standby'>> {
  const phase = phaseIn(cluster, labelled);
  if (phase === undefined) return {};
  const own = (labelled.feederPods ?? []).filter((pod) => !isForeign(cluster, pod));
  const pods = own.map(feederPodFacts).sort((a, b) => b.number - a.number);
  const [secret, program] = await Promise.all([
    orAbsent(kube.get(secrets, { namespace: cluster.namespace, name: feederName(cluster.name) })),
    last?.standby?.program ?? programOf(kube, agents),
  ]);
  const known = { phase, pods, program, secret: secret && secretFacts(cluster, secret) };
  return { standby: withoutUndefined<StandbyFacts>({ ...known, ...(await ask(feeders, pods[0], keyIn(secret))) }) };
}

const keyIn = (secret: Secret | undefined): string => atob(secret?.data?.[feederKeyFile] ?? '');

const secretFacts = (cluster: ClusterName, secret: Secret): StandbyFacts['secret'] => ({
  uid: secret.metadata?.uid ?? '',
  isOurs: !isForeign(cluster, secret),
  isUsable: isOwned(cluster, secret) && keyIn(secret) !== '',
});

async function ask(
  feeders: Feeders,
  pod: FeederPod | undefined,
  key: string,
): Promise<Pick<StandbyFacts, 'state' | 'silence'>> {
  if (pod?.running === undefined || pod.deleting || key === '') return {};
  try {
    const state = await feeders.state({ host: pod.running.ip, key });
    return state.number === pod.number ? { state } : { silence: 'another feeder answers at its address' };
  } catch (error) {
    if (error instanceof EtcdError) return { silence: error.message };
    throw error;
  }
}
