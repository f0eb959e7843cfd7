// A cluster whose clients log in with a password alone, for tests of the whole loop.
import { expect } from '@jest/globals';
import { podFacts, type PodFacts } from '../../../src/controllers/cluster/observed/pod.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { operatorUser } from '../../../src/etcd/auth.ts';
import { orAbsent } from '../../../src/kube/absent.ts';
import { podKind, secretKind } from '../../../src/kube/objects.ts';
import { loopSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { CertificateControllerHarness, tlsSpec } from './certificates.ts';
import { isAuthOn } from '../fakes/auth.ts';
import { acceptsRootPassword, FakeLogins } from '../fakes/login.ts';
import { expectCompleteCluster, untilSettled } from './loop-end.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from './loop.ts';
import { anyMember, authSpec, putPassword } from './users.ts';

/** Namespace and name of the Secret with the password with which the operator logs in to the test cluster. */
export const loginSecret = { ...at, name: 'shop-operator-login' };

/**
 * Builds a `spec.tls` with or without required client certificates. Peers use TLS too, so a member tells an operator
 * without a user nothing.
 */
export const clientTLS = (requireCertificate: boolean) => tlsSpec('Require', 'Require', { requireCertificate });

/** A test cluster, with its operator, whose clients log in with a password and need no certificate. */
export class PasswordOnlyCluster {
  readonly env = new TestEnv();
  readonly #certificates = new CertificateControllerHarness(this.env);
  logins = new FakeLogins(this.env);
  operator = new TestOperator(this.env, undefined, { etcd: this.logins.etcd });
  /** After each reconcile. */
  check: () => Promise<unknown> = () => Promise.resolve();

  get isStopped(): boolean {
    return this.operator.isStopped;
  }

  async pass(): Promise<void> {
    await this.#certificates.pass();
    await this.operator.pass();
    await this.check();
  }

  /** The new one has no token, and remembers no password. */
  restartOperator(around?: WriteInterceptor): void {
    this.logins = new FakeLogins(this.env);
    this.operator = new TestOperator(this.env, around, { etcd: this.logins.etcd });
  }

  async create(changes: SpecChanges = {}): Promise<void> {
    await putPassword(this.env, 'secret');
    const spec = loopSpec({ size: 3, tls: clientTLS(false), auth: authSpec(), ...changes });
    await this.env.others.create(etcdClusters, { metadata: { ...at }, spec });
  }

  async createSettled(changes: SpecChanges = {}): Promise<void> {
    await this.create(changes);
    await untilSettled(this.env, this);
  }

  /** Also after something that changes no spec. */
  async settle(): Promise<void> {
    await this.pass();
    await untilSettled(this.env, this);
  }

  readonly pods = async (): Promise<readonly PodFacts[]> =>
    (await this.env.others.list(podKind, at)).items.map(podFacts);
  readonly podUIDs = async () => (await this.pods()).map(({ uid }) => uid);
  readonly plan = async () => (await this.env.cluster()).status?.plan;
  readonly secret = () => orAbsent(this.env.others.get(secretKind, loginSecret));
  readonly password = async (): Promise<string> => atob((await this.secret())?.data?.['password'] ?? '');

  /** Clients without a certificate can use each Pod that a Service sends them to. */
  readonly expectServesPasswords = async (): Promise<void> =>
    expect((await this.pods()).filter((pod) => pod.inQuorum && !pod.deleting && !pod.withoutCertificates)).toEqual([]);

  /** No Pod runs that asks for neither a certificate nor a user, whether or not a Service has it. */
  readonly expectClosed = async (): Promise<void> => {
    const open = (await this.pods()).filter(
      ({ withoutCertificates, container, ip = '' }) =>
        withoutCertificates && container.state === 'running' && !isAuthOn(this.env.etcd.logOf(ip)),
    );
    expect(open).toEqual([]);
  };

  /** Authentication is on, no member asks for a certificate, and etcd accepts the password in the Secret. */
  async expectLoggedIn(size = 3): Promise<void> {
    const log = this.env.etcd.logOf((await anyMember(this.env)).host);
    expect(isAuthOn(log)).toBe(true);
    expect(acceptsRootPassword(log, { user: operatorUser, password: await this.password() })).toBe(true);
    expect((await this.pods()).map((pod) => pod.withoutCertificates)).toEqual(Array(size).fill(true));
    await expectCompleteCluster(this.env, size);
  }
}
