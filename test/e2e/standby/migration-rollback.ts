// The rollback after a cutover as docs/move-in.md has it, from a source whose preStop hooks remove members.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Pod } from '../../../src/kube/objects.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { applyCluster, conditionOf, getCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { podKind } from '../../support/e2e/kinds.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { hostOf, installWithPreStopHook, members, peersOf, runInPod } from '../../support/move-in/statefulsets.ts';
import { requestSwitch, run, standbyName, waitForSwitch, waitUntilReadyToSwitch } from '../../support/move-in/steps.ts';

export const moveInRollback: Scenario = {
  name: 'move-in-rollback',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: 'any' },
  async run(scenarioRun) {
    const folder = await mkdtemp(join(tmpdir(), 'rollback-'));
    scenarioRun.atEnd(() => rm(folder, { recursive: true }));
    const { endpoint, urls } = await installWithPreStopHook(scenarioRun);
    const oldPods = await Promise.all(
      members.map((name) => scenarioRun.api.get(podKind, { namespace: scenarioRun.namespace, name })),
    );
    const writer = await startWriter(scenarioRun, standbyName, {
      endpoint,
      members: () => Promise.resolve(urls),
      rate: 12,
    });
    const spec = {
      size: 3,
      storage: { size: '5Gi' },
      tls: plainHTTP,
      standby: { endpoints: { urls }, services: ['etcd'] },
    };
    await applyCluster(scenarioRun, standbyName, spec);
    await runDocumented(scenarioRun, folder, /^kubectl .* > old\.yaml\n.*/m);
    await waitUntilReadyToSwitch(scenarioRun);
    const { message = '' } = conditionOf(await getCluster(scenarioRun, standbyName), 'ReadyToSwitch') ?? {};
    assertInvariant(message.includes('preStop'), `ReadyToSwitch does not name the hook: ${message}`);
    await waitForSwitch(scenarioRun, await requestSwitch(scenarioRun));
    const last = (await getCluster(scenarioRun, standbyName)).status?.switch?.revision ?? 0;
    const writes = (await writer.stopUnverified()).filter(({ revision }) => revision <= last);

    await restoreOldVolumes(scenarioRun, oldPods, last);
    await runDocumented(scenarioRun, folder, /^kubectl -n prod patch etcdcluster[^`]*/m);
    await retry('a write through the Service', () =>
      runInPod(scenarioRun, 'etcd-0', `etcdctl --endpoints=${endpoint} put back 1`),
    );
    for (const pod of members) {
      const listed = await retry(`the keys of ${pod}`, () =>
        runInPod(scenarioRun, pod, 'etcdctl get "" --prefix --keys-only'),
      );
      const lost = ['back', ...writes.map(({ key }) => key)].filter((key) => !listed.includes(`${key}\n`));
      assertInvariant(lost.length === 0, `${pod} lacks ${lost.join()}`);
    }
    scenarioRun.logProgress(`each old member has all ${writes.length} writes from before the cutover`);
  },
};

const retry = (what: string, work: () => Promise<string>): Promise<string> =>
  until(what, () =>
    work().then(
      (is) => ({ is }),
      (error: unknown) => ({ seen: String(error) }),
    ),
  );

/** Runs these lines of the page, each until it works. */
async function runDocumented(scenarioRun: ScenarioRun, folder: string, lines: RegExp): Promise<void> {
  const [block] = lines.exec(await readFile(`${checkout}docs/move-in.md`, 'utf8')) ?? [];
  assertInvariant(block !== undefined, `docs/move-in.md has no ${String(lines)}`);
  const { clusterID = '' } = (await getCluster(scenarioRun, standbyName)).status ?? {};
  for (const line of block.trim().split('\n')) {
    const command = line
      .replace('shop', standbyName)
      .replace('-n prod', `-n ${scenarioRun.namespace}`)
      .replace(/ID$/, clusterID);
    await retry(command, () => run(scenarioRun, 'bash', ['-c', `cd ${folder} && ${command}`]));
    scenarioRun.logProgress(`ran ${command}`);
  }
}

/** Restores one database with the last revision on all old volumes. */
async function restoreOldVolumes(scenarioRun: ScenarioRun, oldPods: readonly Pod[], last: number): Promise<void> {
  const { api, namespace } = scenarioRun;
  for (const pod of oldPods) await api.create(podKind, volumePod(scenarioRun, pod));
  const onEach = (script: (member: string) => string) =>
    Promise.all(
      members.map((member) =>
        retry(script(member), () => runInPod(scenarioRun, `volume-${member}`, `cd /bitnami/etcd; ${script(member)}`)),
      ),
    );
  const removals = await onEach(() => `$B grep '"removed member"' log || true`);
  assertInvariant(removals.join('').trim() !== '', 'no hook has removed its member, so this run proves nothing');
  const statuses = await onEach(() => 'etcdutl snapshot status data/member/snap/db -w json');
  const complete = members[statuses.findIndex((each) => JSON.parse(each).revision === last)];
  assertInvariant(complete !== undefined, `no volume has revision ${last}: ${statuses.join()}`);
  const { status } = await api.get(podKind, { namespace, name: `volume-${complete}` });
  assertInvariant(status?.podIP !== undefined, `volume-${complete} has no address`);
  await onEach(() => `$B wget -O /tools/db http://${status.podIP}:8080/data/member/snap/db`);
  await onEach(
    (member) =>
      `$B rm -rf data; etcdutl snapshot restore /tools/db --skip-hash-check --data-dir=data --name=${member} --initial-cluster=${peersOf(scenarioRun)} --initial-advertise-peer-urls=http://${hostOf(scenarioRun, member)}:2380`,
  );
  for (const member of members)
    await api.delete(podKind, { namespace, name: `volume-${member}` }, { gracePeriodSeconds: 1 });
}

/** A Pod like the old one, which serves the files of its volume instead of running etcd. */
function volumePod({ namespace }: ScenarioRun, { metadata, spec }: Pod): Pod {
  const command = ['/tools/busybox', 'httpd', '-f', '-p', '8080', '-h', '/bitnami/etcd'];
  const containers = (spec?.containers ?? []).map(({ lifecycle: _hook, readinessProbe: _probe, ...rest }) => ({
    ...rest,
    command,
  }));
  return { metadata: { namespace, name: `volume-${metadata?.name}` }, spec: { ...spec, containers } };
}
