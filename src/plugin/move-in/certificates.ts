// TLS in both directions: how the feeder connects to the source members, and how the new members get the trust of the source's clients.
import { X509Certificate } from 'node:crypto';
import { isObjectName, isSecretKey } from '../../crd/schema/patterns.ts';
import { listed } from '../../values/sentence.ts';
import { heldBy, namespaceOf, noteIf, placeOfFile, textAt } from './installation.ts';
import type { Finding, Held, Installation, Note, Place } from './installation.ts';
import { isOn, type Settings } from './settings.ts';

export interface OldTLS {
  /** The server certificate of the source members. Undefined if the user cannot read it. */
  readonly certificate: X509Certificate | undefined;
  readonly server: Pair | undefined;
  /** The CA that has issued their certificate, as far as known. */
  readonly authority: Place | undefined;
  /** The CA whose clients they let in. */
  readonly trusted: Place | undefined;
  readonly asksForCertificate: boolean;
}

interface Pair {
  readonly certificate: Place;
  readonly key: Place;
}

function certificatesIn(text = ''): readonly X509Certificate[] {
  return (text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? []).flatMap((pem) => {
    try {
      return [new X509Certificate(pem)];
    } catch {
      return [];
    }
  });
}

const placesIn = ({ kind, name, data }: Held): readonly Place[] =>
  Object.keys(data).map((key) => ({ kind, name, key }));

function issues(found: Installation, authority: Place | undefined, issued: Place | undefined): boolean {
  const [chain, authorities] = [certificatesIn(textAt(found, issued)), certificatesIn(textAt(found, authority))];
  return chain.some((each) => authorities.some(({ publicKey }) => each.verify(publicKey)));
}

/** The client-side TLS of the source members. With a trusted CA, etcd asks for a certificate also without --client-cert-auth. */
export function oldTLS(found: Installation, settings: Settings): OldTLS {
  const { container, flags } = settings;
  const [certificate, key, trusted] = ['cert-file', 'key-file', 'trusted-ca-file'].map((flag) =>
    placeOfFile(found, container, flags.get(flag) ?? ''),
  );
  const beside = certificate && { ...certificate, key: 'ca.crt' };
  const others = found.held.flatMap(placesIn).filter((place) => textAt(found, place) !== textAt(found, certificate));
  const authority = [beside, trusted, ...others, certificate].find((place) => issues(found, place, certificate));
  return {
    certificate: certificatesIn(textAt(found, certificate))[0],
    server: certificate && key && { certificate, key },
    authority: authority ?? (textAt(found, certificate) === undefined ? trusted : undefined),
    trusted,
    asksForCertificate: flags.has('trusted-ca-file') || isOn(settings, 'client-cert-auth'),
  };
}

const isForClients = ({ ca, keyUsage }: X509Certificate): boolean =>
  !ca && (keyUsage?.includes('1.3.6.1.5.5.7.3.2') ?? true);

/** The order of preference. Where etcd has users, the name in the certificate is the user. So root comes first, and that of a server last. */
const rankOf = ({ subject, subjectAltName }: X509Certificate): number =>
  /^CN=root$/m.test(subject) ? 0 : subjectAltName === undefined ? 1 : 2;

/** Finds a client certificate that the source members accept. */
function clientOf(found: Installation, { server, trusted }: OldTLS): Pair | undefined {
  const standard = found.held.map(({ kind, name }) => ({
    certificate: { kind, name, key: 'tls.crt' },
    key: { kind, name, key: 'tls.key' },
  }));
  const accepted = [...standard, ...(server === undefined ? [] : [server])].flatMap((pair) => {
    const [leaf] = certificatesIn(textAt(found, pair.certificate));
    const fits = leaf !== undefined && isForClients(leaf) && issues(found, trusted, pair.certificate);
    return fits && textAt(found, pair.key) !== undefined ? [{ pair, rank: rankOf(leaf) }] : [];
  });
  return accepted.sort((a, b) => a.rank - b.rank)[0]?.pair;
}

type Files = Readonly<Record<string, Place | undefined>>;

/** Whether name and key are valid: a StatefulSet can mount ones that no object can have. Valid ones are plain text for a shell, kubectl and a Go template. */
const canExist = (place: Place | undefined): place is Place =>
  place !== undefined && isObjectName(place.name) && isSecretKey(place.key);

