/**
 * How the feeder gets into a source, and what it says about each mistake in the spec and in the Secrets.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.5
 */
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { feederFolders, type FeederErrorCause } from '../../../src/agent/protocol/feed-task.ts';
import { bundleOperator } from '../../../tools/build/bundle.ts';
import { createIssuer } from '../../support/environments/standby-members.ts';
import { freeze } from '../../support/environments/freeze.ts';
import { gateway } from '../../support/environments/gateway.ts';
import { failLeaseLookups, startGrpcProxy } from '../../support/environments/grpc-proxy.ts';
import { startServiceProxy } from '../../support/environments/migration-clients.ts';
import { filesOf, Migration } from '../../support/environments/migration.ts';

/** The message leads to this field. */
async function named(move: Migration, cause: FeederErrorCause, field: string): Promise<void> {
  const { trouble } = await move.waitForState(
    (state) => state.trouble?.cause === cause && state.trouble.message.includes(field),
  );
  expect(trouble?.message).toMatch(/^.{1,199}\.$/);
}

const works = (move: Migration) =>
  move.waitForState(({ trouble, source }) => trouble === undefined && source !== undefined);

async function withURLs(move: Migration, ...urls: readonly string[]): Promise<Migration> {
  move.sourceSettings = { ...move.sourceSettings, urls };
  await move.startFeeder();
  return move;
}

test('each wrong URL gets its cause', async () => {
  await using move = await Migration.open({ from: '3.5' });
  await using other = await Migration.open({ from: '3.5', sourceTLS: { client: 'Require' } });
  await using third = await Migration.open({ from: '3.5' });
  const { host } = move.source;
  const free = move.env.place('free').host;
  await using web = createServer((_, answer) => answer.writeHead(404).end());
  await once(web.listen(8080, free), 'listening');
  await named(await withURLs(move, `http://${free}:2379`), 'SourceUnreachable', 'urls');
  await named(await withURLs(move, `http://${free}:8080`), 'NotEtcd', 'urls');
  await named(await withURLs(move, `https://${host}:2379`), 'NeedsHTTP', 'urls');
  await named(await withURLs(move, `http://${other.source.host}:2379`), 'NeedsHTTPS', 'urls');
  await named(
    await withURLs(move, `http://${host}:2379`, `http://${third.source.host}:2379`),
    'SeveralClusters',
    'urls',
  );
  // One member that is gone is no obstacle.
  await works(await withURLs(move, `http://${free}:2379`, `http://${host}:2379`));
});

test('a name that DNS cannot have, and a source without quorum, get their causes', async () => {
  await using move = await Migration.open({ from: '3.5', sizes: [2, 1] });
  const { urls } = move.sourceSettings;
  // No resolver sends a label of more than 63 characters to a server.
  await named(await withURLs(move, `http://${'a'.repeat(64)}.invalid:2379`), 'NameUnknown', 'urls');
  await works(await withURLs(move, ...urls));
  await move.env.stop(move.source);
  await named(move, 'SourceHasNoLeader', 'no leader');
  move.startSource(move.source);
  await works(move);
});

test('each mistake in the Secret for TLS gets its cause, and its correction needs no new feeder', async () => {
  await using move = await Migration.open({ from: '3.5', sourceTLS: { client: 'Require', requireCertificate: true } });
  const right = filesOf(await move.issue('root', []));
  const stranger = filesOf(await (await createIssuer('other'))('root', []));
  move.sourceSettings = { ...move.sourceSettings, hasTLS: true };
  await move.startFeeder();
  const mistakes: readonly (readonly [Readonly<Record<string, string>>, FeederErrorCause])[] = [
    [{}, 'TLSSecretUnusable'],
    [{ 'ca.crt': right['ca.crt'] }, 'CertificateRefused'],
    [{ ...right, 'tls.key': stranger['tls.key'] }, 'TLSSecretUnusable'],
    [{ ...right, 'ca.crt': stranger['ca.crt'] }, 'SourceNotTrusted'],
    [{ ...right, 'ca.crt': 'no PEM' }, 'TLSSecretUnusable'],
    [{ ...stranger, 'ca.crt': right['ca.crt'] }, 'CertificateRefused'],
  ];
  for (const [files, cause] of mistakes) {
    await move.mount(feederFolders.sourceTLS, files);
    await named(move, cause, 'tlsSecret');
  }
  await move.mount(feederFolders.sourceTLS, right);
  await works(move);
  using front = await startServiceProxy(move.env.place('service').host, () => move.sources);
  await named(await withURLs(move, front.url.replace('http:', 'https:')), 'NameNotInCertificate', 'urls');
});

test('a simple token that has expired is renewed', async () => {
  const sourceOptions = { extraArgs: { 'auth-token-ttl': '3' } };
  await using move = await Migration.open({ from: '3.5', sourceOptions, copyTLS: { client: 'Allow' } });
  await move.enableAuth();
  await move.begin();
  await freeze(move.pid);
  // Each use would prolong a token.
  const frozenAt = Date.now();
  await move.until(() => Date.now() > frozenAt + 5_000);
  await move.put('later');
  process.kill(move.pid, 'SIGCONT');
  expect((await move.follow()).copy?.revision).toBe('2');
});

