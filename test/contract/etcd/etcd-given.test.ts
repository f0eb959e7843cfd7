/**
 * Files of other issuers in real etcd. What the operator writes of them serves etcdctl and the operator. What it
 * refuses would fail.
 *
 * @level full
 * @builds etcd-*
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { answerOfFailure } from '../../../src/controllers/cluster/observed/answer.ts';
import { createEtcd } from '../../../src/etcd/client.ts';
import { probeTLS } from '../../../src/etcd/tls-probe.ts';
import { minorNames } from '../../../src/etcd/versions.ts';
import { certificateFacts } from '../../../src/pki/certificate.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';
import { readServerFiles, type ServerFiles } from '../../../src/pki/server-files.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { realEtcd, type TestEnv, type MemberSite } from '../../support/environments/etcd.ts';
import { intermediateCA, rootCA, serverCertificate, serviceName } from '../../support/builders/company-pki.ts';
import { acceptedTLSFiles, refusedTLSFiles } from '../../support/builders/user-tls-files.ts';
import { lifetime } from '../../support/environments/secured-members.ts';

const ours = await issueAuthority('clients', lifetime);
const client = await issueLeaf(ours, { commonName: 'root', names: [], ...lifetime });
const lasting = serverCertificate();
const ended = serverCertificate({ keys: lasting, days: [-2, -1] });
type Files = ServerFiles<Buffer | string>;

describe.each(minorNames)('etcd %s', (minor) => {
  let testEnv: TestEnv;
  let place: MemberSite;
  let folder: string;
  let etcdctl: string;
  /** etcdctl looks for the name that it dials, and no DNS has this name. */
  const tunnel = createServer().on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(2379, place.host), socket, () => socket.destroy());
  });

  const write = async (files: Readonly<Record<string, Buffer | string>>) => {
    for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), content);
  };

  async function askAsOperator({ 'ca.crt': authorities }: Files): Promise<unknown> {
    const identity = { ...client, authorities: ours.certificate + authorities.toString() };
    const etcd = createEtcd({ findIdentity: () => Promise.resolve(identity) });
    const at = { host: place.host, serverName: serviceName, tls: 'x' };
    try {
      await etcd.status(at);
      return (await etcd.metrics(at)).clusterVersion;
    } finally {
      etcd.close();
    }
  }

  function askWithEtcdctl(seconds: number): Promise<unknown> {
    const address = tunnel.address();
    const env = { HTTPS_PROXY: `http://127.0.0.1:${String(typeof address === 'object' ? address?.port : '')}` };
    const files = ['--cacert=ca.crt', '--cert=client.crt', '--key=client.key'];
    const times = ['dial', 'command'].map((what) => `--${what}-timeout=${String(seconds)}s`);
    const args = [`--endpoints=https://${serviceName}:2379`, ...files, ...times, 'get', 'key'];
    return promisify(execFile)(etcdctl, args, { cwd: folder, env });
  }

  beforeAll(async () => {
    testEnv = await realEtcd(minor);
    etcdctl = (await ensureBinaries([`etcd-${minor}`], () => undefined))(`etcd-${minor}`, 'etcdctl');
    folder = await mkdtemp(join(tmpdir(), 'given-'));
    const { pem, key } = serverCertificate();
    const first = { 'tls.crt': pem + intermediateCA.pem, 'tls.key': key, 'ca.crt': rootCA.pem };
    await write({ ...first, 'ours.crt': ours.certificate, 'client.crt': client.certificate, 'client.key': client.key });
    const forClients = { clientFolder: folder, clientAuthorities: join(folder, 'ours.crt'), requireCertificate: true };
    const forPeers = { peerFolder: '', peerAuthorities: '', peerName: '' };
    place = { ...testEnv.place('a'), secured: { peer: 'Off', client: 'Require', ...forClients, ...forPeers } };
    testEnv.start(place, { state: 'new', members: [place], token: 't' });
    await once(tunnel.listen(0, '127.0.0.1'), 'listening');
    while ((await askAsOperator(first).catch(() => undefined)) === undefined) await testEnv.tick();
  });

  afterAll(async () => {
    tunnel.close();
    await testEnv.close();
    await rm(folder, { recursive: true });
  });

  test.each(Object.entries(acceptedTLSFiles))('serves with %s', async (_, given) => {
    const read = readServerFiles(given, { now: Date.now(), names: [serviceName], known: '' });
    if ('why' in read) throw new Error(read.why);
    await write(read.found);
    expect(await askAsOperator(read.found)).toBe(minor);
    await askWithEtcdctl(30);
  });

  test.each([
    ['that etcd cannot read', (pem: string) => `\uFEFF${pem}`],
    ['that has ended', () => ended.pem],
  ])('an open connection does not hide a certificate %s', async (_, spoiled) => {
    const good = { 'tls.crt': lasting.pem + intermediateCA.pem, 'tls.key': lasting.key };
    await write(good);
    const identity = { ...client, authorities: rootCA.pem };
    const etcd = createEtcd({ findIdentity: () => Promise.resolve(identity), deadlines: { probeInterval: 100 } });
    const at = { host: place.host, serverName: serviceName, tls: 'x' };
    const failure = () => etcd.status(at).then(() => undefined, answerOfFailure);
    expect(await failure()).toBeUndefined();
    expect(await probeTLS(at, identity)).toEqual({ kind: 'Answered', shows: certificateFacts(lasting.pem)?.digest });
    await write({ 'tls.crt': spoiled(lasting.pem) + intermediateCA.pem });
    expect(await probeTLS(at, identity)).toEqual({ kind: 'Refused', why: expect.stringMatching(/^[\w ]{9,60}$/) });
    for (let n = 0; n < 100 && (await failure()) === undefined; n += 1) await testEnv.tick();
    expect(await failure()).toMatchObject({ reachable: false, ended: true });
    await write(good);
    while ((await failure()) !== undefined) await testEnv.tick();
    etcd.close();
    expect(await probeTLS({ ...at, port: 2378 }, identity)).toEqual({ kind: 'Silent' });
  });

  test('an open connection does not hide files in the Secret with which no client connects', async () => {
    await write({ 'tls.crt': lasting.pem + intermediateCA.pem, 'tls.key': lasting.key });
    let identity = { ...client, authorities: rootCA.pem };
    const etcd = createEtcd({ findIdentity: () => Promise.resolve(identity), deadlines: { probeInterval: 100 } });
    const failure = () =>
      etcd.status({ host: place.host, serverName: serviceName, tls: 'x' }).then(() => undefined, answerOfFailure);
    expect(await failure()).toBeUndefined();
    identity = { ...client, authorities: ended.pem };
    for (let n = 0; n < 100 && (await failure()) === undefined; n += 1) await testEnv.tick();
    expect(await failure()).toMatchObject({ reachable: false });
    etcd.close();
  });

  test.each(Object.entries(refusedTLSFiles))('would fail with %s', async (_, [given]) => {
    await write(given);
    // etcdctl first: Node crashes when it connects to a server whose CA has a curve of Brainpool.
    await expect(askWithEtcdctl(1).then(() => askAsOperator(given))).rejects.toThrow();
  });
});
