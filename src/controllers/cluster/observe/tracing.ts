// Reads whether members get a CA from the Secret in `etcd.tracing.caSecret`.
import { orAbsent } from '../../../kube/absent.ts';
import { secrets, type Secret } from '../../../kube/objects.ts';
import { collectorCAKey } from '../desired/tracing.ts';
import { valueIn } from '../observed/auth/auth.ts';
import type { Observed } from '../observed/observed.ts';
import type { Labelled } from './kube.ts';
import { secretKeptMs } from './auth/login.ts';
import type { Remembered, Sources } from './observe.ts';

/** Reads whether the Secret with the CA of the tracing collector has a certificate. Cached for `secretCacheTtlMs`. */
export async function observeCollectorCA(
  { kube, now }: Sources,
  { cluster }: Labelled,
  { last }: Remembered,
): Promise<Pick<Observed, 'collectorCA'>> {
  const name = cluster.spec.etcd.tracing?.caSecret;
  if (name === undefined) return {};
  const known = last?.collectorCA;
  if (known?.name === name && Math.abs(now() - known.at) < secretKeptMs) return { collectorCA: known };
  const found = await orAbsent(kube.get(secrets, { namespace: cluster.metadata?.namespace ?? '', name }));
  return { collectorCA: { name, at: now(), isUsable: found !== undefined && hasCertificate(found) } };
}

const hasCertificate = (secret: Secret): boolean =>
  /^-----BEGIN CERTIFICATE-----\s*$/m.test(Buffer.from(valueIn(secret, collectorCAKey) ?? '', 'base64').toString());
