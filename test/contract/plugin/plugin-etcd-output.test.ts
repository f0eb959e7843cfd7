/**
 * What the plugin reads from a real etcd: the log lines of refused clients, and the metrics of slow requests. And the
 * option with which `ctl` reaches a member whose certificate lacks `localhost`.
 *
 * @level full
 * @builds etcd-*
 */
import { execFile } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { probeCertificateIssuer } from '../../../src/controllers/certificates/controller.ts';
import type { EtcdOptions } from '../../../src/etcd/arguments.ts';
import { authProbeUser } from '../../../src/etcd/auth.ts';
import { minorNames, type Minor } from '../../../src/etcd/versions.ts';
import { issueAuthority, issueLeaf, issueRevocationList, type LeafRequest } from '../../../src/pki/issue.ts';
import { parseRefusal } from '../../../src/plugin/clients/refusal-log.ts';
import { measure } from '../../../src/plugin/status/latency.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import type { MemberSite } from '../../support/environments/etcd.ts';
import { hourMs, lifetime, SecuredMembers } from '../../support/environments/secured-members.ts';

const authority = await issueAuthority('ours', lifetime);
const stranger = await issueAuthority('stranger', lifetime);

function outputContract(minor: Minor, options: Partial<EtcdOptions>): void {
  describe(`${minor} with ${JSON.stringify(options)}`, () => {
    let members: SecuredMembers;
    let place: MemberSite;
    let folder = '';
    let program = '';

    beforeAll(async () => {
      program = (await ensureBinaries([`etcd-${minor}`], () => undefined))(`etcd-${minor}`, 'etcdctl');
      folder = await mkdtemp(join(tmpdir(), 'etcd-output-'));
      await writeFile(join(folder, 'ours'), authority.certificate);
      await writeFile(join(folder, 'stranger'), stranger.certificate);
      members = await SecuredMembers.create(minor, [authority]);
      place = members.withTLS(members.places[0] ?? members.env.place('a'), { peer: 'On', client: 'Require' });
      members.env.start(place, { state: 'new', members: [place], token: 't' }, options);
      await members.waitForLog('serving client traffic', place);
    });

    afterAll(async () => {
      await members.close();
      await rm(folder, { recursive: true });
    });

    /** The options of etcdctl for a new certificate. */
    async function showing(commonName: string | undefined, changes: Partial<LeafRequest> = {}, issuer = authority) {
      const { certificate, key } = await issueLeaf(issuer, { commonName, names: [], ...lifetime, ...changes });
      const path = join(folder, new X509Certificate(certificate).serialNumber);
      await writeFile(path, certificate + key);
      return [`--cert=${path}`, `--key=${path}`];
    }

    /** A later option replaces an earlier one. */
    const etcdctl = (args: readonly string[], signal?: AbortSignal, endpoint = `https://${place.host}:2379`) =>
      promisify(execFile)(
        program,
        [`--cacert=${folder}/ours`, '--dial-timeout=30s', '--command-timeout=30s', ...args],
        { env: { ETCDCTL_ENDPOINTS: endpoint }, ...(signal && { signal }) },
      );

    const refusals = () =>
      members.env
        .logTail(place)
        .split('\n')
        .flatMap((line) => parseRefusal(line) ?? []);

    /** Runs etcdctl, which would retry for long, until the log has this refusal. */
    async function expectLogged(refusal: object, args: readonly string[], endpoint?: string): Promise<void> {
      const stop = new AbortController();
      const failed = etcdctl(args, stop.signal, endpoint).then(
        () => false,
        () => true,
      );
      await untilLogged(refusal);
      stop.abort();
      expect(await failed).toBe(true);
    }

    async function untilLogged(refusal: object): Promise<void> {
      const wanted = expect.objectContaining({ ...refusal });
      for (let n = 0; n < 200 && !refusals().some((each) => wanted.asymmetricMatch(each)); n++)
        await members.env.tick();
      expect(refusals()).toContainEqual(wanted);
    }

    const get = ['get', '/a'];
    const address = '127.0.0.1';

    test('the probes of the operator are no refusals', async () => {
      await probeCertificateIssuer(place.host, 2379);
      await probeCertificateIssuer(place.host, 2380);
      await etcdctl([...(await showing('root')), ...get]);
      expect(refusals()).toEqual([]);
    });

    test('the metrics have the requests, and where etcd times them their percentiles', async () => {
      const scrape = async (at: number) => ({
        at,
        page: await (await fetch(`http://${place.host}:2381/metrics`)).text(),
      });
      const root = await showing('root');
      const before = await scrape(0);
      await etcdctl([...root, 'put', '/a', 'b'.repeat(1000)]);
      await etcdctl([...root, ...get]);
      const after = await scrape(1000);
      const percentile = minor === '3.7' || options.metrics === 'Extensive' ? expect.any(Number) : undefined;
      const measured = measure(before, after);
      expect(measured).toMatchObject({ requestsPerSecond: 2, hasLeader: true, meanFsyncMs: expect.any(Number) });
      expect([measured?.readP99Ms, measured?.writeP99Ms]).toEqual([percentile, percentile]);
      expect(measured?.sentBytesPerSecond).toBeGreaterThan(1000);
      expect(after.page).toMatch(/^etcd_server_slow_apply_total \d[^]*^process_cpu_seconds_total \d/m);
    });

    test('each failed handshake has its cause and the address', async () => {
      await expectLogged({ cause: 'PlainHTTP', address }, get, `http://${place.host}:2379`);
      await expectLogged({ cause: 'NoCertificate', address }, get);
      const expired = await showing('a', { endsAt: Date.now() - 1000 });
      await expectLogged({ cause: 'CertificateExpired', address }, [...expired, ...get]);
      const early = await showing('a', { startsAt: Date.now() + hourMs / 2 });
      await expectLogged({ cause: 'CertificateNotYetValid', address }, [...early, ...get]);
      await expectLogged({ cause: 'AnotherCA', address }, [...(await showing('a', {}, stranger)), ...get]);
      const revoked = await showing('a');
      const serial = revoked[0]?.split('/').at(-1) ?? '';
      await members.setRevocationList(place, await issueRevocationList(authority, Date.now(), [serial]));
      await expectLogged({ cause: 'CertificateRevoked', address }, [...revoked, ...get]);
      await expectLogged({ cause: 'DistrustsMembers', address }, [`--cacert=${folder}/stranger`, ...get]);
      // The member refuses this handshake, as the log then shows.
      connect({ host: place.host, port: 2379, servername: 'db', maxVersion: 'TLSv1.2', ciphers: 'AES128-SHA' }).on(
        'error',
        () => undefined,
      );
      await untilLogged({ cause: 'NoCommonProtocol', address, serverName: 'db' });
      expect(refusals().filter(({ cause }) => cause === 'HandshakeFailed')).toEqual([]);
    });

    test('etcdctl reaches a member whose certificate lacks the address, if it does not verify it', async () => {
      const root = await showing('root');
      await members.setCertificate(place, await issueLeaf(authority, { commonName: 'a', names: ['a'], ...lifetime }));
      await expect(etcdctl([...root, '--dial-timeout=1s', '--command-timeout=1s', ...get])).rejects.toThrow(/deadline/);
      expect((await etcdctl([...root, '--insecure-skip-tls-verify', ...get])).stdout).toContain('/a');
      await members.setCertificate(place, await members.leaf(authority));
    });

    test('each refused login or write has its cause and the user', async () => {
      const root = await showing('root');
      const setup = ['user add root --no-password', 'user grant-role root root', 'user add poor:secret', 'auth enable'];
      for (const line of setup) await etcdctl([...root, ...line.split(' ')]);
      const nameless = await showing(undefined);
      await expect(etcdctl([...nameless, `--user=${authProbeUser}:a`, ...get])).rejects.toThrow(
        /authentication failed/,
      );
      await expectLogged({ cause: 'UnknownUser', user: 'ghost' }, [...(await showing('ghost')), ...get]);
      await expectLogged({ cause: 'UnknownUser', user: '' }, [...nameless, ...get]);
      await expectLogged({ cause: 'LoginFailed', user: 'poor' }, [...nameless, '--user=poor:wrong', ...get]);
      await expectLogged({ cause: 'PermissionDenied', user: 'poor' }, [...(await showing('poor')), 'put', '/a', 'b']);
      expect(refusals()).not.toContainEqual(expect.objectContaining({ user: authProbeUser }));
    });
  });
}

for (const minor of minorNames) outputContract(minor, {});
outputContract('3.4', { metrics: 'Extensive' });
outputContract('3.6', { metrics: 'Extensive', extraArgs: { 'log-format': 'console' } });
outputContract('3.7', { extraArgs: { 'log-format': 'console' } });
