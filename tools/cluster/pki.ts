// The certificates and kubeconfigs of one run, made by openssl inside the run's folder and gone with it.
import { writeFile } from 'node:fs/promises';
import { readFileSync } from 'node:fs';
import { generateKeyPairSync } from 'node:crypto';
import { stringify } from 'yaml';

import { apiserverURL, type Addresses } from './addresses.ts';
import { exec } from './exec.ts';
import {
  domain,
  hostKubeconfig,
  insideKubeconfig,
  kubeconfigOf,
  nodes,
  pkiFolder,
  type ClusterNode,
} from './layout.ts';

/**
 * Who gets a certificate: the file's name, the subject that Kubernetes reads user and groups from, and the names it
 * serves under.
 */
export interface Identity {
  readonly file: string;
  readonly subject: string;
  readonly names?: string;
}

/** The certificates to issue: one for each Kubernetes component and node, and one for the administrator. */
export function identities(addresses: Addresses): Identity[] {
  return [
    { file: 'apiserver', subject: '/CN=kube-apiserver', names: apiserverNames(addresses) },
    { file: 'apiserver-kubelet', subject: '/O=system:masters/CN=apiserver-kubelet' },
    { file: 'admin', subject: '/O=system:masters/CN=admin' },
    { file: 'controller-manager', subject: '/CN=system:kube-controller-manager' },
    { file: 'scheduler', subject: '/CN=system:kube-scheduler' },
    { file: 'kube-proxy', subject: '/CN=system:kube-proxy' },
    ...nodes.map((node) => ({
      file: node.name,
      subject: `/O=system:nodes/CN=${nodeUser(node)}`,
      names: `DNS:${node.name},IP:${addresses.ofNode(node)}`,
    })),
  ];
}

/** Makes every certificate, the key that signs service account tokens, and a kubeconfig for each client. */
export async function makePki(addresses: Addresses, relayPort: number): Promise<void> {
  const ca = ['-subj', '/CN=kubernetes', '-keyout', `${pkiFolder}/ca.key`, '-out', `${pkiFolder}/ca.crt`];
  await exec('openssl', [...newCertificateArgs, ...ca]);
  await Promise.all([...identities(addresses).map(issueCertificate), makeServiceAccountKey()]);
  const kubeconfigs: [string, string, string][] = identities(addresses)
    .filter(({ file }) => !file.startsWith('apiserver'))
    .map(({ file }) => [kubeconfigOf(file), file, apiserverURL(addresses)]);
  kubeconfigs.push([insideKubeconfig, 'admin', apiserverURL(addresses)]);
  kubeconfigs.push([hostKubeconfig, 'admin', `https://127.0.0.1:${relayPort}`]);
  await Promise.all(kubeconfigs.map(([path, user, server]) => writeKubeconfig(path, user, server)));
}

/** The openssl arguments that create a P-256 key and a certificate for ten years. */
const newCertificateArgs = [
  'req',
  '-x509',
  '-newkey',
  'ec',
  '-pkeyopt',
  'ec_paramgen_curve:P-256',
  '-nodes',
  '-days',
  '3650',
];

/** The subject alternative names of the API server's certificate, in openssl's syntax. */
function apiserverNames({ bridge, apiserverService }: Addresses): string {
  const service = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc', `kubernetes.default.svc.${domain}`];
  const addresses = ['127.0.0.1', bridge, apiserverService];
  return [...[...service, 'localhost'].map((name) => `DNS:${name}`), ...addresses.map((ip) => `IP:${ip}`)].join(',');
}

/** The Kubernetes user name of a node's kubelet. */
function nodeUser(node: ClusterNode): string {
  return `system:node:${node.name}`;
}

/** Writes a key and a certificate for one identity, signed by the local cluster's CA. */
async function issueCertificate({ file, subject, names }: Identity): Promise<void> {
  const issuer = ['-CA', `${pkiFolder}/ca.crt`, '-CAkey', `${pkiFolder}/ca.key`, '-subj', subject];
  const use = ['-addext', 'basicConstraints=critical,CA:FALSE', '-addext', 'extendedKeyUsage=serverAuth,clientAuth'];
  const serves = names === undefined ? [] : ['-addext', `subjectAltName=${names}`];
  const files = ['-keyout', `${pkiFolder}/${file}.key`, '-out', `${pkiFolder}/${file}.crt`];
  await exec('openssl', [...newCertificateArgs, ...issuer, ...use, ...serves, ...files]);
}

/** Writes a new key for signing the local cluster's ServiceAccount tokens. */
async function makeServiceAccountKey(): Promise<void> {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  await writeFile(`${pkiFolder}/service-account.key`, privateKey.export({ type: 'sec1', format: 'pem' }), {
    mode: 0o600,
  });
}

/** Writes a kubeconfig with the CA and the user's client certificate embedded. */
async function writeKubeconfig(path: string, user: string, server: string): Promise<void> {
  const data = (file: string): string => readFileSync(`${pkiFolder}/${file}`).toString('base64');
  const cluster = { server, 'certificate-authority-data': data('ca.crt') };
  const credentials = { 'client-certificate-data': data(`${user}.crt`), 'client-key-data': data(`${user}.key`) };
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'local', cluster }],
    users: [{ name: user, user: credentials }],
    contexts: [{ name: 'local', context: { cluster: 'local', user } }],
    'current-context': 'local',
  };
  await writeFile(path, stringify(kubeconfig), { mode: 0o600 });
}
