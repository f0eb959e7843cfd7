// Which member is down, how many more the cluster can lose, and when the member is replaced.
import { expect, test } from '@jest/globals';
import { isDown } from '../../../../src/controllers/cluster/assess/down.ts';
import { health } from '../../../../src/controllers/cluster/rules/members/health.ts';
import {
  connectedTo,
  downFor,
  downVoter,
  goingVoter,
  lostVoter,
  nodeIs,
  probing,
  since,
} from '../../../support/fates.ts';
import {
  claim,
  down,
  member,
  members,
  noPod,
  now,
  observed,
  pending,
  pod,
  running,
  unreachable,
  voter,
  withSpec,
  type MemberModifier,
  type Modifier,
  withStatus,
} from '../../../support/observed.ts';
import { madeSince, specChanged } from '../../../support/rollouts.ts';
import { table } from '../../../support/rule-table.ts';

/** a and b are healthy, and report only their connection to each other. */
const two = [member('a', voter(), connectedTo('b')), member('b', voter(), connectedTo('a'))];
const withC = (...modifiers: readonly MemberModifier[]): Modifier =>
  members(...two, member('c', voter(), ...modifiers));
const hash = (podHash: string) => pod({ podHash });
const refused = (): MemberModifier => (m) => ({
  ...m,
  answer: { reachable: false, why: 'ECONNREFUSED', refused: true },
});

const says = (message: string, next: string, action?: string) =>
  ({ kind: 'wait', reason: 'MemberDown', message, next, ...(action && { action }), holds: [] }) as const;
const risk = 'The cluster works, but cannot lose another member.';
const replaced = 'After 5m of downtime, the operator replaces shop-ccccc.';
const minutes = 60_000;

const unreachableC = member('c', voter(), unreachable());

