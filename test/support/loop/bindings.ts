// The controller of EtcdUsers beside that of certificates. The test writes what the controller of the cluster would: its status and its notes.
import { X509Certificate } from 'node:crypto';
import { budgetsWithin } from '../../../src/controllers/runtime/budgets.ts';
import type { WatchedSizes } from '../../../src/kube/watched-sizes.ts';
import { reconcileUser } from '../../../src/controllers/user/controller.ts';
import { userSources } from '../../../src/controllers/user/offer.ts';
import { accessOf } from '../../../src/crd/helpers/access.ts';
import type { EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import type { EtcdUser, EtcdUserSpec } from '../../../src/crd/schema/etcduser.ts';
import { grantsKey, grantsName, seedKey, seedName, type Given, type Grant } from '../../../src/crd/helpers/grants.ts';
import { etcdClusters, etcdUsers } from '../../../src/crd/kinds.ts';
import { labels } from '../../../src/crd/labels.ts';
import { orAbsent } from '../../../src/kube/absent.ts';
import type { Kube } from '../../../src/kube/kube.ts';
import { configMaps, secrets, type Secret } from '../../../src/kube/objects.ts';
import { decode } from '../../../src/pki/secret-data.ts';
import { exampleSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { delegating } from './accounts.ts';
import { Certificates, tlsSpec } from './certificates.ts';
import { at, Ground, type Around } from './loop.ts';
import { Passes } from './passes.ts';

export const tenant = { namespace: 'team-a', name: 'app' };
export const itsSecret = { namespace: 'team-a', name: 'app-etcd' };

export const seed = Buffer.from('a seed for tests').toString('base64');
const clusterID = 'c1';

export const available = (status: 'True' | 'False', reason = 'QuorumServes') => ({
  conditions: [{ type: 'Available', status, reason, message: '', lastTransitionTime: '2026-01-01T00:00:00Z' }],
});

/** Of a cluster that serves, with authentication. */
export const serving = {
  clusterID,
  auth: { enabled: true },
  tls: { peerMode: 'Disabled', clientMode: 'Require' },
  ...available('True'),
};

export async function putNotes(kube: Kube, grants: readonly Grant[], id = clusterID): Promise<void> {
  const name = { ...at, name: grantsName(at.name) };
  const data = { [grantsKey]: JSON.stringify({ clusterID: id, grants }) };
  if ((await orAbsent(kube.get(configMaps, name))) !== undefined) await kube.patch(configMaps, name, { data });
  else {
    const metadata = { ...name, labels: { [labels.managedBy]: 'etcd-operator' } };
    await kube.create(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
  }
}

export function grantFor(user: EtcdUser, given: Partial<Given> = {}): Grant {
  const { uid = '', namespace = '', name = '', generation = 0 } = user.metadata ?? {};
  const { user: inEtcd, login } = accessOf(user, undefined);
  return { uid, namespace, name, user: inEtcd, login, given: { generation, replacements: 0, ...given } };
}

export const valuesOf = ({ data }: Secret): Record<string, string> =>
  Object.fromEntries(Object.keys({ ...data }).map((key) => [key, decode(data, key)]));

export class Bindings extends Passes {
  readonly ground: Ground;
  readonly certificates: Certificates;
  readonly sizes: WatchedSizes;
  /** Where the EtcdUser of the test is. */
  at = tenant;

  constructor(ground = new Ground(), around?: Around, namespaces: readonly string[] = []) {
    const budgets = budgetsWithin();
    const sources = () =>
      userSources({ kube: ground.kube, now: () => ground.now, namespaces, budgets, onGone: () => undefined });
    super(ground, (ports, key) => reconcileUser({ ...ports, sources: sources() }, key), around);
    this.ground = ground;
    this.sizes = budgets.sizes;
    this.certificates = new Certificates(ground);
  }

  async cluster(changes: SpecChanges = {}): Promise<void> {
    const spec = exampleSpec({ tls: tlsSpec('Require', 'Disabled'), auth: delegating, ...changes });
    await this.ground.others.create(etcdClusters, { metadata: { ...at }, spec });
    await this.ground.others.create(secrets, {
      metadata: { ...at, name: seedName(at.name) },
      data: { [seedKey]: seed },
    });
    await this.clusterStatus(serving);
    await this.certify();
  }

  async clusterStatus(status: { readonly [K in keyof EtcdClusterStatus]?: unknown }): Promise<void> {
    const patch = { metadata: {}, status };
    await this.ground.others.patch(etcdClusters, at, patch, 'status');
  }

  async certify(): Promise<void> {
    do await this.certificates.pass();
    while (this.certificates.nextMs === 0);
  }

  async create(spec: Partial<EtcdUserSpec> = {}, where = tenant): Promise<void> {
    this.at = where;
    await this.ground.others.create(etcdUsers, { metadata: { ...where }, spec: { cluster: { ...at }, ...spec } });
  }

  async edit(spec: object, metadata: object = {}): Promise<void> {
    await this.ground.others.patch(etcdUsers, this.at, { metadata, spec });
  }

  /** Writes the grant, as the rule does once etcd has the user. */
  async give(given: Partial<Given> = {}): Promise<void> {
    const user = await this.user();
    const first = accessOf(user, undefined).login === 'Password' ? { password: await this.turn(0) } : {};
    await putNotes(this.ground.others, [grantFor(user, { ...first, ...given })]);
  }

  async turn(turn: number) {
    const { metadata } = await this.ground.others.get(secrets, { ...at, name: seedName(at.name) });
    return { username: turn % 2 === 0 ? 'first' : 'second', turn, seed: metadata?.uid ?? '' };
  }

  /** A cluster, and an EtcdUser with its Secret. */
  async ready(spec: Partial<EtcdUserSpec> = {}): Promise<void> {
    await this.cluster();
    await this.create(spec);
    await this.give();
    await this.settle();
  }

  /** Reconciles until one reconcile writes nothing. Resolves to the reason of Ready, and the condition that is True. */
  async settle(): Promise<string> {
    for (let [n, before] = [0, -1]; before !== this.writes.length && n < 8; n += 1) {
      before = this.writes.length;
      await this.passOver(`${this.at.namespace}/${this.at.name}`);
    }
    const { reason, type } = { ...(await this.user()).status?.conditions?.find(({ status }) => status === 'True') };
    return `${String(type)} ${String(reason)}`;
  }

  user(): Promise<EtcdUser> {
    return this.ground.others.get(etcdUsers, this.at);
  }

  async status(): Promise<Partial<NonNullable<EtcdUser['status']>>> {
    return { ...(await this.user()).status };
  }

  /** Undefined if the Secret does not exist. */
  async values(name = itsSecret.name): Promise<Record<string, string> | undefined> {
    const found = await orAbsent(this.ground.others.get(secrets, { ...this.at, name }));
    return found && valuesOf(found);
  }

  async certificate(): Promise<X509Certificate> {
    return new X509Certificate((await this.values())?.['tls.crt'] ?? '');
  }
}
