// The peer ports of fake members. They accept certificates as test/contract/etcd/etcd-peer-issuer.test.ts shows of etcd,
// and their kubelets renew the files when the Pod changes.
import { X509Certificate } from 'node:crypto';
import { annotations } from '../../../src/crd/labels.ts';
import type { TLSProbeResult } from '../../../src/etcd/tls-probe.ts';
import { orAbsent } from '../../../src/kube/absent.ts';
import { secretKind, type Pod } from '../../../src/kube/objects.ts';
import { certificateFacts, isSignedByCA, isValidForHost, splitPEMCertificates } from '../../../src/pki/certificate.ts';
import { secretFieldBytes, secretFieldText, type SecretData } from '../../../src/pki/secret-data.ts';
import { revokedSerialsIn } from '../builders/revocation-lists.ts';
import { at } from './loop.ts';
import type { SecuredCluster } from './secured-cluster.ts';

interface Member {
  readonly pod: Pod;
  readonly files: SecretData;
}

const flagOf = ({ spec }: Pod, name: string) =>
  spec?.containers[0]?.args?.find((each) => each.startsWith(`--${name}=`))?.split('=')[1];
const certificateOf = ({ files }: Member): string => secretFieldText(files, 'tls.crt');

export class PeerPorts {
  /** Certificates that pass the checks of the operator, and that etcd refuses. */
  readonly bad = new Set<string>();
  /** Members whose kubelet renews no files. */
  readonly stale = new Set<string>();
  /** For each certificate, the members that have had it. */
  readonly holders = new Map<string, Set<string>>();
  readonly #cluster: SecuredCluster;
  #members = new Map<string, Member>();

  constructor(cluster: SecuredCluster) {
    this.#cluster = cluster;
    cluster.certificates.connects = (_, { port, serverName }, { certificate }) =>
      Promise.resolve(
        this.#connect(port === 2380 ? this.#members.get(serverName.split('.')[0] ?? '') : undefined, certificate),
      );
  }

  #connect(member: Member | undefined, certificate: string): TLSProbeResult {
    if (member === undefined) return { kind: 'Silent' };
    if (this.bad.has(certificate) || !accepts(member, certificate)) return { kind: 'Refused', why: 'bad certificate' };
    return { kind: 'Answered', shows: certificateFacts(certificateOf(member))?.digest ?? '' };
  }

  /** Lets the kubelets work. Throws if a member would then refuse another one. */
  async sync(): Promise<void> {
    const next = new Map<string, Member>();
    for (const pod of await this.#cluster.pods()) {
      const { name = '' } = { ...pod.metadata };
      const member = { pod, files: this.#keptFiles(name, pod) ?? (await this.#mount(pod)) };
      if (flagOf(pod, 'peer-cert-file') !== undefined) next.set(name, member);
    }
    this.#members = next;
    for (const [name, member] of next) {
      const certificate = certificateOf(member);
      this.holders.set(certificate, new Set(this.holders.get(certificate)).add(name));
      if (this.acceptedBy(certificate) < next.size) throw new Error(`a member refuses ${name}`);
    }
  }

  #keptFiles(name: string, { metadata }: Pod): SecretData {
    const before = this.#members.get(name);
    const { uid, resourceVersion } = { ...before?.pod.metadata };
    const isKept = uid === metadata?.uid && (this.stale.has(name) || resourceVersion === metadata?.resourceVersion);
    return isKept ? before?.files : undefined;
  }

  async #mount({ spec }: Pod): Promise<SecretData> {
    const { secret, projected } = { ...spec?.volumes?.find(({ name }) => name === 'peer-tls') };
    const names = projected?.sources?.map((each) => each.secret?.name) ?? [secret?.secretName];
    const read = (name = 'none') => orAbsent(this.#cluster.env.others.get(secretKind, { ...at, name }));
    return Object.assign({}, ...(await Promise.all(names.map(read))).map((each) => each?.data));
  }

  /** How many members accept a peer with this certificate. */
  acceptedBy = (certificate: string): number =>
    [...this.#members.values()].filter((member) => accepts(member, certificate)).length;

  /** The different certificates that members have. */
  shown = (): readonly string[] => [...new Set([...this.#members.values()].map(certificateOf))];
}

function accepts({ pod, files }: Member, certificate: string): boolean {
  const trusted = splitPEMCertificates(pod.metadata?.annotations?.[annotations.peerAuthorities] ?? '');
  const list = secretFieldBytes(files, 'ca.crl');
  const serials = splitPEMCertificates(certificate).map((pem) => BigInt(`0x${new X509Certificate(pem).serialNumber}`));
  const isRevoked =
    list.length === 0 || revokedSerialsIn(list).some((hex = '0') => serials.includes(BigInt(`0x${hex}`)));
  return (
    trusted.some((authority) => isSignedByCA(certificate, authority)) &&
    isValidForHost(certificate, flagOf(pod, 'peer-cert-allowed-hostname') ?? '') &&
    !(isRevoked && flagOf(pod, 'peer-crl-file') !== undefined)
  );
}
