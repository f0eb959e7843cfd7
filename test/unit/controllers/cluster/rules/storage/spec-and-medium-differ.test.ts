// Members have PVCs, and the spec says Memory: the operator took over old PVCs, or an older CRD accepted the edit.
import { expect, test } from '@jest/globals';
import { dataLossReason } from '../../../../../../src/controllers/cluster/assess/data.ts';
import { planCluster } from '../../../../../../src/controllers/cluster/plan.ts';
import { podsRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/pods.rule.ts';
import {
  down,
  member,
  members,
  noPod,
  observed,
  voter,
  withSpec,
  withoutQuorum,
} from '../../../../../support/builders/observed.ts';

const stopped = ['a', 'b', 'c'].map((short) => member(short, voter(), noPod()));
const onDisks = observed(withSpec({ storage: { medium: 'Memory' } }), members(...stopped), withoutQuorum);

test('the members start on their PVCs', () => {
  const verdict = podsRule.decide(onDisks);
  const steps = verdict?.kind === 'act' ? verdict.steps : [];
  const volumes = steps.flatMap((step) => (step.kind === 'CreatePod' ? (step.pod.spec?.volumes ?? []) : []));
  const claims = volumes.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
  expect(claims).toEqual(stopped.map(({ name }) => name));
});

test('the data does not count as lost when the Pods are missing', () => {
  expect(onDisks.members.map((m) => dataLossReason(onDisks, m))).toEqual([undefined, undefined, undefined]);
});

test('the status says that the spec is invalid', () => {
  const o = observed(
    withSpec({ storage: { medium: 'Memory' } }),
    members(...stopped.slice(1), member('a', voter(), down())),
  );
  const told = planCluster(o);
  expect([told.reason, ...told.held.map(({ reason }) => reason)]).toContain('InvalidSpec');
  expect(JSON.stringify(told)).toContain('storage.medium can be changed only with storage.updatePolicy Replace');
});