table(health, {
  'all members are healthy': { given: observed() },
  'one of three voters is down': {
    given: observed(withC(down('OOMKilled'))),
    says: says(`${risk} shop-ccccc is not healthy: OOMKilled.`, replaced),
  },
  'one of five voters is down: the cluster can lose one more': {
    given: observed(
      withSpec({ size: 5 }),
      members(...two, member('c', voter()), member('d', voter()), member('e', voter(), down('OOMKilled'))),
    ),
    says: says(
      'The cluster works, and can lose 1 more member. shop-eeeee is not healthy: OOMKilled.',
      'After 5m of downtime, the operator replaces shop-eeeee.',
    ),
  },
  'two of five voters are down: the message has only their names': {
    given: observed(
      withSpec({ size: 5 }),
      members(...two, member('c', voter()), downVoter('d'), member('e', voter(), down('OOMKilled'))),
    ),
    says: says(
      `${risk} shop-ddddd and shop-eeeee are not healthy.`,
      'After 5m of downtime, the operator replaces shop-ddddd and shop-eeeee.',
    ),
  },
  'a member whose PVC is about to be deleted does not wait for replaceAfter': {
    given: observed(withC(noPod(), claim({ deleting: true }))),
    says: says(
      `${risk} shop-ccccc is not healthy: its PVC is being deleted.`,
      'When Kubernetes has deleted the PVC, the operator replaces shop-ccccc.',
    ),
  },
  'with replaceAfter Never a person must repair the member': {
    given: observed(withSpec({ recovery: { replaceAfter: 'Never' } }), withC(down('OOMKilled'))),
    says: says(
      `${risk} shop-ccccc is not healthy: OOMKilled.`,
      'The operator does not replace shop-ccccc, because recovery.replaceAfter is Never.',
      'Repair the member, or set recovery.replaceAfter, for example to 5m.',
    ),
  },
  'the node of the member is not ready': {
    given: observed(withC(unreachable()), nodeIs('c', { ready: false })),
    says: says(`${risk} shop-ccccc is not healthy: no answer within 3 s (its node node-c is not ready).`, replaced),
  },
  'a process that hangs is down when its probes fail': {
    given: observed(withC(unreachable(), pod({ containersReady: false }))),
    says: says(`${risk} shop-ccccc is not healthy: no answer within 3 s.`, replaced),
  },
  'a process that hangs is not down while its probes succeed': {
    given: observed(withC(unreachable()), nodeIs('c', {})),
    says: says(
      `${risk} shop-ccccc is not healthy: no answer within 3 s.`,
      'The operator replaces shop-ccccc only if the probes of the kubelet fail too.',
      'If this lasts, look for a NetworkPolicy that blocks the member. If etcd hangs, restart it: `kubectl -n prod delete pod shop-ccccc`.',
    ),
  },
  'a member that refuses connections, though its Pod runs, is restarting': {
    given: observed(withC(refused()), nodeIs('c', {})),
    says: says(
      `${risk} shop-ccccc is not healthy: etcd does not accept connections yet.`,
      'etcd has just ended or is starting. The kubelet reports this soon.',
    ),
  },
  'a member that starts possibly defragments its database before it listens': {
    given: observed(withC(refused(), pod({ containersReady: false, createdAt: now - 599_000 })), nodeIs('c', {})),
    says: says(
      `${risk} shop-ccccc is not healthy: etcd does not accept connections yet.`,
      'etcd starts. Possibly the member defragments its database first, which can take some minutes.',
    ),
  },
  'after ten minutes, such a member is down': {
    given: observed(withC(refused(), pod({ containersReady: false, createdAt: now - 600_000 })), nodeIs('c', {})),
    says: says(`${risk} shop-ccccc is not healthy: etcd does not accept connections yet.`, replaced),
  },
  'the volume of the member is full': {
    given: observed(withC(down('etcd ended with code 2: write wal: no space left on device', 'DiskFull'))),
    says: says(
      `${risk} shop-ccccc is not healthy: etcd ended with code 2: write wal: no space left on device (its volume is full: raise storage.size).`,
      replaced,
      'Raise storage.size: the volume of shop-ccccc is full.',
    ),
  },
  'where the operator is not allowed to read Nodes, a person must check the node': {
    given: observed(withC(unreachable())),
    says: says(
      `${risk} shop-ccccc is not healthy: no answer within 3 s.`,
      'The operator does not replace shop-ccccc, because the last report of the kubelet was good.',
      'Check the node yourself. To let the operator read Nodes, set rbac.clusterRead=true in the Helm chart.',
    ),
  },
  'a member that others are connected to is not replaced': {
    given: observed(members(member('a', voter(), connectedTo('b', 'c')), downVoter('c'), member('b', voter()))),
    says: says(
      `${risk} shop-ccccc is not healthy: etcd ended with code 1 (Error).`,
      'The operator does not replace shop-ccccc, because other members report working connections.',
    ),
  },
  'only the operator does not reach a member': {
    given: observed(members(member('a', voter(), connectedTo('b', 'c')), member('b', voter()), unreachableC)),
    says: says(
      `${risk} shop-ccccc is not healthy: no answer within 3 s.`,
      'The operator does not replace shop-ccccc, because other members report working connections.',
      'If this lasts, look for a NetworkPolicy that blocks the operator, or a missing route to the Pod.',
    ),
  },
  'a node was lost a moment ago, and other members still report connections': {
    given: observed(
      members(member('a', voter(), connectedTo('b', 'c')), member('b', voter()), unreachableC),
      nodeIs('c', { ready: false }),
    ),
    says: says(
      `${risk} shop-ccccc is not healthy: no answer within 3 s (its node node-c is not ready).`,
      'The operator does not replace shop-ccccc, because other members report working connections.',
    ),
  },
  'a member that others report as connected is down when their probes fail for long': {
    given: observed(
      members(member('a', voter(), probing({ c1: 9 }, 'b', 'c')), downVoter('c'), member('b', voter())),
      since('unproven a1 c1', 45_000),
    ),
    says: says(`${risk} shop-ccccc is not healthy: etcd ended with code 1 (Error).`, replaced),
  },
  'until the probes decide, the member is not replaced': {
    given: observed(
      members(member('a', voter(), probing({ c1: 9 }, 'b', 'c')), downVoter('c'), member('b', voter())),
      since('unproven a1 c1', 44_999),
    ),
    says: says(
      `${risk} shop-ccccc is not healthy: etcd ended with code 1 (Error).`,
      'Other members are possibly still connected to shop-ccccc. The operator knows that within two minutes.',
    ),
  },
  'a member that others report as disconnected, but whose probes succeed, is not replaced': {
    given: observed(
      members(member('a', voter(), probing({ c1: 9 }, 'b')), downVoter('c'), member('b', voter())),
      since('probes a1 c1 9', 10_000),
    ),
    says: says(
      `${risk} shop-ccccc is not healthy: etcd ended with code 1 (Error).`,
      'The operator does not replace shop-ccccc, because other members report working connections.',
    ),
  },
  'where no voter reports its connections, no member is replaced': {
    given: observed(members(member('a', voter()), member('b', voter()), downVoter('c'))),
    says: says(
      `${risk} shop-ccccc is not healthy: etcd ended with code 1 (Error).`,
      'The operator does not replace shop-ccccc, because no healthy member reports its connections.',
      'Look for a NetworkPolicy that blocks port 2381 between the operator and the members.',
    ),
  },
  'a member that cannot run because of the spec is not replaced': {
    given: observed(
      withC(pending('its image etcd:v9 cannot be pulled'), unreachable(), madeSince),
      specChanged,
      since('unstarted shop-ccccc', 20_000),
    ),
    says: says(
      `${risk} shop-ccccc is not healthy: its image etcd:v9 cannot be pulled.`,
      'The operator does not replace shop-ccccc, because no healthy member has the same spec: a new member would fail too.',
      'Fix or revert the spec.',
    ),
  },
  'the last member of a rollout is reported by the rule `rollout`, by its name in the status': {
    given: observed(
      members(member('a', voter()), member('b', voter()), downVoter('c')),
      withStatus({ rollout: { updated: 3, member: 'shop-ccccc' } }),
    ),
  },
  'a member that restarts for a new spec is reported by the rule `rollout`': {
    given: observed(
      members(
        member('a', voter(), hash('of the old spec')),
        member('b', voter()),
        member('c', voter(), pending('its container is being created'), unreachable()),
      ),
      since('unstarted shop-ccccc', 19_999),
    ),
  },
  'a member whose data differs is not replaced': {
    given: observed(withC(down('found data inconsistency with peers', 'DataDiffers'))),
    says: says(
      `${risk} shop-ccccc is not healthy: found data inconsistency with peers.`,
      'The operator does not replace shop-ccccc, because a person must decide which data is right.',
    ),
  },
  'a member that answers is not replaced': {
    given: observed(withC(running({ linearizable: false, linearizableError: 'no leader' }))),
    says: says(
      `${risk} shop-ccccc is not healthy: no leader.`,
      'The operator does not replace shop-ccccc, because etcd still answers.',
    ),
  },
  'two members with different prospects': {
    given: observed(
      withSpec({ size: 5 }),
      members(...two, member('c', voter()), downVoter('d'), member('e', voter(), running({ linearizable: false }))),
    ),
    says: says(
      `${risk} shop-ddddd and shop-eeeee are not healthy.`,
      'The operator does not replace shop-eeeee, because etcd still answers. After 5m of downtime, the operator replaces shop-ddddd.',
    ),
  },
  'members that leave are reported by the rule `departures`': {
    given: observed(
      withSpec({ size: 5 }),
      members(...two, lostVoter('c'), downVoter('d'), goingVoter('e')),
      downFor('d', 5 * minutes),
    ),
  },
});

