// Warns of an issuer whose Secret is one that the operator writes. The CRD refuses that, but not in a stored spec. Pure.
import { ownSecretNames } from '../../../../crd/tls-names.ts';
import { clusterName } from '../../assess/identity.ts';
import { effectiveSpecOf } from '../../observed/effective-spec.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Warning } from '../shared/warning.ts';

export function ownIssuerSecretWarning(o: Observed): Warning | undefined {
  const { tls, auth } = effectiveSpecOf(o);
  const users = (auth?.users ?? []).flatMap(({ name, certificate }) => (certificate ? [name] : []));
  const own = ownSecretNames(clusterName(o).name, users);
  const side = (['client', 'peer'] as const).find((each) => own.includes(tls?.[each].issuer?.secretName ?? ''));
  if (side === undefined) return undefined;
  return {
    reason: 'IssuerSecretConflict',
    message: `Nothing renews the certificate of the members: spec.tls.${side}.issuer.secretName names a Secret that the operator itself writes.`,
    action: `Name a Secret of your own there, or remove \`spec.tls.${side}.issuer\` to get certificates of the operator.`,
  };
}
