// Size 0: no member runs, and the PVCs stay. The members stay in the membership list of etcd, and continue with their data later.
import { listedShortly } from '../../../../values/sentence.ts';
import { areFirstMembersFinal, isFormer, latchedClusterID } from '../../assess/identity.ts';
import { namesOf } from '../../assess/members.ts';
import { isHibernated } from '../../assess/wanted.ts';
import { kubectl, thisCluster } from '../../gates/commands.ts';
import { actIfAny, stalled, wait, type Rule, type Verdict } from '../../gates/rule.ts';
import { whyPodsStay } from '../../gates/terminating.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { deletePod } from '../../steps/pod.ts';
import { targetOf } from '../../steps/step.ts';

export const hibernate: Rule = {
  name: 'hibernate',
  does: 'Deletes all Pods at size 0, and keeps members and PVCs.',
  avoids: 'The last Pod that protects a deleted PVC is stopped, and its data is lost.',
  decide: (o) =>
    isHibernated(o)
      ? (deletePods(o) ?? reportDeletedClaims(o) ?? reportLostData(o) ?? waitForPods(o) ?? hibernated(o))
      : undefined,
};

const lacksMembers = { lacks: ['running members'] } as const;

/** Whether the PVC is being deleted. Kubernetes keeps it, and its data, only as long as the Pod exists. */
const hasDeletedClaim = (m: Member): boolean => m.claim?.deleting === true;

/** Deletes all member Pods, except for those that keep a deleted PVC alive. */
function deletePods(o: Observed): Verdict | undefined {
  const running = o.members.filter((m) => !hasDeletedClaim(m));
  const steps = running.flatMap(deletePod);
  const names = listedShortly(steps.map(targetOf));
  return actIfAny(
    'Hibernating',
    `The size is 0: the operator deletes the Pods of ${names}, and keeps the PVCs.`,
    steps,
  );
}

function reportDeletedClaims(o: Observed): Verdict | undefined {
  const pods = o.members.filter((m) => hasDeletedClaim(m) && m.pod?.deleting === false).map((m) => m.name);
  if (pods.length === 0) return undefined;
  return stalled(
    'PVCDeleted',
    `The size is 0, but ${listedShortly(pods)} still runs: its PVC is being deleted. The data is lost when the Pod ends.`,
    {
      action: `To keep the data, set spec.size to its old value until the member is replaced. To discard the data, run ${kubectl(o, `delete pod ${pods.join(' ')}`)}.`,
      ...lacksMembers,
    },
  );
}

/** Whether the member has a PVC to start from again. PVCs of removed members do not count: these never start again. */
const keepsData = (o: Observed, m: Member): boolean => m.claim !== undefined && !isFormer(o, m);

function reportLostData(o: Observed): Verdict | undefined {
  const hadData = latchedClusterID(o) !== undefined;
  if (!hadData || o.members.some((m) => keepsData(o, m))) return undefined;
  return stalled('DataLost', 'The data of this cluster is lost: the size is 0, and all PVCs are deleted.', {
    action: `Run ${kubectl(o, `delete ${thisCluster(o)}`)}, and create the cluster again. The new cluster is empty.`,
    ...lacksMembers,
  });
}

function waitForPods(o: Observed): Verdict | undefined {
  const ending = o.members.filter((m) => m.pod !== undefined);
  if (ending.length === 0) return undefined;
  const names = namesOf(ending);
  return wait('Hibernating', `The size is 0, and deleted Pods are still terminating: ${names}.`, {
    ...whyPodsStay(o, ending),
    ...lacksMembers,
  });
}

const hibernated = (o: Observed): Verdict => wait('Hibernated', whatIsKept(o), { ...lacksMembers, settles: true });

function whatIsKept(o: Observed): string {
  const claims = o.members.filter((m) => keepsData(o, m)).length;
  if (claims === 0) return 'The cluster is hibernated: no member exists. To create members, set spec.size.';
  if (!areFirstMembersFinal(o))
    return 'The size is 0, and no member has ever run. To create the cluster, set spec.size.';
  const pvcs = claims === 1 ? '1 PVC keeps' : `${String(claims)} PVCs keep`;
  return `The cluster is hibernated: no member runs, and ${pvcs} the data. To start the members, set spec.size.`;
}
