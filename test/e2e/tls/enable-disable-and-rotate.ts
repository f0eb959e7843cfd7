// TLS under a writer: from the start, switched on and off later, with another CA, and during an upgrade.
import { annotations } from '../../../src/crd/labels.ts';
import type { EtcdOperation } from '../../../src/crd/schema/etcdoperation.ts';
import { secretKind } from '../../../src/kube/objects.ts';
import { splitPEMCertificates } from '../../../src/pki/certificate.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';
import type { WatchEvent } from '../../support/e2e/api.ts';
import { checkMembers } from '../../support/e2e/check.ts';
import { setStartDelay } from '../../support/e2e/cloud.ts';
import { applyCluster, waitUntilUnlisted, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdClusters, etcdOperations } from '../../support/e2e/kinds.ts';
import { deletePods, memberPods } from '../../support/e2e/members.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, createBackupClaim, createSnapshot } from '../../support/e2e/snapshots.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { loseClaim } from '../../support/e2e/volumes.ts';
import { until, untilWatched } from '../../support/e2e/wait.ts';
import { waitForPartialRollout, v35, v37 } from '../../support/e2e/version-changes.ts';
import { startWriter, type Writer } from '../../support/e2e/writer.ts';

const secure = { client: { mode: 'Require' }, peer: { mode: 'Require' } } as const;

/** A manifest without `tls` gives mutual TLS. */
export const tlsFromTheStart: Scenario = {
  name: 'tls-new',
  level: 'core',
  group: 'namespace',
  run: async (run) => {
    await applyCluster(run, 'etcd', { size: 3 });
    await expectModes(run, 'Require Require');
    const writer = await startWriter(run, 'etcd');
    const answer = await etcdctl(run, 'svc/etcd-client', 'put', 'greeting', 'hello');
    assertInvariant(answer === 'OK', `etcdctl says ${answer}`);
    await expectServedThroughout(writer, 3);
  },
};

/** The second writer connects as an application that changes to https in between. */
export const tlsLater: Scenario = {
  name: 'tls-later',
  level: 'full',
  group: 'namespace',
  run: (run) =>
    forEachSize(async (name, size) => {
      const { writer } = await createClusterWithWriter(run, name, { size, tls: plainHTTP });
      await goTo(run, name, { size, mode: 'Allow' });
      await expectServedThroughout(writer, size);
      const secureWriter = await startWriter(run, name, { name: `${name}-secure-writer` });
      await goTo(run, name, { size, mode: 'Require' });
      await expectServedThroughout(secureWriter, size);
    }),
};

export const tlsOff: Scenario = {
  name: 'tls-off',
  level: 'full',
  group: 'namespace',
  run: (run) =>
    forEachSize(async (name, size) => {
      await applyCluster(run, name, { size, tls: secure });
      await expectModes(run, 'Require Require', name);
      const writer = await startWriter(run, name);
      await goTo(run, name, { size, mode: 'Allow' });
      await expectServedThroughout(writer, size);
      const endpoint = `http://${name}-client:2379`;
      const plainWriter = await startWriter(run, name, { name: `${name}-plain-writer`, endpoint });
      await goTo(run, name, { size, mode: 'Disabled' });
      await checkMembers(run, name, { size });
      await expectServedThroughout(plainWriter, size);
    }),
};

const forEachSize = async (run: (name: string, size: number) => Promise<void>): Promise<void> => {
  await Promise.all([run('three', 3), run('one', 1)]);
};

interface Goal {
  readonly size: number;
  readonly mode: 'Disabled' | 'Allow' | 'Require';
}