/** A Secret that has these files under these keys. If there is none, the user gets the command that makes it. */
function secretWith(found: Installation, files: Files, name: string): Finding<string> {
  const wanted = Object.entries(files);
  const isIn =
    ({ kind, name, data }: Held) =>
    ([key, place]: [string, Place | undefined]) =>
      kind === 'Secret' &&
      place !== undefined &&
      (data[key] === undefined ? place.name === name && place.key === key : data[key] === textAt(found, place));
  const there = found.held.find((held) => wanted.every(isIn(held)));
  if (there !== undefined) return { spec: there.name, notes: [] };
  const kubectl = `kubectl -n ${namespaceOf(found.set)}`;
  const read = ({ kind, name, key }: Place) =>
    `<(${kubectl} get ${kind.toLowerCase()} ${name} -o go-template='{{index .data "${key}"${kind === 'Secret' ? ' | base64decode' : ''}}}')`;
  const options = wanted.map(([key, place]) => `--from-file=${key}=${canExist(place) ? read(place) : 'FILE'}`);
  const text = `Create the Secret ${name}, in bash or zsh: \`${kubectl} create secret generic ${name} ${options.join(' ')}\``;
  return { spec: name, notes: [{ kind: 'Do', text }] };
}

/** The Secret for spec.standby.endpoints.tlsSecret. */
export function feederSecret(found: Installation, settings: Settings, old: OldTLS, cluster: string): Finding<string> {
  const client = clientOf(found, old);
  const login = old.asksForCertificate ? { 'tls.crt': client?.certificate, 'tls.key': client?.key } : {};
  const { spec, notes } = secretWith(found, { 'ca.crt': old.authority, ...login }, `${cluster}-source`);
  return {
    spec,
    notes: [
      ...notes,
      ...noteIf(old.authority === undefined, 'Unknown', `The CA of the old members, for ca.crt in the Secret ${spec}.`),
      ...noteIf(
        old.asksForCertificate && client === undefined,
        'Unknown',
        `A client certificate that the old members accept, for tls.crt and tls.key in the Secret ${spec}.`,
      ),
      ...noteIf(
        isOn(settings, 'auto-tls') && !settings.flags.has('cert-file'),
        'Do',
        'The old members use --auto-tls, and the feeder cannot check such a certificate. Give them one of a CA first.',
      ),
    ],
  };
}

/** The spec.tls.client with which clients keep the CA that they trust, the names that they ask for, and their own certificates. */
export function clientTLS(
  found: Installation,
  old: OldTLS,
  cluster: string,
  oldNames: readonly string[],
): Finding<object> {
  const extraNames = oldNames.filter(
    (name) => old.certificate === undefined || old.certificate.checkHost(name) !== undefined,
  );
  const issuer = issuerOf(found, old, cluster, extraNames);
  const trusted = old.asksForCertificate ? trustedCA(found, old.trusted, cluster) : undefined;
  return {
    spec: {
      mode: 'Require',
      requireCertificate: old.asksForCertificate,
      issuer: issuer.spec,
      trustedCAs: trusted && [trusted.spec],
      extraNames: extraNames.length === 0 ? undefined : extraNames,
    },
    notes: [...issuer.notes, ...(trusted?.notes ?? [])],
  };
}

function trustedCA(found: Installation, trusted: Place | undefined, cluster: string): Finding<object> {
  if (trusted?.kind === 'Secret') return { spec: { name: trusted.name, key: trusted.key }, notes: [] };
  const { spec: name, notes } = secretWith(found, { 'ca.crt': trusted }, `${cluster}-old-ca`);
  return { spec: { name }, notes };
}

function issuerOf(found: Installation, old: OldTLS, cluster: string, extraNames: readonly string[]): Finding<object> {
  const issuerRef = old.server && issuerRefOf(heldBy(found, old.server.certificate));
  if (issuerRef !== undefined) return { spec: { type: 'CertManager', issuerRef }, notes: [] };
  const service = `${cluster}-client.${namespaceOf(found.set)}.svc`;
  const name = `${cluster}-server`;
  if (old.certificate?.checkHost(service) !== undefined) {
    const files = { 'ca.crt': old.authority, 'tls.crt': old.server?.certificate, 'tls.key': old.server?.key };
    const { spec: secretName, notes } = secretWith(found, files, name);
    return { spec: { type: 'Secret', secretName }, notes };
  }
  const names = listed([service, `${service}.cluster.local`, 'localhost', ...extraNames]);
  const note: Note = {
    kind: 'Do',
    text: `Let the CA of the old members issue a server certificate for ${names}. Put it into the Secret ${name} as tls.crt, tls.key and ca.crt.`,
  };
  return { spec: { type: 'Secret', secretName: name }, notes: [note] };
}

/** The cert-manager issuer of a Secret, from the annotations that cert-manager writes. An empty annotation means the default. */
function issuerRefOf(secret: Held | undefined): object | undefined {
  const given = ['name', 'kind', 'group'].map(
    (field) => [field, secret?.annotations[`cert-manager.io/issuer-${field}`] ?? ''] as const,
  );
  const reference = Object.fromEntries(given.filter(([, value]) => value !== ''));
  return 'name' in reference ? reference : undefined;
}
