// Reads which version of the operator's password its Secret has. A cluster with client certificates has no such Secret, and is not asked.
import { tlsNames } from '../../../../crd/tls-names.ts';
import { orAbsent } from '../../../../kube/absent.ts';
import { secrets } from '../../../../kube/objects.ts';
import { wantsLogin } from '../../assess/auth/login.ts';
import type { ClusterName } from '../../desired/names.ts';
import { authNotesIn } from '../../observed/auth/auth.ts';
import { loginFacts } from '../../observed/auth/login.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Labelled } from '../kube.ts';
import type { Remembered, Sources } from '../observe.ts';

/** How long the read of a Secret is cached. The operator does not watch Secrets. */
export const secretKeptMs = 30_000;

export async function observeLogin(
  { kube, now }: Sources,
  cluster: ClusterName,
  labelled: Labelled,
  { reads, last }: Remembered,
): Promise<Pick<Observed, 'login'>> {
  if (!wantsLogin(labelled) && authNotesIn(cluster, labelled.tickets)?.operator === undefined) return {};
  const known = reads === undefined ? undefined : last?.login;
  if (known !== undefined && Math.abs(now() - known.at) < secretKeptMs) return { login: known };
  const found = await orAbsent(kube.get(secrets, { namespace: cluster.namespace, name: tlsNames(cluster.name).login }));
  return found === undefined ? {} : { login: loginFacts(found, now()) };
}
