// The controller of certificates, for tests of the whole loop.
import type { CertificateSources } from '../../../src/controllers/certificates/observe.ts';
import { reconcileCertificates } from '../../../src/controllers/certificates/reconcile.ts';
import { type ClientTLSMode, type PeerTLSMode } from '../../../src/crd/helpers/tls-modes.ts';
import type { EtcdClusterSpec } from '../../../src/crd/schema/etcdcluster.ts';
import type { ClientIdentity } from '../../../src/etcd/credentials.ts';
import type { Endpoint } from '../../../src/etcd/etcd.ts';
import type { TLSProbeResult } from '../../../src/etcd/tls-probe.ts';
import type { Kube } from '../../../src/kube/kube.ts';
import { at, type WriteInterceptor, type TestOperator } from './loop.ts';
import { ControllerHarness } from './controller-harness.ts';

/** Runs the certificate controller on demand, with TLS probe results that the test sets. */
export class CertificateControllerHarness extends ControllerHarness {
  /** The CA whose certificate each member shows. Undefined: no member answers. */
  shown: string | undefined;
  /** What a new connection to this address gets. */
  connects: (host: string, endpoint: Endpoint, identity: ClientIdentity) => Promise<TLSProbeResult> = () =>
    Promise.resolve({ kind: 'Silent' });
  /** How far the operator's own clock is ahead of the API server's. */
  operatorSkewMs = 0;
  readonly sources: CertificateSources;

  constructor(env: { readonly kube: Kube; readonly now: number }, around?: WriteInterceptor, domain = 'cluster.local') {
    const issuerAt = () => Promise.resolve(this.shown);
    const sources = {
      kube: env.kube,
      domain,
      now: () => env.now,
      skewMs: () => this.operatorSkewMs,
      issuerAt,
      connectAnew: (endpoint: Endpoint, identity: ClientIdentity) => this.connects(endpoint.host, endpoint, identity),
      last: new Map(),
    };
    super(env, (ports, key) => reconcileCertificates({ ...ports, sources }, key), around);
    this.sources = sources;
  }

  pass({ namespace, name } = at): Promise<void> {
    return this.reconcileKey(`${namespace}/${name}`);
  }
}

/** Combines the cluster controller with a certificate controller that the test can inspect, in place of its own. */
export function withCertificates(operator: TestOperator, certificates: CertificateControllerHarness) {
  operator.withoutCertificateController();
  return {
    get isStopped(): boolean {
      return operator.isStopped;
    },
    async pass(): Promise<void> {
      await certificates.pass();
      await operator.pass();
    },
  };
}

/** The type of an EtcdCluster's `spec.tls`. */
type TLS = NonNullable<EtcdClusterSpec['tls']>;

/** Builds a `spec.tls` with these client and peer modes, and the defaults of the API server. */
export const tlsSpec = (client: ClientTLSMode, peer: PeerTLSMode, more: Partial<TLS['client']> = {}): TLS => ({
  client: { mode: client, requireCertificate: true, issuer: { type: 'Operator' }, ...more },
  peer: { mode: peer },
  duration: '2160h',
  renewBefore: '720h',
});
