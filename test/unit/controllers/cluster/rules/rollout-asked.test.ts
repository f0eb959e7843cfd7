// An EtcdOperation asks for a restart: all members with an older Pod restart, by the same rules as for a change of the spec.
import { rollout } from '../../../../../src/controllers/cluster/rules/change/rollout.ts';
import {
  member,
  members,
  observed,
  unreachable,
  voter,
  withSpec,
  type Modifier,
} from '../../../../support/builders/observed.ts';
import { now, old, restarts, waits, closedUntil2, asked, made } from '../../../../support/builders/rollouts.ts';
import { table } from '../../../../support/rule-table.ts';
import { at, wants } from '../../../../support/builders/versions.ts';

const aged = (...seconds: readonly [number, number, number]): Modifier =>
  members(now('a', made(seconds[0])), now('b', made(seconds[1])), now('c', made(seconds[2])));
const ignoring = asked({ ignoresWindows: true });
const versions = (a: string, b: string, c: string): Modifier =>
  members(at(a, 'a', {}, made(-60)), at(b, 'b', {}, made(-60)), at(c, 'c', {}, made(-60)));

/** Five seconds ago. */
const switched: Modifier = (o) => ({
  ...o,
  auth: { at: o.now, entries: [{ kind: 'Enabled' }], passwords: {} },
  authNotes: { uid: 'notes', owners: [], clusterID: 'c1', made: [], passwords: {}, switchedAt: o.now - 5_000 },
});

table(rollout, {
  'members restart after authentication was turned on, because open watches have no user': {
    given: observed(aged(-60, -60, -60), switched),
    says: restarts('shop-bbbbb'),
    printed: true,
  },
  'a follower restarts first': {
    given: observed(aged(-60, -60, -60), asked()),
    says: restarts('shop-bbbbb'),
    printed: true,
  },
  'a member that restarted after the request does not restart again': {
    given: observed(aged(-60, -4, -60), asked()),
    says: restarts('shop-ccccc'),
  },
  'a Pod from the same second as the request counts as older': {
    given: observed(aged(-60, -5, -4), asked()),
    says: restarts('shop-bbbbb'),
    mentions: ['2 of 3'],
  },
  'the leader hands over before its restart': {
    given: observed(aged(-60, -4, -4), asked()),
    says: { kind: 'act', reason: 'MovingLeader', steps: ['MoveLeader shop-bbbbb'] },
  },
  'all members have restarted': { given: observed(aged(-4, -4, -4), asked()) },
  'without a request, no member restarts because of its age': { given: observed(aged(-60, -60, -60)) },
  'the next member waits until the first is back': {
    given: observed(
      members(now('a', made(-60)), now('b', made(-4), unreachable()), now('c', made(-60))),
      asked({ operations: ['nightly', 'urgent'] }),
    ),
    says: waits('RollingOut'),
    names: ['shop-bbbbb'],
  },
  'the restart waits for a maintenance window': {
    given: observed(closedUntil2, aged(-60, -4, -60), asked({ operations: ['nightly', 'urgent'] })),
    says: waits('WaitingForWindow'),
    waitsMs: 7_200_000,
    printed: true,
  },
  'an operation that ignores windows does not wait': {
    given: observed(closedUntil2, aged(-60, -60, -60), asked({ ignoresWindows: true })),
    says: restarts('shop-bbbbb'),
  },
  'an operation that ignores windows also applies a pending change of the spec': {
    given: observed(closedUntil2, members(old('a', made(-60)), old('b', made(-60)), now('c', made(-4))), ignoring),
    says: restarts('shop-bbbbb'),
    mentions: ['2 of 3'],
  },
  'an operation that ignores windows also applies a pending version': {
    given: observed(closedUntil2, versions('3.6.15', '3.6.15', '3.6.15'), wants('3.6.16'), ignoring),
    says: { ...restarts('shop-bbbbb'), reason: 'RestartingMember', steps: ['Latch shop-bbbbb', 'EvictPod shop-bbbbb'] },
    mentions: ['3.6.16'],
  },
  'after the operation, the rest of the upgrade waits for a window': {
    given: observed(closedUntil2, versions('3.6.16', '3.6.16', '3.6.15'), wants('3.6.16')),
    says: waits('WaitingForWindow'),
    names: ['shop-ccccc'],
    waitsMs: 7_200_000,
  },
  'a pause of the rollout stops the restart': {
    given: observed(withSpec({ rollout: { paused: true } }), aged(-60, -4, -4), asked({ ignoresWindows: true })),
    says: waits('RolloutPaused'),
    names: ['shop-aaaaa'],
  },
  'a pending change of the spec is named first': {
    given: observed(members(old('a', made(-60)), old('b', made(-60)), now('c', made(-4))), asked()),
    says: restarts('shop-bbbbb'),
  },
  'the only voter is replaced instead': {
    given: observed(withSpec({ size: 1 }), members(member('a', voter(), made(-60))), asked()),
  },
});
