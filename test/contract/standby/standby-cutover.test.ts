/**
 * A cutover from a source behind a load balancer, from a client port without HTTP, and into a full copy.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.5, etcd-3.6
 */
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { LeaderUnreachableError } from '../../../src/agent/standby/errors.ts';
import { SourceClient } from '../../../src/agent/standby/source-client.ts';
import { feederFolders, type FeederState } from '../../../src/agent/protocol/feed-task.ts';
import { isNearQuota } from '../../../src/etcd/standby-space.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { freeze } from '../../support/environments/freeze.ts';
import { base64 } from '../../support/environments/gateway.ts';
import { startServiceProxy } from '../../support/environments/migration-clients.ts';
import { startGrpcProxy } from '../../support/environments/grpc-proxy.ts';
import { filesOf, Migration } from '../../support/environments/migration.ts';
import { startStandaloneEtcd } from '../../support/environments/restores.ts';
import { peerName } from '../../support/environments/standby-members.ts';

/** Replaces the source with one that has flags which no member of ours can have. */
async function sourceWith(move: Migration, minor: Minor, flags: Readonly<Record<string, string>>) {
  const { host } = move.source;
  await move.env.stop(move.source);
  const all = {
    'data-dir': join(move.env.folder, 'alone'),
    'listen-peer-urls': `http://${host}:2380`,
    'listen-client-urls': `http://${host}:2379`,
    'advertise-client-urls': `http://${host}:2379`,
    ...flags,
  };
  const args = Object.entries(all).map(([name, value]) => `--${name}=${value}`);
  return startStandaloneEtcd(minor, { args, variables: {} }, host);
}

/**
 * The source has no other address than that of a load balancer, which admits no new connection while `/health` fails.
 */
