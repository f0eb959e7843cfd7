// After a loss of quorum, the old members end before the new etcd cluster starts. A Pod on a node that does not answer
// never ends: the operator waits for it, unless a person gave its member up.
import { expect, test } from '@jest/globals';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { restoreInPlaceRule } from '../../../../../../src/controllers/cluster/rules/recovery/restore-in-place.rule.ts';
import { rfc3339 } from '../../../../../../src/values/time.ts';
import { nodeIs } from '../../../../../support/builders/leaving-members.ts';
import {
  bootstrapping,
  clusterID,
  bootstrapStatus,
  latched,
  member,
  nameOf,
  noPod,
  noService,
  now,
  observed,
  pod,
  ticket,
  unreachable,
  voter,
  withStatus,
} from '../../../../../support/builders/observed.ts';
import { summarizeVerdict } from '../../../../../support/rule-table.ts';

const setAside = latched({ removed: 'Superseded' });
const left = member('a', voter(), noPod(), setAside, ticket('none'), noService());
const silent = member('b', voter(), unreachable(), pod({ deleting: true }), setAside, ticket('none'), noService());

const ending = (givenUp: readonly string[], second = silent): Observed =>
  observed(
    bootstrapping(left, second),
    nodeIs('b', { ready: false }),
    withStatus({
      bootstrap: { ...bootstrapStatus, size: 1, members: [nameOf('v')], survivors: [nameOf('a')] },
      recoveries: [{ clusterID, time: rfc3339(now), givenUp: givenUp.map(nameOf) }],
    }),
  );

test('the operator waits for the Pod, and nothing else happens', () => {
  expect(summarizeVerdict(restoreInPlaceRule, ending([]))).toMatchObject({ kind: 'wait', reason: 'RecoveringQuorum' });
});

test('while a step is refused, no rule creates a Pod again', () => {
  expect(restoreInPlaceRule.decide(ending(['b']))).toMatchObject({ kind: 'act', lacks: 'everything' });
});

test('a person has given the member up, and the operator cannot read Nodes', () => {
  expect(summarizeVerdict(restoreInPlaceRule, { ...ending(['b']), nodes: {} })?.steps).toContain(
    `ReleasePod ${nameOf('b')}`,
  );
});

test('a person has given the member up: the Pod belongs to the cluster no longer', () => {
  expect(summarizeVerdict(restoreInPlaceRule, ending(['b']))?.steps).toEqual([
    `ReleaseClaim ${nameOf('a')}`,
    `ReleasePod ${nameOf('b')}`,
    `ReleaseClaim ${nameOf('b')}`,
  ]);
});

test('a member leaves the client Service before its Pod is deleted', () => {
  const serving = member('b', voter(), setAside, ticket('none'), noService());
  expect(restoreInPlaceRule.decide(ending([], serving))).toMatchObject({
    steps: [{ kind: 'SetInQuorum', inQuorum: false }, { kind: 'DeletePod' }],
  });
});
