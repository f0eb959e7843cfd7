// When the certificates of a cluster expire, for its status and its alert. Pure.
import { renewalOverdueAt } from '../../pki/renewal.ts';
import { rfc3339 } from '../../values/time.ts';
import { renewBeforeMs } from './assess.ts';
import type { ObservedCertificates, PublishedTrust } from './observed.ts';
import { sidesInUse, type DesiredLeafSecret } from './wanted.ts';

/**
 * The earliest expiry of these certificates and their CAs, and the earliest time at which a renewal is overdue. Only a
 * certificate that cannot be renewed gets there: the latest renewal, in a CA rotation, is `formerRenewBeforeMs` before its end.
 */
export function expiryTimesOf(
  o: ObservedCertificates,
  leaves: readonly DesiredLeafSecret[],
): Pick<PublishedTrust, 'endsAt' | 'overdueAt'> {
  const all = [
    ...leaves.flatMap(({ name }) => o.leaves[name]?.certificate ?? []),
    ...sidesInUse(o.cluster).flatMap((side) => o.authorities[side].issuer ?? []),
  ];
  if (all.length === 0) return { endsAt: undefined };
  const overdue = all.map((each) => Math.max(renewalOverdueAt(each), each.endsAt - renewBeforeMs(o) / 4));
  return { endsAt: rfc3339(Math.min(...all.map(({ endsAt }) => endsAt))), overdueAt: rfc3339(Math.min(...overdue)) };
}