test.each([
  ['from now on, at the first look', observed(withC(down())), now + 5 * minutes],
  ['from the first look on, at later looks', observed(withC(down()), downFor('c', minutes)), now + 4 * minutes],
  [
    'for the first of two members',
    observed(
      withSpec({ size: 5 }),
      members(...two, member('c', voter()), downVoter('d'), downVoter('e')),
      downFor('e', minutes),
    ),
    now + 4 * minutes,
  ],
  [
    'never, with replaceAfter Never',
    observed(withSpec({ recovery: { replaceAfter: 'Never' } }), withC(down())),
    undefined,
  ],
])('the status says when the member is replaced: %s', (_, o, until) => {
  expect(health.decide(o)).toMatchObject(until === undefined ? {} : { until });
  expect(health.decide(o)).toHaveProperty('kind', 'wait');
  if (until === undefined) expect(health.decide(o)).not.toHaveProperty('until');
});

test.each([
  ['a member that starts is not down for ten minutes, because it possibly defragments its database', 599_000, false],
  ['after that, it is down', 600_000, true],
])('%s', (_, age, is) => {
  const starting = pod({ containersReady: false, createdAt: now - age });
  const o = observed(withC(refused(), starting), nodeIs('c', {}));
  expect(o.members.map((m) => isDown(o, m))).toEqual([false, false, is]);
});
