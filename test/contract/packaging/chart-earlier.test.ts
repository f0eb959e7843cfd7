/**
 * Values that people wrote for an earlier chart work with this one.
 *
 * @level extended
 * @builds helm
 */
import { readFile } from 'node:fs/promises';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { renderChart } from '../../support/install-objects.ts';
import { releasedPath, releasedText } from '../../support/released.ts';

const chart = 'charts/etcd-operator';
let helm = '';

beforeAll(async () => {
  helm = (await ensureBinaries(['helm'], (line) => console.log(line)))('helm', 'helm');
}, 600_000);

describe('of the previous release', () => {
  test('each value has the default that it had', async () => {
    const today: unknown = parse(await readFile(`${chart}/values.yaml`, 'utf8'));
    expect(today).toMatchObject(parse(releasedText('chart-defaults.yaml')));
  });

  test('the values give the objects that they gave', async () => {
    const values = ['chart-defaults.yaml', 'chart-values.yaml'].map((file) => `--values=${releasedPath(file)}`);
    const objects = await renderChart(helm, chart, ...values);
    const byName = Object.fromEntries(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
    expect(byName).toMatchObject(parse(releasedText('chart-objects.yaml')));
  });
});

describe('from before 0.1.0', () => {
  const set = (values: string) => renderChart(helm, chart, '--set', values);
  /** The CRDs take most of the time. */
  const withoutCrds = (values: string) => set(`crds.enabled=false,${values}`);

  test.each([
    ['image.registry=a.example,image.repository=team/operator', 'image.repository=a.example/team/operator'],
    ['image.registry=a.example,image.repository=', 'image.repository=a.example/etcd-operator'],
    ['image.registry=a.example,image.repository=b.example/operator', 'image.repository=b.example/operator'],
    ['image.registry=,image.repository=operator', 'image.repository=operator'],
    ['image.pullSecrets={a,b},imagePullSecrets[0].name=b', 'imagePullSecrets[0].name=b,imagePullSecrets[1].name=a'],
    ['metrics.serviceMonitor=true', 'monitoring.enabled=true'],
    ['metrics.serviceMonitor=false,monitoring.enabled=true', 'monitoring.enabled=true'],
  ])('%s means %s', async (older, today) => {
    expect(await withoutCrds(older)).toEqual(await withoutCrds(today));
  });

  test('the CRDs stay, also with crds.keep=false', async () => {
    const crds = (await set('crds.keep=false')).filter(({ kind }) => kind === 'CustomResourceDefinition');
    const policies = crds.map(({ metadata }) => metadata.annotations?.['helm.sh/resource-policy']);
    expect(new Set(policies)).toEqual(new Set(['keep']));
  });
});
