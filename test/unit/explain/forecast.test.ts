// The forecast of `plan` comes true: each edit runs in the whole loop, until nothing follows from it any more.
import { expect, test } from '@jest/globals';
import { fields } from '../../../src/crd/gen/fields.ts';
import { tlsNames } from '../../../src/crd/tls-names.ts';
import { dumpOf } from '../../../src/explain/dump.ts';
import { previewEdit, withEdit } from '../../../src/explain/edit.ts';
import { forecast, type Forecast } from '../../../src/explain/forecast.ts';
import { labels } from '../../../src/crd/labels.ts';
import { peerPort } from '../../../src/etcd/arguments.ts';
import { podKind, secretKind, storageClassKind } from '../../../src/kube/objects.ts';
import { certificateFacts } from '../../../src/pki/certificate.ts';
import { encodeSecretData, secretFieldText } from '../../../src/pki/secret-data.ts';
import { isRecord } from '../../../src/values/deep-equal.ts';
import { fieldAt } from '../../../src/values/field-path.ts';
import { intermediateCA, peerFiles, rootCA, serverCertificate } from '../../support/builders/company-pki.ts';
import { listRevoking } from '../../support/builders/revocation-lists.ts';
import { authBeforeEdit, editedFields, specEdits } from '../../support/builders/spec-edits.ts';
import { addUser, untilQuiet, watchAllMembers } from '../../support/loop/accounts.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../support/loop/certificates.ts';
import { createCluster, editSpec, listAll } from '../../support/loop/lifecycle.ts';
import { untilSettled } from '../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../support/loop/loop.ts';
import { addOperatorPod } from '../../support/loop/restored.ts';
import { putPassword, putSecret } from '../../support/loop/users.ts';
import { sampleOf, sampleOneIn } from '../../support/sampling.ts';
import type { SpecChanges } from '../controllers/cluster/desired/example.ts';
import { plainHTTP } from '../controllers/cluster/desired/example.ts';

const mutualTLS = tlsSpec('Require', 'Require');
const kinds: Readonly<Record<string, SpecChanges>> = {
  'mutual TLS': { tls: mutualTLS },
  'mutual TLS and authentication': { tls: mutualTLS, auth: authBeforeEdit },
  http: { tls: plainHTTP },
  'http and passwords': { tls: tlsSpec('Allow', 'Disabled', { requireCertificate: false }), auth: authBeforeEdit },
};

/** Both controllers. Members show the certificates of their Secrets at once. */
function controllersOf(env: TestEnv) {
  const operator = new TestOperator(env);
  const certificates = new CertificateControllerHarness(env);
  certificates.connects = async (host, { port }) => {
    const member = (await listAll(env, podKind)).find(({ status }) => status?.podIP === host)?.metadata?.name ?? '';
    const { peer, peerCanary, server, canary } = tlsNames(at.name);
    const secrets = await listAll(env, secretKind);
    const [shown] = (port === peerPort ? [peerCanary(member), peer] : [canary(member), server]).flatMap((name) =>
      secrets.filter(({ metadata }) => metadata?.name === name),
    );
    return { kind: 'Answered', shows: certificateFacts(secretFieldText(shown?.data, 'tls.crt'))?.digest ?? '' };
  };
  return { operator, both: withCertificates(operator, certificates) };
}

/** A settled cluster with keys, and with all objects that the edits name. */
async function settledCluster(spec: SpecChanges): Promise<TestEnv> {
  const env = Object.assign(new TestEnv(), { now: Date.now() });
  env.kubelet.nodes = 9;
  env.driver.attributesClasses = ['gold'];
  for (const name of ['fast', 'faster'])
    await env.others.create(storageClassKind, { metadata: { name }, provisioner: 'test', allowVolumeExpansion: true });
  const { pem, key } = serverCertificate();
  const server = { 'tls.crt': pem + intermediateCA.pem, 'tls.key': key, 'ca.crt': rootCA.pem };
  await putSecret(env, 'their-server', encodeSecretData(server));
  await putSecret(env, 'their-peer', encodeSecretData(peerFiles(at.name, at.namespace)));
  await putSecret(env, 'revoked', encodeSecretData({ 'ca.crl': await listRevoking(serverCertificate().pem) }));
  await putPassword(env, 'secret');
  await addOperatorPod(env);
  await createCluster(env, { ...spec, storage: { storageClassName: 'fast' } });
  await addUser(env, 'team-a/web', { login: 'Password' });
  const { operator, both } = controllersOf(env);
  await untilSettled(env, both);
  await untilQuiet(env, operator);
  await env.moves();
  return env;
}

/** How long nothing happens before an edit counts as applied. The longest wait on the way is that of a revocation. */
const quietMs = 60_000;

/** The processes of each member. A new Pod or another image is a new process. */
type Processes = Map<string, Set<string>>;

