// The cluster of a guide as one real member, without Kubernetes. It replaces certificates and CAs in the order of the
// operator, in seconds.
import { X509Certificate } from 'node:crypto';
import { tlsNames } from '../../../src/crd/tls-names.ts';
import { minorOf, type Minor } from '../../../src/etcd/versions.ts';
import type { KeyPair } from '../../../src/pki/certificate.ts';
import { issueAuthority, issueLeaf, issueRevocationList } from '../../../src/pki/issue.ts';
import { caBundleOf, encodeSecretData, issuerFirstBundleOf } from '../../../src/pki/secret-data.ts';
import { until } from '../e2e/wait.ts';
import type { MemberSite } from '../environments/etcd.ts';
import { lifetime, SecuredMembers } from '../environments/secured-members.ts';
import { clusterOf, operatorSampleOf, secretOf, type UserSample } from './page.ts';
import { etcdctl, type Files, type Site } from './site.ts';

/** Converts a certificate and its key to the Secret files tls.crt and tls.key. */
const pairFiles = ({ certificate, key }: KeyPair): Files => ({ 'tls.crt': certificate, 'tls.key': key });
/** The etcd password of test applications that log in with one. */
const password = 'of-the-application';

/**
 * A test environment for a connection guide: one real etcd member with TLS and auth, without Kubernetes. Can rotate
 * certificates and CAs.
 */
export class SingleMemberSite implements Site, AsyncDisposable {
  readonly #guide: string;
  readonly #members: SecuredMembers;
  readonly #place: MemberSite;
  #issuer: KeyPair;
  /** The next CA, or the former one. */
  #other: KeyPair | undefined;
  /** By the name of the Secret. */
  readonly #leaves = new Map<
    string,
    { readonly commonName: string | undefined; readonly pair: KeyPair; readonly more: Files }
  >();

  private constructor(guide: string, members: SecuredMembers, place: MemberSite, issuer: KeyPair) {
    this.#guide = guide;
    this.#members = members;
    this.#place = members.withTLS(place, { peer: 'Off', client: 'Require' });
    this.#issuer = issuer;
  }

  /** With the users of the guide, and with authentication. */
  static async of(guide: string, minor?: Minor): Promise<SingleMemberSite> {
    const issuer = await issueAuthority('first CA', lifetime);
    const version = minor ?? minorOf(clusterOf(guide).spec.version ?? '') ?? '3.6';
    const members = await SecuredMembers.create(version, [issuer]);
    const [place = members.env.place('a')] = members.places;
    const member = new SingleMemberSite(guide, members, place, issuer);
    await member.#start();
    await member.#addUsers();
    return member;
  }

  secret(name: string): Promise<Files> {
    const authorities = { ...pairFiles(this.#issuer), 'former.crt': this.#other?.certificate ?? '' };
    if (name === tlsNames(this.#name).clientAuthority)
      return Promise.resolve({ ...authorities, 'bundle.crt': issuerFirstBundleOf(encodeSecretData(authorities)) });
    const leaf = this.#leaves.get(name);
    if (leaf === undefined) return Promise.reject(new Error(`there is no Secret ${name}`));
    return Promise.resolve({
      ...leaf.more,
      ...pairFiles(leaf.pair),
      'ca.crt': caBundleOf(encodeSecretData(authorities)),
    });
  }

  address(service: string): Promise<string> {
    return ['', '.default.svc'].some((rest) => service === `${this.#name}-client${rest}:2379`)
      ? Promise.resolve(`${this.#place.host}:2379`)
      : Promise.reject(new Error(`there is no Service ${service}`));
  }

  async asRoot(...args: readonly string[]): Promise<string> {
    return etcdctl(`${this.#place.host}:2379`, await this.secret(tlsNames(this.#name).operator), ...args);
  }

  /** Clients must connect again. */
  async restart(): Promise<void> {
    // A member that ends in order waits some seconds for open watches.
    await this.#members.env.stop(this.#place);
    await this.#start();
  }

  /** Renews all certificates. Resolves to a function that revokes the old ones. */
  async renew(): Promise<() => Promise<void>> {
    const old = [...this.#leaves.values()].map(({ pair }) => new X509Certificate(pair.certificate).serialNumber);
    await this.#members.setCertificate(this.#place, await this.#members.leaf(this.#issuer));
    for (const [name, { commonName, more }] of this.#leaves) await this.issue(name, commonName, more);
    return async () => {
      await this.#members.setRevocationList(this.#place, await issueRevocationList(this.#issuer, Date.now(), old));
      await this.restart();
    };
  }

  /** The first step of a replacement: `ca.crt` and the member have both CAs. */
  async trustNextCA(): Promise<void> {
    this.#other = await issueAuthority('next CA', lifetime);
    await this.#members.trust(this.#place, this.#issuer, this.#other);
    await this.restart();
  }

  /** The second step: all certificates come from the next CA. No member restarts. */
  async switchToNextCA(): Promise<void> {
    [this.#issuer, this.#other] = [this.#other ?? this.#issuer, this.#issuer];
    await this.renew();
  }

  /** The last step of a CA rotation. */
  async dropFormerCA(): Promise<void> {
    this.#other = undefined;
    await this.#members.trust(this.#place, this.#issuer);
    await this.restart();
  }

  /** Writes a Secret with a certificate for this name. */
  async issue(secret: string, commonName: string | undefined, more: Files = {}): Promise<void> {
    const pair = await issueLeaf(this.#issuer, { commonName, names: [], ...lifetime });
    this.#leaves.set(secret, { commonName, pair, more });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#members.close();
  }

  get #name(): string {
    return clusterOf(this.#guide).metadata.name;
  }

  async #start(): Promise<void> {
    this.#members.env.start(this.#place, { state: 'new', members: [this.#place], token: 't' });
    await this.issue(tlsNames(this.#name).operator, 'root');
    await until('the member to answer', async () => ({ is: await this.asRoot('get', 'key') }), 60);
  }

  async #addUsers(): Promise<void> {
    const object = operatorSampleOf(this.#guide);
    if (object.kind === 'EtcdUser') await this.#addUser(object);
    const listed = clusterOf(this.#guide).spec.auth.users ?? [];
    await this.asRoot('role', 'add', 'root');
    for (const { name, roles } of [{ name: 'root', roles: ['root'] }, ...listed]) {
      await this.asRoot('user', 'add', name, '--no-password');
      for (const role of roles) await this.asRoot('user', 'grant-role', name, role);
      await this.issue(tlsNames(this.#name).user(name), name);
    }
    await this.asRoot('auth', 'enable');
  }

  async #addUser(user: UserSample): Promise<void> {
    const { name } = user.metadata;
    const hasPassword = user.spec.login === 'Password';
    await this.asRoot('user', 'add', name, hasPassword ? `--new-user-password=${password}` : '--no-password');
    await this.asRoot('role', 'add', name);
    for (const { access, prefix } of user.spec.permissions)
      await this.asRoot('role', 'grant-permission', name, access.toLowerCase(), prefix, '--prefix');
    await this.asRoot('user', 'grant-role', name, name);
    await this.issue(secretOf(user), hasPassword ? undefined : name, {
      username: name,
      ...(hasPassword && { password }),
    });
  }
}
