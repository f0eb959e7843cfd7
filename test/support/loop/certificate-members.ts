// Fake members on which new certificates are tried, for tests of the controller of certificates.
import { annotations, labels } from '../../../src/crd/labels.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { desiredPod, memberPodSpec } from '../../../src/controllers/cluster/desired/pod.ts';
import { orAbsent } from '../../../src/kube/absent.ts';
import { claimKind, configMapKind, podKind, secretKind, type Pod } from '../../../src/kube/objects.ts';
import { certificateFacts } from '../../../src/pki/certificate.ts';
import { secretFieldText, encodeSecretData } from '../../../src/pki/secret-data.ts';
import { CertificateControllerHarness, tlsSpec } from './certificates.ts';
import { intermediateCA, rootCA, serverCertificate } from '../builders/company-pki.ts';
import { at, TestEnv, type WriteInterceptor } from './loop.ts';
import { putSecret } from './users.ts';
import { loopSpec, settings } from '../../unit/controllers/cluster/desired/example.ts';

/** The digest of a PEM certificate, or an empty string if it cannot be parsed. */
const digestOf = (pem: string) => certificateFacts(pem)?.digest ?? '';

/** Options for `CertificateMembers.create`: what the Pods mount, and who issues the server certificate. */
interface MembersOptions {
  /** The members whose Pods mount only the Secret of all members. */
  readonly withoutCanarySecret?: readonly string[];
  /** The operator issues the certificate. */
  readonly isOwn?: boolean;
}

/** The names of the Secrets in a Pod's volume `server-tls`. */
function mountedBy(spec: Pod['spec']): readonly (string | undefined)[] {
  const { secret, projected } = { ...spec?.volumes?.find((volume) => volume.name === 'server-tls') };
  return projected?.sources?.map((source) => source.secret?.name) ?? [secret?.secretName];
}

/**
 * Fake members for tests of certificate rollouts. Their kubelets refresh the mounted certificate when the Pod changes.
 */
export class CertificateMembers {
  readonly env = new TestEnv();
  certificates = this.operator();
  /** Digests of certificates with which etcd refuses connections. */
  readonly bad = new Set<string>();
  readonly down = new Set<string>();
  readonly withoutKubelet = new Set<string>();
  /** By member: the digest of its certificate, and the version of the Pod that its kubelet has seen. */
  readonly #files = new Map<string, { readonly digest: string; readonly version: string | undefined }>();
  /** Each certificate that a member has had, as `member digest`. */
  readonly had = new Set<string>();

  operator(around?: WriteInterceptor): CertificateControllerHarness {
    const certificates = new CertificateControllerHarness(this.env, around);
    certificates.connects = async (name) => {
      const shows = this.#files.get(name)?.digest ?? '';
      if (this.down.has(name)) return { kind: 'Silent' };
      return this.bad.has(shows) ? { kind: 'Refused', why: 'internal error' } : { kind: 'Answered', shows };
    };
    return certificates;
  }

  static async create(
    names: readonly string[],
    { withoutCanarySecret = [], isOwn }: MembersOptions = {},
  ): Promise<CertificateMembers> {
    const members = new CertificateMembers();
    const { env } = members;
    env.now = Date.now();
    await members.provideCertificate(30);
    const tls = tlsSpec('Require', 'Require', isOwn ? {} : { issuer: { type: 'Secret', secretName: 'theirs' } });
    const spec = loopSpec({ size: 3, tls });
    const { metadata } = await env.others.create(etcdClusters, { metadata: { ...at }, spec });
    await members.runReconciles();
    const cluster = { ...at, uid: metadata?.uid ?? '', domain: 'cluster.local' };
    const authorities = { peer: '', client: (await members.trust()).data?.['client-ca.crt'] ?? '' };
    for (const member of names) {
      const used = { peer: 'Off', client: 'Require', trust: '' } as const;
      const input = { cluster, spec, settings, member, version: '3.6.16', tls: used, authorities };
      const pod = desiredPod({ ...input, role: 'voter' });
      await env.others.create(
        podKind,
        withoutCanarySecret.includes(member) ? { ...pod, spec: memberPodSpec(input) } : pod,
      );
      const running = { metadata: {}, status: { podIP: member } };
      await env.others.patch(podKind, { ...at, name: member }, running, 'status');
    }
    await members.runReconciles();
    return members;
  }

  /** Puts a new certificate into the user's Secret. Resolves to its digest. */
  async provideCertificate(days = 90): Promise<string> {
    const { pem, key } = serverCertificate({ days: [-60, days] });
    await putSecret(
      this.env,
      'theirs',
      encodeSecretData({ 'tls.crt': pem + intermediateCA.pem, 'tls.key': key, 'ca.crt': rootCA.pem }),
    );
    return digestOf(pem);
  }

  /** Only a PVC is left. */
  async hibernate(): Promise<void> {
    const { metadata } = await this.env.others.get(etcdClusters, at);
    const mine = { [labels.cluster]: at.name, [labels.clusterUID]: metadata?.uid ?? '' };
    await this.env.others.create(claimKind, { metadata: { ...at, name: 'shop-a', labels: mine } });
  }

  async runReconciles(count = 8): Promise<void> {
    for (let n = 0; n < count; n += 1) {
      await this.certificates.pass();
      for (const pod of (await this.env.others.list(podKind, at)).items) await this.#sync(pod);
      this.env.now += 1_000;
    }
  }

  async advance(ms: number): Promise<void> {
    this.env.now += ms;
    // Each kubelet has looked at its Pods by then.
    for (const [name, files] of this.#files) this.#files.set(name, { ...files, version: undefined });
    await this.runReconciles();
  }

  async #sync({ metadata: { name = '', resourceVersion: version } = {}, spec }: Pod): Promise<void> {
    if (this.withoutKubelet.has(name) || this.#files.get(name)?.version === version) return;
    const mounted = mountedBy(spec);
    const digest =
      (await Promise.all(mounted.map((each) => this.digestIn(each)))).findLast((each) => each !== '') ?? '';
    this.#files.set(name, { digest, version });
    this.had.add(`${name} ${digest}`);
  }

  async digestIn(name = 'shop-server-tls'): Promise<string> {
    return digestOf(
      secretFieldText((await orAbsent(this.env.others.get(secretKind, { ...at, name })))?.data, 'tls.crt'),
    );
  }

  trust = () => this.env.others.get(configMapKind, { ...at, name: 'shop-trust' });
  problems = async () => (await this.trust()).metadata?.annotations?.[annotations.certificateProblems];
  servedDigests = () => [...new Set([...this.#files.values()].map(({ digest }) => digest))];
  membersThatHad = (digest: string) => [...this.had].filter((each) => each.endsWith(digest));
  trials = async () =>
    (await this.env.others.list(secretKind, at)).items.filter(({ metadata }) => metadata?.name?.includes('trial'));
}