async function runUntilQuiet(
  env: TestEnv,
  { operator, both }: ReturnType<typeof controllersOf>,
  seen: Processes,
): Promise<void> {
  let activeAt = env.now;
  for (let passes = 0; env.now - activeAt < quietMs; passes += 1) {
    for (const { metadata: { name = '', uid, labels: own } = {}, spec } of await listAll(env, podKind)) {
      if (own?.[labels.role] === undefined) continue;
      seen.set(name, (seen.get(name) ?? new Set()).add(`${String(uid)} ${String(spec?.containers[0]?.image)}`));
    }
    const writes = operator.writes.length;
    await both.pass();
    await env.moves();
    const { plan } = (await env.cluster()).status ?? {};
    if (passes > 300) throw new Error(`no end: ${plan?.message ?? ''}`);
    if (operator.writes.length > writes) activeAt = env.now;
    else env.now += 8_000;
  }
}

const names = (members: readonly { readonly name: string }[] = []): string[] => members.map(({ name }) => name).sort();

function promisedBy({ joining = 0, leaving = [], replaced = [], restarted = [], times = 0 }: Partial<Forecast> = {}) {
  return {
    joined: joining + replaced.length,
    left: names([...leaving, ...replaced]),
    restarted: names(restarted),
    times: restarted.length + replaced.length === 0 ? 0 : times,
  };
}

/** The CRD refuses users, roles and delegations without `auth.enabled`. */
function isAdmitted(kind: string, edit: object): boolean {
  const auth = fieldAt(edit, ['auth']);
  return kinds[kind]?.auth !== undefined || !isRecord(auth) || 'enabled' in auth;
}

const starts = new Map<string, TestEnv>();

async function expectForecast(kind: string, size: number, edit: object): Promise<void> {
  const key = `${kind} ${String(size)}`;
  const start = starts.get(key) ?? (await settledCluster({ ...kinds[kind], size }));
  starts.set(key, start);
  const env = new TestEnv(start);
  watchAllMembers(env);
  // Only then the kubelet reports sidecars.
  env.kubelet.faultOf = () => undefined;
  const controllers = controllersOf(env);
  await controllers.both.pass();
  const observed = controllers.operator.memory.observed('prod/shop');
  if (observed === undefined) throw new Error('the operator has not looked');
  await editSpec(env, edit);
  const found = forecast(withEdit(observed, await env.cluster()));
  const { waitsFor } = previewEdit(dumpOf(observed), await env.cluster());
  const processes: Processes = new Map();
  await runUntilQuiet(env, controllers, processes);
  expect((await env.cluster()).status?.plan?.reason === 'ClientUserMissing').toBe(waitsFor.length > 0);
  if (waitsFor.length > 0) {
    await editSpec(env, { auth: { users: [{ name: 'client' }] } });
    await runUntilQuiet(env, controllers, processes);
  }

  const { status } = await env.cluster();
  const [old, now] = [names(observed.members), names(status?.members)];
  const restarts = (name: string) => (processes.get(name)?.size ?? 1) - 1;
  const restarted = old.filter((name) => now.includes(name) && restarts(name) > 0);
  const left = old.filter((name) => !now.includes(name));
  const joined = now.filter((name) => !old.includes(name)).length;
  const replacedCount = Math.min(joined, left.length);
  const replacements = replacedCount === 0 ? 0 : (processes.size - old.length - joined) / replacedCount + 1;
  const times = Math.max(replacements, ...restarted.map(restarts));
  const promised = promisedBy(found);
  // Two causes can share a rollout, so `times` is then only an upper bound.
  const hasTwoCauses = Object.keys(edit).length > 1 || (found?.laterCauses.length ?? 0) > 0;
  const canShare = hasTwoCauses && times > 0 && times < promised.times;
  expect({ joined, left, restarted, times }).toEqual({ ...promised, ...(canShare && { times }) });
}

const cases = Object.keys(kinds).flatMap((kind) =>
  [1, 3].flatMap((size) =>
    specEdits.filter((edit) => isAdmitted(kind, edit)).map((edit) => [kind, size, edit] as const),
  ),
);

/** What these edits do depends most on the cluster, and their restarts often follow only after a first step. */
const isAboutAccess = ([, , edit]: (typeof cases)[number]): boolean => 'auth' in edit || 'tls' in edit;

test.each([
  ...sampleOf(cases.filter(isAboutAccess)),
  ...sampleOf(
    sampleOneIn(
      4,
      cases.filter((each) => !isAboutAccess(each)),
    ),
  ),
])('%s, size %d: %j', expectForecast);

test('each field of the spec has an edit', () => {
  const all = fields.etcdclusters.flatMap((field) => /^spec\.([\w.]+)/.exec(field)?.[1] ?? []);
  // These say where the first data comes from.
  const covered = [...editedFields, 'bootstrap', 'standby'];
  const isRelated = (a: string, b: string) => `${a}.`.startsWith(`${b}.`) || b.startsWith(`${a}.`);
  expect(all.filter((field) => !covered.some((each) => isRelated(field, each)))).toEqual([]);
});
