// Starts the controller of certificates. It issues and renews them also while a cluster is paused, hibernated, or has
// an invalid spec.
import { connect } from 'node:tls';
import { etcdClusters, etcdOperations } from '../../crd/kinds.ts';
import { probeTLS } from '../../etcd/tls-probe.ts';
import { objectKeyOf, watchScopesOf, startLoop, type Controller, type ControllerLoop } from '../runtime/loop.ts';
import { clockOf, type ControllerOptions } from '../runtime/options.ts';
import { isRelevantOperationChange, OpenOperations } from '../shared/open-operations.ts';
import { isObjectOfKind, createReconcilePorts } from '../runtime/generic-controller.ts';
import type { CertificateSources } from './observe.ts';
import { createSecretPoller } from './secret-poller.ts';
import { reconcileCertificates, type CertificatePorts } from './reconcile.ts';
import { ClusterChangeFilter } from './watch-filter.ts';

export interface CertificateOptions extends ControllerOptions {
  /** The DNS domain of the operator, for clusters that have none yet. */
  readonly domain: string;
  readonly forgetIdentity?: CertificateSources['forgetIdentity'];
}

export function startCertificateController(options: CertificateOptions): Controller {
  const operations = new OpenOperations(() => loop.isWatching());
  const filter = new ClusterChangeFilter();
  const loop: ControllerLoop = startLoop(options, {
    subject: 'certificates',
    // The status of a cluster changes with its members. So the operator sees here when they trust another CA.
    watches: watchScopesOf(options.namespaces).flatMap((scope) => [
      { kind: etcdClusters, scope },
      { kind: etcdOperations, scope },
    ]),
    onChange(_, object, change) {
      if (isObjectOfKind(etcdOperations, object)) {
        operations.onChange(object);
        if (isRelevantOperationChange(object, change))
          changed(`${object.metadata?.namespace ?? ''}/${object.spec.clusterName}`);
      } else if (change === 'DELETED') operations.forget(objectKeyOf(object));
      if (isObjectOfKind(etcdClusters, object) && filter.recordEvent(object, change)) changed(objectKeyOf(object));
    },
    onGap: () => operations.clear(),
    onLeft(key) {
      operations.forget(key);
      poller.forget(key);
      filter.recordObservation(key, undefined);
      ports.sources.last.delete(key);
    },
    reconcile: (key) => poller.pollOrReconcile(key),
  });
  const { kube, domain, namespaces, budgets, forgetIdentity } = options;
  const ports: CertificatePorts = createReconcilePorts(options, loop, 'cluster', {
    kube,
    domain,
    namespaces,
    sizes: budgets.sizes,
    operations,
    forgetIdentity,
    issuerAt: probeCertificateIssuer,
    connectAnew: probeTLS,
    ...clockOf(options),
    last: budgets.caches.createCache(),
  });
  const poller = createSecretPoller({
    ...ports.sources,
    later: loop.later,
    reconcile: (key) => reconcileCertificates({ ...ports, onObserved: (o) => filter.recordObservation(key, o) }, key),
  });
  const changed = (key: string): void => {
    poller.forget(key);
    loop.enqueue(key);
  };
  return loop;
}

/** The timeout of the TLS handshake that finds out which certificate a member serves. */
const handshakeTimeoutMs = 2_000;

/**
 * The name of the CA that issued the certificate that a member shows. A member reads its certificate again for each
 * connection, so only a connection tells. Undefined if the member does not answer, or speaks no TLS at this port.
 */
export function probeCertificateIssuer(host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    // A member shows its certificate before it asks for ours. Nothing is sent, so nothing needs to be checked.
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: handshakeTimeoutMs });
    const end = (): void => {
      resolve(socket.getPeerX509Certificate()?.issuer);
      socket.destroy();
    };
    socket.once('secureConnect', end);
    socket.once('timeout', end);
    socket.on('error', end);
  });
}
