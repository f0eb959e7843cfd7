// One real member on loopback, without the operator: its users are made with etcdctl.
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Minor } from '../../../src/etcd/versions.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { until } from '../e2e/wait.ts';
import { freePorts } from '../environments/local-etcd.ts';
import { collectOutput, startProcess, type Etcdctl } from './program-output.ts';

/** How clients connect to a test etcd: plain HTTP, TLS, or TLS with client certificates. */
export type Transport = 'http' | 'https' | 'https with certificates';

/**
 * A handle to one real etcd member on loopback, without the operator: adds users, makes etcdctl clients, and restarts
 * it.
 */
export interface PlainEtcd extends AsyncDisposable {
  readonly url: string;
  readonly folder: string;
  readonly etcdctlPath: string;
  /** As the keys of a Secret. Without `endsAt`, the certificate outlasts the test. */
  filesOf(commonName: string, endsAt?: number): Promise<Readonly<Record<'ca.crt' | 'tls.crt' | 'tls.key', string>>>;
  /** Shows a certificate with this name. */
  as(commonName: string, login?: { readonly user: string; readonly password: string }): Promise<Etcdctl>;
  /** Each with its password, and with its prefix. Then turns authentication on. */
  addUsers(
    users: readonly { readonly user: string; readonly password: string; readonly prefix: string }[],
  ): Promise<void>;
  /** Stops it as a kubelet does, and starts it on the same data. */
  restart(): Promise<void>;
  /** From its next start on, it knows only a new CA. `filesOf` uses that CA at once. */
  replaceCA(): Promise<void>;
}

/** The password of root in the test etcd that runs without the operator. */
export const rootPassword = 'of-root';

/** Starts one real etcd member of this minor on loopback, without the operator, and waits until it accepts writes. */
export async function startPlainEtcd(minor: Minor, transport: Transport): Promise<PlainEtcd> {
  const build = `etcd-${minor}` as const;
  const program = await ensureBinaries([build], () => undefined);
  const folder = await mkdtemp(join(tmpdir(), 'plain-etcd-'));
  const { filesOf, pathsOf, replaceCA } = await certificatesIn(folder);
  const [port = 0, peerPort = 0] = await freePorts(2);
  const url = `${transport === 'http' ? 'http' : 'https'}://localhost:${String(port)}`;
  const start = async () =>
    launch(program(build, 'etcd'), flagsOf({ folder, url, peerPort, transport, files: await pathsOf('member') }));
  let stop = await start();
  const etcdctlPath = program(build, 'etcdctl');
  const as: PlainEtcd['as'] = async (commonName, login) => {
    const { ca, certificate, key } = await pathsOf(commonName);
    const env = {
      ETCDCTL_ENDPOINTS: url,
      ...(transport === 'http' ? {} : { ETCDCTL_CACERT: ca, ETCDCTL_CERT: certificate, ETCDCTL_KEY: key }),
      ...(login === undefined ? {} : { ETCDCTL_USER: login.user, ETCDCTL_PASSWORD: login.password }),
    };
    return (args, asked) => collectOutput(startProcess(etcdctlPath, args, env, folder), asked);
  };
  const root = await as('root');
  await untilWritable(root);
  return {
    url,
    folder,
    etcdctlPath,
    filesOf,
    as,
    replaceCA,
    addUsers: (users) => addUsers(root, users),
    async restart() {
      await stop('SIGTERM');
      stop = await start();
      await untilWritable(await as('root', { user: 'root', password: rootPassword }));
    },
    async [Symbol.asyncDispose]() {
      await stop('SIGKILL');
      await rm(folder, { recursive: true });
    },
  };
}

/** Starts an etcd process that dies with its parent. Returns a function that stops it with a signal. */
function launch(program: string, flags: readonly string[]): (signal: NodeJS.Signals) => Promise<void> {
  const { child } = startProcess('setpriv', ['--pdeathsig', 'KILL', program, ...flags], process.env);
  child.stderr?.resume();
  const ended = once(child, 'close');
  return async (signal) => {
    child.kill(signal);
    await ended;
  };
}

/** Waits until etcd acknowledges a put. */
const untilWritable = (root: Etcdctl): Promise<boolean> =>
  until('etcd to answer', async () => {
    const seen = await root(['put', '/started', 'yes']);
    return seen.endsWith('OK') ? { is: true } : { seen };
  });

/** The file paths of a CA certificate, a certificate and its private key. */
type CertificatePaths = Readonly<Record<'ca' | 'certificate' | 'key', string>>;

/**
 * Creates a test CA. Returns functions that issue a certificate for a common name, as PEM texts or as files in
 * `folder`, and one that replaces the CA.
 */
async function certificatesIn(folder: string) {
  const lifetime = { startsAt: Date.now() - 3_600_000, endsAt: Date.now() + 3_600_000 };
  let authority = await issueAuthority('clients CA', lifetime);
  const replaceCA = async () => {
    authority = await issueAuthority('next clients CA', lifetime);
  };
  const filesOf = async (commonName: string, endsAt = lifetime.endsAt) => {
    const names = commonName === 'member' ? ['localhost', '127.0.0.1'] : [];
    const { certificate, key } = await issueLeaf(authority, { commonName, names, ...lifetime, endsAt });
    return { 'ca.crt': authority.certificate, 'tls.crt': certificate, 'tls.key': key };
  };
  const pathsOf = async (commonName: string): Promise<CertificatePaths> => {
    const own = await mkdtemp(join(folder, 'files-'));
    for (const [name, text] of Object.entries(await filesOf(commonName))) await writeFile(join(own, name), text);
    return { ca: join(own, 'ca.crt'), certificate: join(own, 'tls.crt'), key: join(own, 'tls.key') };
  };
  return { filesOf, pathsOf, replaceCA };
}

/** The folder, client URL, peer port and TLS files that a single test member of etcd starts with. */
interface EtcdSettings {
  readonly folder: string;
  readonly url: string;
  readonly peerPort: number;
  readonly transport: Transport;
  readonly files: CertificatePaths;
}

/** The command line flags of a single test member of etcd on loopback. */
const flagsOf = ({ folder, url, peerPort, transport, files }: EtcdSettings): readonly string[] => [
  `--data-dir=${join(folder, 'data')}`,
  `--listen-client-urls=${url.replace('localhost', '127.0.0.1')}`,
  `--advertise-client-urls=${url}`,
  `--listen-peer-urls=http://127.0.0.1:${String(peerPort)}`,
  '--bcrypt-cost=4',
  '--quota-backend-bytes=4000000',
  ...(transport === 'http' ? [] : [`--cert-file=${files.certificate}`, `--key-file=${files.key}`]),
  ...(transport === 'https with certificates' ? [`--trusted-ca-file=${files.ca}`, '--client-cert-auth'] : []),
];

/** Adds root, and etcd users that each read and write one prefix, with etcdctl. Then enables authentication. */
async function addUsers(root: Etcdctl, users: Parameters<PlainEtcd['addUsers']>[0]): Promise<void> {
  const commands = users.flatMap(({ user, password, prefix }, n) => [
    ['user', 'add', `--new-user-password=${password}`, '--', user],
    ['role', 'add', `role-${String(n)}`],
    ['role', 'grant-permission', `role-${String(n)}`, 'readwrite', prefix, '--prefix'],
    ['user', 'grant-role', '--', user, `role-${String(n)}`],
  ]);
  for (const args of [...commands, ['user', 'add', `root:${rootPassword}`], ['auth', 'enable']]) {
    const output = await root(args);
    if (/^Error/m.test(output)) throw new Error(`etcdctl ${args.join(' ')}: ${output}`);
  }
}
