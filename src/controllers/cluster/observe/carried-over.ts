// Facts about members that one observation passes on to the next. Pure.
import { withEarlierDetails } from '../observed/container.ts';
import { withKnownVersions } from '../observed/image-pod.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';

/** Adds what the last observation knew, and this observation did not read again. */
export const withCarriedOverFacts = (m: ObservedMember, last: Observed | undefined): ObservedMember =>
  withFailedRestore(withFormerAddress(withDetails(m, last), last), last);

/** Carries over the failure of a restore Pod to the next attempt. */
export function withFailedRestore(m: ObservedMember, last: Observed | undefined): ObservedMember {
  const { restorePod, failedRestore } =
    [...(last?.members ?? []), last?.successor].find((each) => each?.name === m.name) ?? {};
  const failed = isFailedPod(restorePod) && !isFailedPod(m.restorePod) ? restorePod : failedRestore;
  return failed === undefined ? m : { ...m, failedRestore: failed };
}

/** Whether a member's restore Pod has failed, and is not being deleted. */
const isFailedPod = (pod: ObservedMember['restorePod']): boolean => pod?.state === 'failed' && !pod.deleting;

/** Carries over the cluster IP of a deleted Service. */
function withFormerAddress(m: ObservedMember, last: Observed | undefined): ObservedMember {
  const before = last?.members.find(({ name }) => name === m.name);
  const formerClusterIP = before?.service?.clusterIP ?? before?.formerClusterIP;
  return m.service !== undefined || formerClusterIP === undefined ? m : { ...m, formerClusterIP };
}

/** Carries over the details of a Pending container, and the versions that the image Pod has printed. */
function withDetails(m: ObservedMember, last: Observed | undefined): ObservedMember {
  const before = last?.members.find(({ pod }) => pod?.uid === m.pod?.uid);
  if (m.pod === undefined || before?.pod === undefined) return m;
  return {
    ...m,
    pod: { ...m.pod, container: withEarlierDetails(m.pod.container, before.pod.container) },
    ...(m.imagePod === undefined ? {} : { imagePod: withKnownVersions(m.imagePod, before.imagePod) }),
  };
}
