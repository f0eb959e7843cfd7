// Starts the controller of certificates. It issues and renews them also while a cluster is paused, hibernated, or has an invalid spec.
import { connect } from 'node:tls';
import { etcdClusters, etcdOperations } from '../../crd/kinds.ts';
import { connectAnew } from '../../etcd/new-connection.ts';
import type { KubeObject } from '../../kube/objects.ts';
import { keyOf, scopesOf, startLoop, type Controller, type ControllerOptions, type Loop } from '../runtime/loop.ts';
import { isNews, OpenOperations } from '../shared/open-operations.ts';
import { isOfKind, portsOf } from '../runtime/passes.ts';
import { glances } from './glances.ts';
import { reconcileCertificates, type CertificatePorts } from './reconcile.ts';

export interface CertificateOptions extends ControllerOptions {
  /** The DNS domain of the Kubernetes cluster. */
  readonly domain: string;
}

const hasTLS = (object: KubeObject): boolean =>
  isOfKind(etcdClusters, object) && (object.spec.tls !== undefined || object.status?.tls !== undefined);

export function startCertificates(options: CertificateOptions): Controller {
  const operations = new OpenOperations(() => loop.isWatching());
  const loop: Loop = startLoop(options, {
    subject: 'certificates',
    // The status of a cluster changes with its members. So the operator sees here when they trust another CA.
    watches: scopesOf(options.namespaces).flatMap((scope) => [
      { kind: etcdClusters, scope },
      { kind: etcdOperations, scope },
    ]),
    onChange(_, object, change) {
      if (isOfKind(etcdOperations, object)) {
        operations.note(object);
        if (isNews(object, change)) changed(`${object.metadata?.namespace ?? ''}/${object.spec.clusterName}`);
      } else if (change === 'DELETED') operations.forget(keyOf(object));
      if (hasTLS(object)) changed(keyOf(object));
    },
    onGap: () => operations.clear(),
    onLeft(key) {
      operations.forget(key);
      between.forget(key);
      ports.sources.last.delete(key);
    },
    pass: (key) => between.glanceOrPass(key),
  });
  const { kube, domain, namespaces, budgets } = options;
  const ports: CertificatePorts = portsOf(options, loop, 'cluster', {
    kube,
    domain,
    namespaces,
    sizes: budgets.sizes,
    operations,
    issuerAt,
    connectAnew,
    now: () => Date.now(),
    last: budgets.caches.cache(),
  });
  const between = glances({ ...ports.sources, later: loop.later, pass: (key) => reconcileCertificates(ports, key) });
  const changed = (key: string): void => {
    between.forget(key);
    loop.enqueue(key);
  };
  return loop;
}

const handshakeMs = 2_000;

/**
 * The name of the CA that issued the certificate that a member shows. A member reads its certificate again for each connection, so only a
 * connection tells. Undefined if the member does not answer, or speaks no TLS at this port.
 */
export function issuerAt(host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    // A member shows its certificate before it asks for ours. Nothing is sent, so nothing needs to be checked.
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: handshakeMs });
    const end = (): void => {
      resolve(socket.getPeerX509Certificate()?.issuer);
      socket.destroy();
    };
    socket.once('secureConnect', end);
    socket.once('timeout', end);
    socket.on('error', end);
  });
}