async function behindHealthCheck(minor: Minor) {
  const stack = new AsyncDisposableStack();
  const move = stack.use(await Migration.open({ from: minor, to: '3.6', copyTLS: { client: 'Allow' } }));
  const isHealthy = () =>
    fetch(`http://${move.source.host}:2379/health`).then(
      ({ ok }) => ok,
      () => false,
    );
  const balancer = stack.use(await startServiceProxy(move.env.place('balancer').host, () => move.sources, isHealthy));
  const source = stack.use(await sourceWith(move, minor, { 'advertise-client-urls': balancer.url }));
  await move.until(() => move.put('first'));
  move.sourceSettings = { urls: [balancer.url] };
  await move.enableAuth();
  await move.begin();
  return { move, source, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

/** The state after the feeder has had this long to look. */
async function stateAfter(move: Migration, milliseconds: number): Promise<FeederState> {
  const start = Date.now();
  return move.waitForState(({ time }) => Date.parse(time) > start + milliseconds);
}

describe('a source behind a health check', () => {
  test('the fence ends, also after a call has failed', async () => {
    await using env = await behindHealthCheck('3.6');
    const { move, source } = env;
    await move.fence('first');
    await freeze(source.pid);
    await move.waitForState(({ trouble }) => trouble !== undefined);
    process.kill(source.pid, 'SIGCONT');
    await move.order({ kind: 'TakeBack', ...move.switchOrderFields('first') });
    expect((await stateAfter(move, 3_000)).switch?.phase).toBe('TakenBack');
    await move.put('open');
  });

  test.each(['3.4', '3.6'] as const)('etcd %s is taken over, and is silent only when it has stopped', async (minor) => {
    await using env = await behindHealthCheck(minor);
    const { move, source } = env;
    await move.takeOver('first', await move.fence('first'));
    expect((await stateAfter(move, 3_000)).answering).toHaveLength(1);
    await source[Symbol.asyncDispose]();
    await move.waitForState(({ answering }) => answering?.length === 0);
  });
});

test('a member that advertises only its Service, and has only that in its certificate, is seen after the Service has moved', async () => {
  await using move = await Migration.open({ from: '3.6' });
  const { host, peerURL } = move.source;
  const service = move.env.place('service').host;
  let targets = move.sources;
  using front = await startServiceProxy(service, () => targets);
  const url = `https://${service}:2379`;
  const files = join(move.env.folder, feederFolders.sourceTLS);
  await move.mount(feederFolders.sourceTLS, filesOf(await move.issue('source', [service])));
  await using _ = await sourceWith(move, '3.6', {
    'listen-client-urls': `https://${host}:2379`,
    'advertise-client-urls': url,
    'initial-advertise-peer-urls': peerURL,
    'initial-cluster': `default=${peerURL}`,
    'cert-file': join(files, 'tls.crt'),
    'key-file': join(files, 'tls.key'),
  });
  move.sourceSettings = { urls: [url] };
  await move.begin();
  const { answering: answered = [] } = await move.waitForState(({ answering }) => answering !== undefined);
  const revision = await move.fence('first');
  await move.takeOver('first', revision);
  targets = move.members;
  front.cut();
  await move.startFeeder();
  await move.order({ kind: 'TakeOver', ...move.switchOrderFields('first'), revision, answered });
  expect((await move.waitForState(({ answering }) => answering !== undefined)).answering).toMatchObject([
    { address: host },
  ]);
});

test('after the takeover, the state says why the feeder cannot keep the fence', async () => {
  await using move = await Migration.open({ from: '3.6', copyTLS: { client: 'Allow' } });
  await move.enableAuth();
  await move.begin();
  await move.takeOver('first', await move.fence('first'));
  await move.callAsRoot('auth/user/changepw', { name: 'root', password: 'changed' });
  expect((await stateAfter(move, 3_000)).switch?.failure?.message).toEqual(expect.stringContaining('passwordSecret'));
});

describe('the checks before a switch', () => {
  test.each([
    ['3.5', { unchecked: ['V2Keys', 'Quota'] }],
    ['3.6', { quota: 2 ** 31 }],
  ] as const)('etcd %s whose client port serves only gRPC can switch', async (minor, expected) => {
    await using move = await Migration.open({ from: minor });
    const web = move.env.place('web');
    await using _ = await sourceWith(move, minor, { 'listen-client-http-urls': `http://${web.host}:2379` });
    await move.begin();
    expect((await stateAfter(move, 4_000)).source).toMatchObject({ findings: [], ...expected });
    await move.takeOver('first', await move.fence('first'));
  });

  test('etcd 3.4 without metrics needs a snapshot behind the fence once it has a user', async () => {
    await using move = await Migration.open({ from: '3.4' });
    using grpcOnly = await startGrpcProxy(move.source.host, () => false);
    const needsSnapshotAt = async (url: string) => {
      move.sourceSettings = { urls: [url] };
      await move.startFeeder();
      return (await move.nextSourceState())?.needsSnapshotBehindFence;
    };
    expect(await needsSnapshotAt(grpcOnly.url)).toBe(false);
    await move.callAsRoot('auth/user/add', { name: 'app', password: 'app' });
    expect(await needsSnapshotAt(grpcOnly.url)).toBe(true);
    expect(await needsSnapshotAt(`http://${move.source.host}:2379`)).toBe(false);
  });

  test('a client port with TLS and without HTTP shows its certificate', async () => {
    await using move = await Migration.open({
      from: '3.5',
      sourceTLS: { client: 'Require' },
      copyTLS: { client: 'Require' },
    });
    const [url = ''] = move.sourceSettings.urls;
    const files = join(move.env.folder, 'files');
    const missingNames = ['*.example.org', move.source.host, 'etcd.example.com'];
    const others = ['etcd.shop.svc', 'localhost', '::1', peerName];
    await move.mount('files', filesOf(await move.issue('source', [...missingNames, ...others])));
    await using _ = await sourceWith(move, '3.5', {
      'listen-client-urls': url,
      'advertise-client-urls': url,
      'listen-client-http-urls': `https://${move.env.place('web').host}:2379`,
      'cert-file': join(files, 'tls.crt'),
      'key-file': join(files, 'tls.key'),
    });
    await move.mount(feederFolders.sourceTLS, filesOf(await move.issue('root', [])));
    move.clientNames = ['etcd.shop.svc'];
    await move.begin();
    expect((await stateAfter(move, 4_000)).source).toMatchObject({
      findings: [{ cause: 'NameMissing' }],
      missingNames,
      unchecked: ['V2Keys', 'Quota'],
    });
  });

  test('the feeder reports the clients that the source accepts besides itself', async () => {
    await using move = await Migration.open({ from: '3.6', sourceTLS: { client: 'Allow', requireCertificate: false } });
    await move.mount(feederFolders.sourceTLS, filesOf(await move.issue('root', [])));
    await move.begin();
    const { source } = await move.waitForState((state) => state.source?.findings !== undefined);
    expect(source?.alsoAccepts).toEqual(['HTTP', 'NoCertificate']);
  });

  test('the members of the source are not compared without their leader', async () => {
    await using move = await Migration.open({ from: '3.6', sizes: [3, 1] });
    const statuses = await Promise.all(move.sources.map((at) => move.env.etcd.status(at)));
    const followers = move.sourceSettings.urls.filter(
      (_, at) => statuses[at]?.leader !== statuses[at]?.header.memberID,
    );
    const source = new SourceClient({ urls: followers }, move.env.folder);
    await expect(source.connectToEach()).rejects.toThrow(LeaderUnreachableError);
  });

  test('a check that fails is a finding until it works again', async () => {
    await using move = await Migration.open({ from: '3.6' });
    let isOpen = true;
    using front = await startServiceProxy(
      move.env.place('front').host,
      () => move.sources,
      () => isOpen,
    );
    await using _ = await sourceWith(move, '3.6', { 'advertise-client-urls': front.url });
    move.sourceSettings = { urls: [front.url] };
    await move.begin();
    await move.waitForState(({ source }) => source?.findings !== undefined);
    isOpen = false;
    expect((await stateAfter(move, 13_000)).source?.findings).toMatchObject([{ cause: 'CheckFailed' }]);
    isOpen = true;
    await move.waitForState(({ source }) => source?.findings?.length === 0);
  });
});

test.each(['3.5', '3.6'] as const)('a full copy with etcd %s is defragmented before the fence', async (minor) => {
  const options = { quotaBytes: 8 * 2 ** 20 };
  await using move = await Migration.open({ from: minor, sizes: [1, 2], sourceOptions: options, copyOptions: options });
  await move.begin();
  await move.env.fill(move.source, 'one key');
  await move.follow();
  const { header } = await move.callAsRoot('kv/range', { key: 'AA==' });
  await move.env.compact(move.source, BigInt(header.revision));
  await move.callAsRoot('maintenance/defragment');
  await move.callAsRoot('maintenance/alarm', { action: 'DEACTIVATE', alarm: 'NOSPACE', memberID: header.member_id });
  const { copy } = await stateAfter(move, 8_000);
  await move.takeOver('first', await move.fence('first'));
  const value = base64('x'.repeat(2 ** 20));
  await expect(move.put('first write', { value }, move.member)).resolves.toBeDefined();
  expect(copy?.members.map(({ space }) => space && isNearQuota(space, options.quotaBytes))).toEqual([false, false]);
});

test('the feeder logs the time of each phase', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await move.begin();
  await move.fence('first');
  await move.takeBack('first');
  await move.takeOver('second', await move.fence('second'));
  await move.endFeeder('SIGTERM');
  const fencing = ['prepare', 'raiseFence', 'lastWritesAndLeases', 'compare', 'waitForOperator'];
  expect(move.timings.map(({ until, phasesMs }) => [until, Object.keys(phasesMs)])).toEqual([
    ['Compared', ['snapshot', 'restore', 'startMembers', 'snapshotHash', 'readLeasesAndUsers', 'hashes']],
    ['TakenBack', [...fencing, 'endFence']],
    ['TakenOver', [...fencing, 'checkFence', 'removeVotes', 'election']],
  ]);
});
