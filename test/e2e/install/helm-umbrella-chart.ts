// One Helm release with the operator and an EtcdCluster, where no CRD exists: installed, upgraded, uninstalled, and
// installed again.
import { rm } from 'node:fs/promises';
import { ourPlurals } from '../../../src/crd/installed.ts';
import { group } from '../../../src/crd/kinds.ts';
import { imageReference } from '../../../tools/build/images.ts';
import { uninstallOperator } from '../../../tools/install.ts';
import { waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import { installOperatorVersion } from '../../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';
import { umbrellaChart, withShortName } from '../../support/environments/umbrella.ts';
import { helm } from './helm-upgrade.ts';

const crds = ourPlurals.map((plural) => `crd/${plural}.${group}`);

export const helmUmbrella: Scenario = {
  name: 'helm-umbrella',
  level: 'full',
  builds: ['helm'],
  group: 'operator',
  onlyLocal: true,
  run: async (run) => {
    const chart = await umbrellaChart();
    run.atEnd(async () => {
      await rm(chart, { recursive: true });
      await helm(run, 'uninstall', 'shop', '--ignore-not-found', '--cascade=foreground', '--wait');
      await installOperatorVersion(run);
    });
    await run.kubectl(['delete', ...crds]);
    await uninstallOperator((args, options) => run.local?.kubectl(args, options) ?? Promise.resolve(''));
    const [repository, tag] = (await imageReference('operator')).split(':');
    const values = [
      `--set-json=etcd-operator.image=${JSON.stringify({ repository, tag })}`,
      `--set=etcd-operator.replicas=1,cluster.namespace=${run.namespace},cluster.spec.storage.size=1Gi`,
    ];
    await helm(run, 'install', 'shop', chart, ...values);
    await etcdctl(run, await member(run), 'put', 'saved', 'by-the-first-release');

    await withShortName(chart, 'later');
    await helm(run, 'upgrade', 'shop', chart, ...values);
    const names = await run.kubectl(['get', `crd/etcdclusters.${group}`, '--output=jsonpath={.spec.names}']);
    assertInvariant(names.includes('later'), `the CRD still has ${names}`);

    await helm(run, 'uninstall', 'shop', '--wait');
    await until('the member to end', async () => {
      const left = namesOf(await memberPods(run, 'etcd'));
      return left.length === 0 ? { is: true } : { seen: left.join() };
    });
    await helm(run, 'install', 'shop', chart, ...values, '--set=cluster.spec.bootstrap.retainedClaims=Adopt');
    const found = await etcdctl(run, await member(run), 'get', 'saved');
    assertInvariant(found.includes('by-the-first-release'), `the cluster of the second release has ${found}`);
  },
};

async function member(run: ScenarioRun): Promise<string> {
  await waitUntilSettled(run, 'etcd');
  return namesOf(await memberPods(run, 'etcd'))[0] ?? '';
}