/** Of three members, one loses its Pod in the middle of the change, and another one its volume at the end. */
async function goTo(run: ScenarioRun, name: string, { size, mode }: Goal): Promise<void> {
  const peerMode = mode === 'Disabled' ? 'Disabled' : 'Require';
  await applyCluster(run, name, { size, tls: { client: { mode }, peer: { mode: peerMode } } });
  if (size > 1) {
    await waitForPartialRollout(run, name);
    await deletePods(run, (await memberPods(run, name)).slice(0, 1));
  }
  const expected = mode === 'Disabled' ? 'none' : `${mode} Require`;
  await expectModes(run, expected, name);
  const [victim] = await memberPods(run, name);
  if (size === 1 || victim === undefined) return;
  await loseClaim(run, victim);
  await waitUntilUnlisted(run, name, victim.metadata.name);
  await expectModes(run, expected, name);
}

/**
 * A person issues the certificate that members show their clients. Then etcdctl and applications still need one of the
 * cluster's own CA.
 */
export const tlsFromSecret: Scenario = {
  name: 'tls-from-secret',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { namespace } = run;
    const lifetime = { startsAt: Date.now() - hour, endsAt: Date.now() + 1000 * hour };
    const company = await issueAuthority('company', lifetime);
    const service = `etcd-client.${namespace}.svc`;
    const names = [service, `*.etcd-peers.${namespace}.svc`, 'localhost'];
    const { certificate, key } = await issueLeaf(company, { commonName: 'etcd', names, ...lifetime });
    await createSecret(run, 'theirs', { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': company.certificate });
    const client = { mode: 'Require', issuer: { type: 'Secret', secretName: 'theirs' } } as const;
    await applyCluster(run, 'etcd', { size: 3, tls: { client, peer: { mode: 'Require' } } });
    await expectModes(run, 'Require Require');
    const writer = await startWriter(run, 'etcd', { endpoint: `https://${service}:2379` });
    const answer = await etcdctl(run, 'svc/etcd-client', 'put', 'greeting', 'hello');
    assertInvariant(answer === 'OK', `etcdctl says ${answer}`);
    await createBackupClaim(run);
    await createSnapshot(run, 'first');
    await waitForSnapshot(run, 'first');
    await expectServedThroughout(writer, 3);
  },
};

const hour = 3_600_000;

/**
 * Members get another CA, and go two minors up, over https only. The new CA issues certificates after ten minutes, and
 * not in this test.
 */
export const tlsUpgrade: Scenario = {
  name: 'tls-upgrade',
  level: 'full',
  builds: ['etcd-3.5', 'etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    await applyCluster(run, 'etcd', { size: 3, version: v35, tls: secure });
    await expectModes(run, 'Require Require');
    const writer = await startWriter(run, 'etcd');
    await askForAuthorities(run);
    await applyCluster(run, 'etcd', { size: 3, version: v37, tls: secure });
    const { status } = await waitUntilSettled(run, 'etcd');
    assertInvariant(status?.version === v37, `the cluster runs ${status?.version ?? ''}`);
    await expectServedThroughout(writer, 3);
  },
};

/**
 * The whole way, as docs/tls.md describes it. Applications get ten minutes for each step, so this takes half an hour,
 * and mostly waits.
 */
export const tlsRotation: Scenario = {
  name: 'ca-replaced',
  level: 'full',
  group: 'namespace',
  idle: true,
  run: async (run) => {
    await applyCluster(run, 'etcd', { size: 3, tls: secure });
    await expectModes(run, 'Require Require');
    const writer = await startWriter(run, 'etcd', { rate: 5 });
    await askForAuthorities(run);
    await expectServedThroughout(writer, 3);
    // A client reads the CAs only when it starts.
    await expectRotated(run, await startWriter(run, 'etcd', { name: 'restarted-writer', rate: 5 }));
  },
};

/**
 * Only the first wait has its ten minutes: it counts from a time in the certificate of the new CA. With slow starts,
 * the first rollout can take longer than that. So the writer starts as soon as its Secret has both CAs.
 */
export const tlsShortRotation: Scenario = {
  name: 'ca-replaced-sooner',
  level: 'full',
  group: 'namespace',
  idle: true,
  run: async (run) => {
    await setStartDelay(run, 0);
    await applyCluster(run, 'etcd', { size: 3, tls: secure });
    await expectModes(run, 'Require Require');
    await setStartDelay(run, 60);
    await requestRotation(run);
    await until('the Secret of applications to have both CAs', async () => {
      const { data } = await run.api.get(secretKind, { namespace: run.namespace, name: 'etcd-client-tls' });
      const count = splitPEMCertificates(atob(data?.['ca.crt'] ?? '')).length;
      return count === 2 ? { is: true } : { seen: `${count} CAs` };
    });
    const writer = await startWriter(run, 'etcd', { rate: 5 });
    await shortenLastWait(run, writer);
    await expectRotated(run, writer);
  },
};

async function expectRotated(run: ScenarioRun, writer: Writer): Promise<void> {
  const place = { namespace: run.namespace, name: 'rotate' };
  const watch = (signal: AbortSignal) => run.api.watch(etcdOperations, place, signal);
  const isDone = ({ object: { status } }: WatchEvent<EtcdOperation>) =>
    status?.result === 'Succeeded' ? { is: true } : { seen: status?.message ?? 'no status yet' };
  await untilWatched('the old CAs to be forgotten', watch, isDone, 2_300);
  await trustEach(run, 1);
  // The last Pod can still be starting.
  await waitUntilSettled(run, 'etcd');
  await expectServedThroughout(writer, 3);
}

/** Dates the certificates of the new CAs back, once kubelets have had the time to deliver them. */
async function shortenLastWait({ api, namespace }: ScenarioRun, writer: Writer): Promise<void> {
  await until(
    'the new CAs to issue certificates',
    async () => {
      const all = await api.list(secretKind, { namespace });
      const switched = all.filter(({ data }) => (data?.['former.crt'] ?? '') !== '');
      return switched.length === 2 ? { is: true } : { seen: `${switched.length} of them do` };
    },
    900,
  );
  // At five writes a second, this is longer than a kubelet needs for a Secret.
  await writer.waitForWrites(500);
  const metadata = { annotations: { [annotations.writtenAt]: new Date(Date.now() - hour).toISOString() } };
  for (const {
    metadata: { name, annotations: notes },
  } of await api.list(secretKind, { namespace }))
    if (notes?.[annotations.writtenAt] !== undefined) await api.patch(secretKind, { namespace, name }, { metadata });
  // The operator does not watch Secrets.
  await api.patch(etcdClusters, { namespace, name: 'etcd' }, { metadata: { labels: { certificates: 'backdated' } } });
}

/** Resolves when all members trust the old and the new CA. */
async function askForAuthorities(run: ScenarioRun): Promise<void> {
  await requestRotation(run);
  await trustEach(run, 2);
}

async function requestRotation(run: ScenarioRun): Promise<void> {
  const metadata = { name: 'rotate', namespace: run.namespace };
  const spec = { clusterName: 'etcd', type: 'RotateCertificates', ignoreWindow: false } as const;
  await run.api.create(etcdOperations, { metadata, spec });
}

const trustEach = (run: ScenarioRun, count: number): Promise<unknown> =>
  until(`all members to trust ${String(count)} CAs`, async () => {
    const found = await memberPods(run, 'etcd');
    const trusted = found.map(({ metadata: { annotations: notes = {} } }) => notes[annotations.peerAuthorities] ?? '');
    const seen = trusted.map((authorities) => splitPEMCertificates(authorities).length);
    return seen.length === 3 && seen.every((each) => each === count) ? { is: true } : { seen: seen.join() };
  });

async function expectModes(run: ScenarioRun, expected: string, name = 'etcd'): Promise<void> {
  const { status } = await waitUntilSettled(run, name);
  const modes = status?.tls === undefined ? 'none' : `${status.tls.clientMode} ${status.tls.peerMode}`;
  assertInvariant(modes === expected, `the modes of TLS are ${modes}, not ${expected}`);
  const scheme = expected === 'none' ? 'http:' : 'https:';
  assertInvariant(status?.endpoint?.startsWith(scheme) === true, `the endpoint is ${status?.endpoint ?? ''}`);
}
