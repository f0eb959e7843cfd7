// Each agent gets its own certificate for the member, and the password of the operator if the cluster has one.
// The Secret belongs to the Pod of the agent, and Kubernetes deletes both together.
import { labels } from '../../crd/labels.ts';
import { loginKey, tlsNames } from '../../crd/tls-names.ts';
import { KubeError } from '../../errors.ts';
import { orAbsent } from '../../kube/absent.ts';
import type { Kube, Name } from '../../kube/kube.ts';
import { pods, secrets, type Pod } from '../../kube/objects.ts';
import { earlierMs } from '../../pki/authority.ts';
import { issueLeaf } from '../../pki/issue.ts';
import { decode, encode, pairIn } from '../../pki/secret-data.ts';

export interface Certificate {
  readonly cluster: string;
  /** Milliseconds since the epoch. */
  readonly startsAt: number;
  readonly endsAt: number;
}

/** Issues an agent's client certificate, and returns the data of its Secret. */
export async function issueIdentity(
  kube: Kube,
  namespace: string,
  { cluster, startsAt, endsAt }: Certificate,
): Promise<Readonly<Record<string, string>>> {
  const { clientAuthority, operator, login } = tlsNames(cluster);
  const [authority, own] = await Promise.all(
    [clientAuthority, operator].map((name) => kube.get(secrets, { namespace, name })),
  );
  // The clock of a member can be behind.
  const lifetime = { startsAt: startsAt - earlierMs, endsAt };
  const issuer = pairIn(authority?.data, 'tls');
  if (issuer === undefined) throw new KubeError('NotFound', `Secret ${clientAuthority} has no CA`);
  // A snapshot needs all rights, and with users etcd gives them to this name.
  const leaf = await issueLeaf(issuer, { commonName: 'root', names: [], ...lifetime });
  // Members possibly have certificates of another issuer. The operator connects to them, too.
  const files = encode({ 'tls.crt': leaf.certificate, 'tls.key': leaf.key, 'ca.crt': decode(own?.data, 'ca.crt') });
  const password = (await orAbsent(kube.get(secrets, { namespace, name: login })))?.data?.[loginKey];
  return password === undefined ? files : { ...files, [loginKey]: password };
}

export async function createIdentity(
  kube: Kube,
  { metadata }: Pod,
  data: Readonly<Record<string, string>>,
): Promise<unknown> {
  const { namespace = '', name = '', uid = '', labels: inherited, annotations = {} } = metadata ?? {};
  await deleteEarlier(kube, { namespace, name });
  return kube.create(secrets, {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    metadata: {
      name,
      namespace,
      labels: { ...inherited, [labels.managedBy]: 'etcd-operator' },
      annotations,
      ownerReferences: [{ apiVersion: pods.apiVersion, kind: pods.kind, name, uid }],
    },
    data,
  });
}

/** Deletes the Secret of an earlier Pod with this name, if it still exists. Kubernetes is about to delete that one anyway. */
async function deleteEarlier(kube: Kube, at: Name): Promise<void> {
  const earlier = await orAbsent(kube.get(secrets, at));
  const { uid = '', ownerReferences: owners = [] } = earlier?.metadata ?? {};
  if (owners.some(({ kind, name }) => kind === pods.kind && name === at.name))
    await orAbsent(kube.delete(secrets, at, uid));
}
