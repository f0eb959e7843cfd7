// Faults of volumes with a size: full, failing, and without power. Each ends by itself.
import { setTimeout as sleep } from 'node:timers/promises';
import { cutPower, cutPowerOfVolumes, failVolume, fillVolume } from '../support/e2e/disks.ts';
import { memberPods, type MemberPod } from '../support/e2e/members.ts';
import { localClusterOf } from '../support/e2e/nodes.ts';
import { volumeNameOf } from '../support/e2e/volumes.ts';
import { until } from '../support/e2e/wait.ts';
import type { Perform } from './actions.ts';
import { temporary } from './faults.ts';
import { pickOf, type diskFaultNames } from './schedule.ts';
import type { Subject } from './subject.ts';
import { growDatabase } from './traffic.ts';

/** Only a scheduled Pod is sure to have a volume. */
const membersWithVolumes = async (subject: Subject): Promise<MemberPod[]> =>
  (await memberPods(subject, subject.name)).filter(({ spec }) => spec?.nodeName !== undefined);

/** One member for a pick below 0.5, else all. */
async function oneOrAll(subject: Subject, pick: number): Promise<readonly MemberPod[]> {
  const pods = await membersWithVolumes(subject);
  const one = pickOf(pods, (pick * 2) % 1);
  return pick < 0.5 ? [one] : pods;
}

export const diskFaults: Readonly<Record<(typeof diskFaultNames)[number], Perform>> = {
  'fill-volume': async (subject, step) => {
    // Also if a later volume cannot be filled, the earlier ones get their space back.
    await using ballast = new AsyncDisposableStack();
    for (const pod of await oneOrAll(subject, step.pick)) {
      const free = await fillVolume(subject, pod);
      ballast.defer(() => until('the ballast to be deleted', async () => ({ is: await free() })));
    }
    await Promise.all([growDatabase(subject), sleep(step.seconds * 1000)]);
    subject.logProgress(`end of ${step.do}`);
  },
  'fail-volume': temporary(async (subject, pick) => {
    const pod = pickOf(await membersWithVolumes(subject), pick);
    const volume = await volumeNameOf(subject, pod);
    await failVolume(subject, pod, { permanent: true });
    // As after a reboot. The operator can have replaced the member by then, and deleted the volume.
    return () =>
      cutPowerOfVolumes(localClusterOf(subject), [volume]).catch((error: unknown) =>
        subject.logProgress(`did not mount the volume of ${pod.metadata.name} again: ${String(error)}`),
      );
  }),
  'cut-power': async (subject, { pick }) => cutPower(subject, await oneOrAll(subject, pick)),
};
