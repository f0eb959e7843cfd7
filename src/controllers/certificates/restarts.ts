// Differences between the members and their Secrets that only a restart of the members ends.
// Danger avoided: a Healthy cluster whose members refuse the certificates in the Secrets, or keep one until it expires.
import type { RestartNeed } from '../../crd/helpers/restart-need.ts';
import type { Pod, Secret } from '../../kube/objects.ts';
import { certificateFacts, parseCertificateBundle } from '../../pki/certificate.ts';
import { secretFieldText } from '../../pki/secret-data.ts';
import { secretPropagationMs } from '../../values/platform-times.ts';
import { parseTimeMs, timeSince } from '../../values/time.ts';
import { isExternallyIssued } from './assess.ts';
import { probeMembersTls, type OpenFreshConnection } from './canary-io.ts';
import { bundlesOf } from './member-trust.ts';
import { issuesPeerCertificate } from './peer-plan.ts';
import { storedForSide } from './stored.ts';
import { memberLeafName, sidesInUse, wantedLeaves, type TlsSide } from './wanted.ts';
import type { CertificateState } from './write.ts';

export async function observeRestartNeed(
  connect: OpenFreshConnection,
  seen: CertificateState,
): Promise<RestartNeed | undefined> {
  const sides = sidesInUse(seen.observed.cluster);
  const [urgent] = sides.flatMap((side) => unusableCertificateOf(seen, side) ?? []);
  if (urgent !== undefined) return urgent;
  const stale = await Promise.all(sides.map((side) => staleCertificateOf(connect, seen, side)));
  return stale.find((each) => each !== undefined);
}

/** How long a kubelet can take to give a member its certificate back, after a canary that has failed. */
const kubeletSyncMs = 180_000;

const nameOf = ({ metadata }: Pod | Secret): string => metadata?.name ?? '';

const trustedBy = (pod: Pod, side: TlsSide) => parseCertificateBundle(bundlesOf([pod], side).join(''));

/**
 * A certificate that is missing, or that running members refuse, while no key of a CA that they trust is left. The next
 * CA issues another one only when they have restarted.
 */
function unusableCertificateOf({ observed: o, stored }: CertificateState, side: TlsSide): RestartNeed | undefined {
  const { issuer, next } = o.authorities[side];
  if (issuer !== undefined || next === undefined || (side === 'peer' && !issuesPeerCertificate(o))) return undefined;
  const behind = storedForSide(stored, side).members.filter((pod) => {
    const trusted = trustedBy(pod, side);
    return trusted.length > 0 && !trusted.some(({ digest }) => digest === next.digest);
  });
  const members = behind.map(nameOf);
  const leaves = wantedLeaves(o.cluster, o.domain).filter((leaf) => leaf.side === side && !isExternallyIssued(o, leaf));
  const missing = leaves.find(
    ({ name }) => name === memberLeafName(side) && !stored.leaves[name] && !stored.lost[name],
  );
  if (missing !== undefined && members.length > 0) return { cause: 'Missing', secret: missing.secret, members };
  const refused = leaves.find(({ name }) => {
    const found = certificateFacts(secretFieldText(stored.leaves[name]?.data, 'tls.crt'));
    return found && behind.some((pod) => !trustedBy(pod, side).some(({ subject }) => subject === found.issuer));
  });
  return refused && { cause: 'Untrusted', secret: refused.secret, members };
}

/**
 * The members that show another certificate than their Secret has had for ten minutes: a kubelet stops following a
 * Secret that was immutable. A Pod that is newer than the certificate has started with it, and needs no probe.
 */
async function staleCertificateOf(
  connect: OpenFreshConnection,
  seen: CertificateState,
  side: TlsSide,
): Promise<RestartNeed | undefined> {
  const { observed: o, stored } = seen;
  const { certificate, writtenAt = 0 } = o.leaves[memberLeafName(side)] ?? {};
  const { members: pods, canary } = storedForSide(stored, side);
  const hasOlderPod = pods.some(({ metadata }) => parseTimeMs(metadata?.creationTimestamp ?? '') <= writtenAt);
  const isDue = timeSince(o.now, writtenAt) >= secretPropagationMs;
  if (certificate === undefined || canary !== undefined || !hasOlderPod || !isDue) return undefined;
  const members = (await probeMembersTls(connect, seen, side))
    .filter(({ connection }) => connection.kind === 'Answered' && connection.shows !== certificate.digest)
    .flatMap(({ name, changedAt }) => (timeSince(o.now, changedAt) >= kubeletSyncMs ? [name] : []));
  const secret = nameOf(stored.leaves[memberLeafName(side)] ?? {});
  return members.length === 0 ? undefined : { cause: 'Stale', secret, members };
}
