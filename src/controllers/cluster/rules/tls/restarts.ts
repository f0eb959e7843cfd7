// Stalls because members need a restart for their certificates, which the operator cannot or does not do by itself. Pure.
import type { RestartNeed } from '../../../../crd/helpers/restart-need.ts';
import { formatShortList } from '../../../../values/sentence.ts';
import type { Observed } from '../../observed/observed.ts';
import { createOperationCommand, kubectl } from '../shared/commands.ts';
import { stalled, type Held } from '../shared/rule.ts';

/** Stalls while connections or new Pods fail, and no key of a CA that the members trust is left. */
export function stallOnUnusableCertificate(o: Observed): Held | undefined {
  const need = o.certificates?.restartNeed;
  if (need === undefined || need.cause === 'Stale') return undefined;
  const isMissing = need.cause === 'Missing';
  const message = isMissing
    ? `No new Pod can start: Secret ${need.secret} and the key of its CA are lost.`
    : `New connections fail: members do not trust the CA of the certificate in Secret ${need.secret}.`;
  const next =
    'A new CA issues all certificates when each member has a new Pod. Then restart the applications, so that they read their files again.';
  // A rolling restart would wait for ever for its first Pod, and a new member for its certificate.
  const lacks = isMissing ? (['certificates'] as const) : [];
  return { ...stalled('TLSFailed', message, { next, action: deletePodsAdvice(o, need), lacks }), namesCause: true };
}

const deletePodsAdvice = (o: Observed, { members }: RestartNeed): string =>
  `Unless their data is in memory, delete their Pods, and expect a short outage: ${kubectl(o, `delete pod ${members.join(' ')}`)}.`;

export function stallOnStaleCertificate(o: Observed): Held | undefined {
  const need = o.certificates?.restartNeed;
  if (need?.cause !== 'Stale') return undefined;
  return stalled(
    'WrongSecret',
    `Clients or peers get an old certificate from ${formatShortList(need.members)}: the kubelet no longer follows Secret ${need.secret}, as after it was immutable.`,
    {
      next: 'These members keep that certificate until it expires, or until they get a new Pod.',
      action: `Restart the members: ${createOperationCommand(o, { type: 'Restart' })}.`,
      lacks: [],
    },
  );
}
