// Starts the controller of certificates. It issues and renews them also while a cluster is paused, hibernated, or has an invalid spec.
import { connect } from 'node:tls';
import { etcdClusters, etcdOperations } from '../../crd/kinds.ts';
import { connectAnew } from '../../etcd/new-connection.ts';
import type { KubeObject } from '../../kube/objects.ts';
import { keyOf, scopesOf, startLoop, type Controller, type ControllerOptions, type Loop } from '../loop.ts';
import { portsOf } from '../passes.ts';
import { glances } from './glances.ts';
import { reconcileCertificates, type CertificatePorts } from './reconcile.ts';

export interface CertificateOptions extends ControllerOptions {
  /** The DNS domain of the Kubernetes cluster. */
  readonly domain: string;
}

/** An EtcdCluster or an EtcdOperation. */
type Changed = KubeObject & {
  readonly spec?: { readonly tls?: object; readonly clusterName?: string };
  readonly status?: { readonly tls?: object };
};

export function startCertificates(options: CertificateOptions): Controller {
  const loop: Loop = startLoop(options, {
    subject: 'certificates',
    // The status of a cluster changes with its members. So the operator sees here when they trust another CA.
    watches: scopesOf(options.namespaces).flatMap((scope) => [
      { kind: etcdClusters, scope },
      { kind: etcdOperations, scope },
    ]),
    onChange(_, object: Changed) {
      const { spec, status, metadata } = object;
      if (spec?.clusterName !== undefined) changed(`${metadata?.namespace ?? ''}/${spec.clusterName}`);
      else if (spec?.tls !== undefined || status?.tls !== undefined) changed(keyOf(object));
    },
    onLeft(key) {
      between.forget(key);
      ports.sources.last.delete(key);
    },
    pass: (key) => between.glanceOrPass(key),
  });
  const { kube, domain, namespaces } = options;
  const ports: CertificatePorts = portsOf(options, loop, 'cluster', {
    kube,
    domain,
    namespaces,
    issuerAt,
    connectAnew,
    now: () => Date.now(),
    last: new Map(),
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
