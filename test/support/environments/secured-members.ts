// Three members of a real etcd that use TLS, each with files of its own, as a kubelet writes them.
import { cp, mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createEtcd } from '../../../src/etcd/client.ts';
import type { ClientIdentity } from '../../../src/etcd/credentials.ts';
import type { Endpoint, Etcd } from '../../../src/etcd/etcd.ts';
import type { MemberTLS, TLSOptions } from '../../../src/etcd/tls-arguments.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import type { KeyPair } from '../../../src/pki/certificate.ts';
import { issueLeaf, issueRevocationList, type Lifetime } from '../../../src/pki/issue.ts';
import { realEtcd, type TestEnv, type MemberSite } from './etcd.ts';

export const hourMs = 3_600_000;
/** The validity of test certificates: from an hour ago to an hour from now. */
export const lifetime: Lifetime = { startsAt: Date.now() - hourMs, endsAt: Date.now() + hourMs };
/** The DNS name in every test member's certificate by which peers accept each other. */
const identityName = 'peers.example';

/** Overrides for the validity or the peer name of a test member's certificate. */
type LeafChanges = Partial<Lifetime> & { readonly identity?: string };

/**
 * A test harness of three real etcd members with TLS, whose certificates, CAs and revocation lists change on disk as a
 * kubelet changes them.
 */
export class SecuredMembers {
  readonly env: TestEnv;
  readonly places: readonly MemberSite[];
  /** Connects as `identity`. */
  readonly etcd: Etcd;
  readonly #folder: string;
  readonly #identity: ClientIdentity;

  private constructor(env: TestEnv, folder: string, identity: ClientIdentity) {
    this.env = env;
    this.places = ['a', 'b', 'c'].map((name) => env.place(name));
    this.etcd = createEtcd({ findIdentity: () => Promise.resolve(identity) });
    this.#folder = folder;
    this.#identity = identity;
  }

  /** The members have certificates of the first CA, and trust only this one. The operator trusts all. */
  static async create(minor: Minor, authorities: readonly [KeyPair, ...KeyPair[]]): Promise<SecuredMembers> {
    const [first] = authorities;
    const folder = await mkdtemp(join(tmpdir(), 'tls-contract-'));
    const { certificate, key } = await issueLeaf(first, { commonName: 'root', names: [], ...lifetime });
    const trusted = authorities.map((each) => each.certificate).join('');
    const all = new SecuredMembers(await realEtcd(minor), folder, { authorities: trusted, certificate, key });
    for (const place of all.places) {
      await symlink(await mkdtemp(join(folder, `${place.name}-`)), join(folder, place.name));
      await all.trust(place, first);
      await all.setCertificate(place, await all.leaf(first));
      await all.setRevocationList(place, await issueRevocationList(first, Date.now()));
    }
    return all;
  }

  async close(): Promise<void> {
    this.etcd.close();
    await this.env.close();
    await rm(this.#folder, { recursive: true });
  }

  /** A client with another certificate. It trusts the same CAs. */
  clientWith({ certificate, key }: KeyPair): Etcd {
    return createEtcd({ findIdentity: () => Promise.resolve({ ...this.#identity, certificate, key }) });
  }

  /** For all members. `identity`: the name by which members know each other. */
  leaf(authority: KeyPair, { identity = identityName, ...times }: LeafChanges = {}): Promise<KeyPair> {
    const names = [identity, ...this.places.flatMap(({ name, host }) => [name, host])];
    return issueLeaf(authority, { commonName: 'member', names, ...lifetime, ...times });
  }

  /** etcd reads the CAs when it starts. */
  trust(place: MemberSite, ...authorities: readonly KeyPair[]): Promise<void> {
    return this.#write(place, { 'ca.crt': authorities.map(({ certificate }) => certificate).join('') });
  }

  /** etcd reads its certificate for each connection. */
  setCertificate(place: MemberSite, { certificate, key }: KeyPair): Promise<void> {
    return this.#write(place, { 'tls.crt': certificate, 'tls.key': key });
  }

  /** etcd reads the list for each connection. */
  setRevocationList(place: MemberSite, list: Buffer): Promise<void> {
    return this.#write(place, { 'ca.crl': list });
  }

  /** All files change at once, as a kubelet does it: a link leads to the folder that has them now. */
  async #write({ name }: MemberSite, files: Readonly<Record<string, string | Buffer>>): Promise<void> {
    const link = join(this.#folder, name);
    const folder = await mkdtemp(`${link}-`);
    await cp(`${link}/.`, folder, { recursive: true });
    for (const [file, content] of Object.entries(files)) await writeFile(join(folder, file), content);
    await symlink(folder, `${folder}-link`);
    await rename(`${folder}-link`, link);
  }

  withTLS(place: MemberSite, { peer, client, ...more }: MemberTLS & Partial<TLSOptions>): MemberSite {
    const folder = join(this.#folder, place.name);
    return {
      ...place,
      peerURL: place.peerURL.replace(/^https?/, peer === 'On' ? 'https' : 'http'),
      secured: {
        peer,
        client,
        peerFolder: folder,
        clientFolder: folder,
        peerAuthorities: join(folder, 'ca.crt'),
        clientAuthorities: join(folder, 'ca.crt'),
        peerName: identityName,
        requireCertificate: true,
        revocationList: join(folder, 'ca.crl'),
        minVersion: 'TLS1.2',
        cipherSuites: ['TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256', 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384'],
        ...more,
      },
    };
  }

  /** The path of the file that `setRevocationList` writes. */
  revocationListOf({ name }: MemberSite): string {
    return join(this.#folder, name, 'ca.crl');
  }

  endpointOf({ host, name }: MemberSite, tls = true): Endpoint {
    return { host, serverName: name, ...(tls ? { tls: 'x' } : {}) };
  }

  /** Resolves to the place as it is now. */
  async restart(place: MemberSite, tls: MemberTLS): Promise<MemberSite> {
    const next = this.withTLS(place, tls);
    await this.env.quit(place);
    this.env.start(next, { state: 'existing', members: [next], token: 't' });
    return next;
  }

  /**
   * Until each member answers a linearizable read. So each is connected to the leader, in both directions. What etcd
   * says of its connections does not count: after a broken one, a member can be called inactive for ever.
   */
  async waitUntilConnected(tls = true): Promise<void> {
    for (const place of this.places) {
      const reads = () =>
        this.etcd.members(this.endpointOf(place, tls)).then(
          () => true,
          () => false,
        );
      while (!(await reads())) {
        const message = this.env.exitMessage(place);
        if (message !== undefined) throw new Error(message);
        await this.env.tick();
      }
    }
  }

  /** Until one of these members writes this to its log. */
  async waitForLog(text: string, ...places: readonly MemberSite[]): Promise<void> {
    while (!places.some((place) => this.env.logTail(place).includes(text))) await this.env.tick();
  }
}
