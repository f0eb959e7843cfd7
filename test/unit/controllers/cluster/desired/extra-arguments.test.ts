// What the status says where an entry of extraArgs has another effect than people expect.
import { expect, test } from '@jest/globals';
import { versionVariables } from '../../../../../src/controllers/cluster/desired/arguments.ts';
import { podHashesOf } from '../../../../../src/controllers/cluster/desired/pod.ts';
import type { ObservedMember } from '../../../../../src/controllers/cluster/observed/member.ts';
import { planCluster } from '../../../../../src/controllers/cluster/plan.ts';
import { clusterStatusOf } from '../../../../../src/controllers/cluster/report/status.ts';
import { versionGate } from '../../../../../src/controllers/cluster/rules/versions/version-gate.ts';
import { members, observed, pod, withSpec } from '../../../../support/builders/observed.ts';
import { allAt, voterAt, wantsVersion } from '../../../../support/builders/versions.ts';
import { exampleSpec } from './example.ts';

test.each([
  ['http://etcd', expect.stringContaining('host-whitelist')],
  ['localhost', undefined],
])('members with host-whitelist "%s" report no cluster version', (list, action) => {
  const listed = withSpec({ etcd: { ...exampleSpec().etcd, extraArgs: { 'host-whitelist': list } } });
  const verdict = versionGate(observed(allAt('3.5.35', { clusterVersion: undefined }), wantsVersion('3.6.16'), listed));
  expect([verdict?.reason, verdict?.action]).toEqual(['WaitingForVersion', action]);
});

test('members that started without their feature gates keep running, and UpToDate names them', () => {
  const version = '3.7.3';
  const gated = withSpec({
    version,
    etcd: { ...exampleSpec().etcd, extraArgs: { 'enable-lease-checkpoint': 'true' } },
  });
  const { cluster, settings } = observed(gated);
  const current = pod({ podHash: podHashesOf(cluster.spec, settings, version).pod });
  const renewed = (m: ObservedMember): ObservedMember =>
    m.ticket === undefined
      ? m
      : { ...m, ticket: { ...m.ticket, data: { ...m.ticket.data, ...versionVariables(cluster.spec, version) } } };
  const started = (short: string) => voterAt(version, short, {}, current);
  const o = observed(members(started('a'), renewed(started('b')), renewed(started('c'))), gated);
  const plan = planCluster(o);
  expect(plan.kind).toBe('settled');
  const { message } = clusterStatusOf(o, plan).conditions?.find(({ type }) => type === 'UpToDate') ?? {};
  expect(message?.match(/shop-\w+/g)).toEqual(['shop-aaaaa']);
});