test('a certificate whose user is not root needs a password beside it, and the password goes over https only', async () => {
  await using move = await Migration.open({ from: '3.5', sourceTLS: { client: 'Allow', requireCertificate: true } });
  await move.enableAuth();
  await move.mount(feederFolders.sourceTLS, filesOf(await move.issue('app', [])));
  const { urls } = move.sourceSettings;
  move.sourceSettings = { urls, hasTLS: true };
  await named(await withURLs(move, ...urls), 'PermissionDenied', 'passwordSecret');
  move.sourceSettings = { urls, hasTLS: true, username: 'root' };
  const { source } = await works(await withURLs(move, `http://${move.source.host}:2379`, ...urls));
  expect(source).toMatchObject({ hasAuth: true });
  expect(source?.isPasswordPlain).toBeUndefined();
  await move.mount(feederFolders.sourceTLS, filesOf(await move.issue('root', [])));
  move.sourceSettings = { urls, hasTLS: true };
  await works(await withURLs(move, ...urls));
});

test('each mistake with the password gets its cause, and no state has a secret', async () => {
  await using move = await Migration.open({ from: '3.5' });
  const { sourceSettings: given } = move;
  await move.enableAuth();
  move.sourceSettings = given;
  await move.startFeeder();
  await named(move, 'PasswordMissing', 'passwordSecret');
  move.sourceSettings = { ...given, username: 'app' };
  await move.mount(feederFolders.password, { password: 'app' });
  await move.startFeeder();
  await named(move, 'LoginRefused', 'username');
  move.sourceSettings = { ...given, username: 'root' };
  await move.mount(feederFolders.password, {});
  await move.startFeeder();
  await named(move, 'PasswordMissing', 'passwordSecret');
  await move.mount(feederFolders.password, { password: 'mistyped' });
  await named(move, 'LoginRefused', 'passwordSecret');
  expect(JSON.stringify(await move.state())).not.toContain('mistyped');
  await move.mount(feederFolders.password, { password: 'root\r\n' });
  await named(move, 'LoginRefused', 'The password of root ends with a line break (CR LF)');
  await move.mount(feederFolders.password, { password: 'root' });
  await works(move);
});

test('the bundled agent moves a source with JWT that expire into members that know only passwords', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'standby-'));
  await using _ = { [Symbol.asyncDispose]: () => rm(folder, { recursive: true }) };
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  await writeFile(join(folder, 'jwt.pem'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  await bundleOperator(folder);
  const extraArgs = { 'auth-token': `jwt,priv-key=${join(folder, 'jwt.pem')},sign-method=RS256,ttl=3s` };
  await using move = await Migration.open({ from: '3.5', sourceOptions: { extraArgs }, copyTLS: { client: 'Allow' } });
  move.program = [join(folder, 'agent.js')];
  await move.enableAuth();
  await move.begin();
  const { token } = await gateway(move.source, 'auth/authenticate', { name: 'root', password: 'root' });
  await move.until(() =>
    gateway(move.source, 'kv/range', { key: 'AA==' }, token).then(
      () => false,
      () => true,
    ),
  );
  await move.callAsRoot('auth/user/changepw', { name: 'root', password: 'changed' });
  move.rootPassword = 'changed';
  await named(move, 'LoginRefused', 'passwordSecret');
  await move.mount(feederFolders.password, { password: 'changed' });
  await move.callAsRoot('auth/user/add', { name: 'machine', options: { no_password: true } });
  await move.put('later');
  await move.follow();
  await move.takeOver('first', await move.fence('first'));
  expect((await move.callAsRoot('auth/user/list', {}, move.member)).users).toEqual(['app', 'machine', 'root']);
});

test('a new feeder begins again if the members know only its old password', async () => {
  await using move = await Migration.open({ from: '3.5', copyTLS: { client: 'Allow' } });
  await move.enableAuth();
  await move.begin();
  await move.endFeeder();
  await move.callAsRoot('auth/user/changepw', { name: 'root', password: 'changed' });
  await move.mount(feederFolders.password, { password: 'changed' });
  await move.startFeeder();
  await move.order({ kind: 'Follow', copy: move.copy });
  await move.waitForState(({ halt }) => halt?.cause === 'PasswordChanged');
});

test('a source that turns authentication on is not followed into members without https', async () => {
  await using move = await Migration.open({ from: '3.5' });
  await move.mount(feederFolders.password, { password: 'root' });
  move.sourceSettings = { ...move.sourceSettings, username: 'root' };
  await move.begin();
  await move.enableAuth();
  await named(move, 'CopyNeedsTLS', 'tls.client.mode');
  const { switch: failed } = await move.orderUntilPhase('Failed', {
    kind: 'Fence',
    ...move.switchOrderFields('first'),
  });
  expect(failed?.failure?.cause).toBe('UsersDiffer');
});

test('members with etcd 3.4 begin again for a new password', async () => {
  await using move = await Migration.open({ from: '3.4', copyTLS: { client: 'Allow', requireCertificate: true } });
  await move.enableAuth();
  await move.begin();
  await move.callAsRoot('auth/user/changepw', { name: 'app', password: 'changed' });
  await move.waitForState(({ halt }) => halt?.cause === 'PasswordChanged');
});

test('the watch leaves a member that serves reads, and cannot ask the leader for a lease', async () => {
  await using move = await Migration.open({ from: '3.5', sizes: [2, 1] });
  using proxy = await startGrpcProxy(move.source.host, failLeaseLookups);
  move.sourceSettings = { urls: move.sourceSettings.urls.with(0, proxy.url) };
  await move.begin();
  await move.callAsRoot('lease/grant', { ID: 7, TTL: 600 });
  const { header } = await move.put('leased', { lease: 7 });
  await move.until(async () => expect((await move.state()).copy?.revision).toBe(header.revision));
});
