// The controller of EtcdUsers beside that of certificates. The test writes what the controller of the cluster would:
// its status and its notes.
import { X509Certificate } from 'node:crypto';
import { createNamespaceBudgets } from '../../../src/controllers/runtime/budgets.ts';
import type { WatchedSizes } from '../../../src/kube/watched-sizes.ts';
import { reconcileUser } from '../../../src/controllers/user/controller.ts';
import { createUserSources } from '../../../src/controllers/user/offer.ts';
import { resolveUserAccess } from '../../../src/crd/helpers/access.ts';
import type { EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import type { EtcdUser, EtcdUserSpec } from '../../../src/crd/schema/etcduser.ts';
import {
  grantsKey,
  grantsConfigMapName,
  passwordSeedKey,
  passwordSeedSecretName,
  type GrantedState,
  type Grant,
} from '../../../src/crd/helpers/grants.ts';
import { etcdClusters, etcdUsers } from '../../../src/crd/kinds.ts';
import { labels } from '../../../src/crd/labels.ts';
import { orAbsent } from '../../../src/kube/absent.ts';
import type { Kube } from '../../../src/kube/kube.ts';
import { configMapKind, secretKind, type Secret } from '../../../src/kube/objects.ts';
import { secretFieldText } from '../../../src/pki/secret-data.ts';
import { loopSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { delegatingAuth } from './accounts.ts';
import { CertificateControllerHarness, tlsSpec } from './certificates.ts';
import { at, TestEnv, type WriteInterceptor } from './loop.ts';
import { ControllerHarness } from './controller-harness.ts';

/** Namespace and name of the test's EtcdUser, which is outside of the cluster's namespace. */
export const tenant = { namespace: 'team-a', name: 'app' };
/** Namespace and name of the Secret that the operator writes for the test's EtcdUser. */
export const tenantSecret = { namespace: 'team-a', name: 'app-etcd' };

/** The test cluster's password seed in base64, from which the passwords of EtcdUsers are derived. */
export const seed = Buffer.from('a seed for tests').toString('base64');
/** The etcd cluster ID in the test cluster's status and in its grants ConfigMap. */
const clusterID = 'c1';

/** Builds an EtcdCluster status fragment with only the condition Available. */
export const availableStatus = (status: 'True' | 'False', reason = 'QuorumServes') => ({
  conditions: [{ type: 'Available', status, reason, message: '', lastTransitionTime: '2026-01-01T00:00:00Z' }],
});

/** The status of an EtcdCluster that is available, with authentication and client TLS. */
export const servingStatus = {
  clusterID,
  auth: { enabled: true },
  tls: { peerMode: 'Require', clientMode: 'Require' },
  ...availableStatus('True'),
};

/** Creates or overwrites the cluster's grants ConfigMap, which records what each EtcdUser has in etcd. */
export async function putGrants(kube: Kube, grants: readonly Grant[], id = clusterID): Promise<void> {
  const name = { ...at, name: grantsConfigMapName(at.name) };
  const data = { [grantsKey]: JSON.stringify({ clusterID: id, grants }) };
  if ((await orAbsent(kube.get(configMapKind, name))) !== undefined) await kube.patch(configMapKind, name, { data });
  else {
    const metadata = { ...name, labels: { [labels.managedBy]: 'etcd-operator' } };
    await kube.create(configMapKind, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
  }
}

/** Builds the entry of the grants ConfigMap for an EtcdUser at its current generation. */
export function grantFor(user: EtcdUser, given: Partial<GrantedState> = {}): Grant {
  const { uid = '', namespace = '', name = '', generation = 0 } = user.metadata ?? {};
  const { user: inEtcd, login } = resolveUserAccess(user, undefined);
  return {
    uid,
    namespace,
    name,
    user: inEtcd,
    login,
    given: { generation, replacements: 0, current: { username: inEtcd }, ...given },
  };
}

/** Decodes all fields of a Secret from base64 to text. */
export const valuesOf = ({ data }: Secret): Record<string, string> =>
  Object.fromEntries(Object.keys({ ...data }).map((key) => [key, secretFieldText(data, key)]));

/**
 * Runs the EtcdUser and certificate controllers on demand. The test writes the cluster's status and grants in place of
 * the cluster controller.
 */
export class UserControllerHarness extends ControllerHarness {
  readonly env: TestEnv;
  readonly certificates: CertificateControllerHarness;
  readonly sizes: WatchedSizes;
  /** Where the EtcdUser of the test is. */
  at = tenant;

  constructor(env = new TestEnv(), around?: WriteInterceptor, namespaces: readonly string[] = []) {
    const budgets = createNamespaceBudgets();
    const sources = () =>
      createUserSources({
        kube: env.kube,
        now: () => env.now,
        skewMs: () => this.certificates.operatorSkewMs,
        namespaces,
        budgets,
        onGone: () => undefined,
      });
    super(env, (ports, key) => reconcileUser({ ...ports, sources: sources() }, key), around);
    this.env = env;
    this.sizes = budgets.sizes;
    this.certificates = new CertificateControllerHarness(env);
  }

  async cluster(changes: SpecChanges = {}): Promise<void> {
    const spec = loopSpec({ tls: tlsSpec('Require', 'Require'), auth: delegatingAuth, ...changes });
    await this.env.others.create(etcdClusters, { metadata: { ...at }, spec });
    await this.env.others.create(secretKind, {
      metadata: { ...at, name: passwordSeedSecretName(at.name) },
      data: { [passwordSeedKey]: seed },
    });
    await this.clusterStatus(servingStatus);
    await this.issueCertificates();
  }

  async clusterStatus(status: { readonly [K in keyof EtcdClusterStatus]?: unknown }): Promise<void> {
    const patch = { metadata: {}, status };
    await this.env.others.patch(etcdClusters, at, patch, 'status');
  }

  async issueCertificates(): Promise<void> {
    do await this.certificates.pass();
    while (this.certificates.nextMs === 0);
  }

  async create(spec: Partial<EtcdUserSpec> = {}, where = tenant): Promise<void> {
    this.at = where;
    await this.env.others.create(etcdUsers, { metadata: { ...where }, spec: { cluster: { ...at }, ...spec } });
  }

  async edit(spec: object, metadata: object = {}): Promise<void> {
    await this.env.others.patch(etcdUsers, this.at, { metadata, spec });
  }

  /** Writes the grant, as the rule does once etcd has the user. */
  async grant(given: Partial<GrantedState> = {}): Promise<void> {
    const user = await this.user();
    const first =
      resolveUserAccess(user, undefined).login === 'Password' ? { current: await this.passwordTurn(0) } : {};
    await putGrants(this.env.others, [grantFor(user, { ...first, ...given })]);
  }

  async passwordTurn(turn: number) {
    const { metadata } = await this.env.others.get(secretKind, { ...at, name: passwordSeedSecretName(at.name) });
    return { username: turn % 2 === 0 ? 'first' : 'second', turn, seed: metadata?.uid ?? '' };
  }

  /** A cluster, and an EtcdUser with its Secret. */
  async ready(spec: Partial<EtcdUserSpec> = {}): Promise<void> {
    await this.cluster();
    await this.create(spec);
    await this.grant();
    await this.settle();
  }

  /** Reconciles until one reconcile writes nothing. Resolves to the reason of Ready, and the condition that is True, or Deferred. */
  async settle(): Promise<string> {
    for (let [n, before] = [0, -1]; before !== this.writes.length && n < 8; n += 1) {
      before = this.writes.length;
      await this.reconcileKey(`${this.at.namespace}/${this.at.name}`);
    }
    const { conditions = [] } = (await this.user()).status ?? {};
    const { type = 'Deferred', reason = conditions[0]?.reason } =
      conditions.find(({ status }) => status === 'True') ?? {};
    return `${type} ${String(reason)}`;
  }

  user(): Promise<EtcdUser> {
    return this.env.others.get(etcdUsers, this.at);
  }

  async status(): Promise<Partial<NonNullable<EtcdUser['status']>>> {
    return { ...(await this.user()).status };
  }

  /** Undefined if the Secret does not exist. */
  async secretValues(name = tenantSecret.name): Promise<Record<string, string> | undefined> {
    const found = await orAbsent(this.env.others.get(secretKind, { ...this.at, name }));
    return found && valuesOf(found);
  }

  async certificate(): Promise<X509Certificate> {
    return new X509Certificate((await this.secretValues())?.['tls.crt'] ?? '');
  }
}
