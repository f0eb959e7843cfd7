// How the first member of a new cluster gets the data of a snapshot.
import { describe, expect, test } from '@jest/globals';
import {
  desiredRestorePod,
  restorePodHash,
  type RestorePodInput,
} from '../../../../../../src/controllers/cluster/desired/restore-pod.ts';
import type { RestorePodFacts } from '../../../../../../src/controllers/cluster/observed/restore/restore.ts';
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { restorePodInput } from '../../../../../../src/controllers/cluster/rules/recovery/pod-input.ts';
import { restoreRule as rule } from '../../../../../../src/controllers/cluster/rules/recovery/restore.rule.ts';
import { retainedRule } from '../../../../../../src/controllers/cluster/rules/recovery/retained.rule.ts';
import { annotations } from '../../../../../../src/crd/labels.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import { foundSnapshot, fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import {
  bootstrapping,
  claim,
  bootstrapStatus,
  awaitingTicket,
  latch,
  member,
  nameOf,
  pod,
  noPod,
  now,
  observed,
  beforeBootstrap,
  withSpec,
  withStatus,
} from '../../../../../support/builders/observed.ts';
import { retainedClaimsOf, withRetained, retainedObject } from '../../../../../support/builders/retained.ts';
import { summarizeVerdict, testRuleTable } from '../../../../../support/rule-table.ts';

const bootstrap = { ...bootstrapStatus, size: 1, members: [nameOf('a')], restore: fromSnapshot };

const born = (...all: readonly ObservedMember[]): Observed =>
  observed(
    bootstrapping(...all),
    withSpec({ bootstrap: { restore: fromSnapshot } }),
    withStatus({ bootstrap }),
    (o) => ({
      ...o,
      restore: foundSnapshot,
    }),
  );

const waiting = member('a', noPod(), latch({ version: '3.6.16', restored: { state: 'pending' } }));
const restored = latch({ version: '3.6.16', restored: { state: 'done', manifest: 'nightly.json' } });

function inputOf(o: Observed, m: ObservedMember): RestorePodInput {
  const input = restorePodInput(o, bootstrap, m);
  if (input === undefined) throw new Error('the source is not known');
  return input;
}

const podHash = restorePodHash(inputOf(born(waiting), waiting));

const withPod = (m: ObservedMember, changes: Partial<RestorePodFacts> = {}): ObservedMember => ({
  ...m,
  restorePod: { uid: 'r', deleting: false, podHash, createdAt: now, state: 'working', message: '', ...changes },
});

const settings = desiredRestorePod(inputOf(born(waiting), waiting)).metadata?.annotations?.[annotations.settingsHash];
const starting = { since: now, hasBegun: false, words: '', settings: settings ?? '' };

const holds = rulesBlockedBy(['running members']);

testRuleTable(rule, {
  'a cluster without a snapshot starts in another way': { given: observed(bootstrapping(member('a'))) },
  'first the PVC, with a note that keeps the member from starting': {
    given: born(),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: ['CreateClaim shop-aaaaa', 'ApplyService shop-aaaaa'] },
  },
  'then the Pod that restores': {
    given: born(waiting),
    expected: { kind: 'act', reason: 'RestoringSnapshot', steps: ['CreateRestorePod shop-aaaaa'] },
  },
  'no member starts meanwhile': {
    given: born(withPod(waiting)),
    expected: { kind: 'wait', reason: 'RestoringSnapshot', holds },
    names: ['shop-aaaaa'],
  },
  'an edit of the spec begins again': {
    given: born(withPod(waiting, { podHash: 'other' })),
    expected: { kind: 'act', reason: 'RestoringSnapshot', steps: ['DeleteRestorePod shop-aaaaa'] },
  },
  'a Pod that waits with other settings is replaced': {
    given: born(withPod(waiting, { wait: { ...starting, settings: 'other' } })),
    expected: { kind: 'act', reason: 'RestoringSnapshot', steps: ['DeleteRestorePod shop-aaaaa'] },
  },
  'a Pod that waits with the same settings stays': {
    given: born(withPod(waiting, { wait: starting })),
    expected: { kind: 'wait', reason: 'RestoringSnapshot', holds },
  },
  'other settings do not discard a download between two containers': {
    given: born(withPod(waiting, { wait: { ...starting, hasBegun: true, behind: 'mesh', settings: 'other' } })),
    expected: { kind: 'wait', reason: 'RestoringSnapshot', holds },
  },
  'but they do if the next container cannot start': {
    given: born(withPod(waiting, { wait: { ...starting, hasBegun: true, words: 'ErrImagePull', settings: 'other' } })),
    expected: { kind: 'act', reason: 'RestoringSnapshot', steps: ['DeleteRestorePod shop-aaaaa'] },
  },
  'a Pod that waits for five minutes without a word needs a person': {
    given: born(withPod(waiting, { wait: { ...starting, since: now - 300_000, behind: 'mesh' } })),
    expected: { kind: 'stalled', reason: 'RestoreFailed', holds },
  },
  'a PVC without a volume follows the storage of the spec': {
    given: born(withPod(claim({ phase: 'Pending', storageHash: 'other' })(waiting))),
    expected: {
      kind: 'act',
      reason: 'CreatingMembers',
      steps: ['DeleteRestorePod shop-aaaaa', 'DeleteClaim shop-aaaaa'],
    },
  },
  'a PVC with a volume stays': {
    given: born(withPod(claim({ phase: 'Bound', storageHash: 'other' })(waiting))),
    expected: { kind: 'wait', reason: 'RestoringSnapshot', holds },
  },
  'the snapshot is noted when the data is there': {
    given: born(withPod(waiting, { state: 'done', manifest: 'nightly.json' })),
    expected: { kind: 'act', reason: 'RestoringSnapshot', steps: ['Latch shop-aaaaa'] },
  },
  'the member starts alone, and with a ticket that never starts it empty': {
    given: born(member('a', awaitingTicket(), restored)),
    expected: {
      kind: 'act',
      reason: 'StartingMembers',
      steps: ['RecordBootstrap shop-aaaaa', 'Latch shop-aaaaa', 'WriteTicket shop-aaaaa', 'TouchPod shop-aaaaa'],
    },
  },
});

test.each([[['shop-x']], [['shop-x', 'shop-y']]])(
  'a failed copy of %j asks for a correction before any loss',
  (survivors) => {
    const failed = withPod(waiting, { state: 'failed', message: 'copy ended with code 128' });
    const record = { ...bootstrapStatus, size: 1, members: [nameOf('a')], survivors };
    const o = withStatus({ bootstrap: record })(born(failed));
    const input = restorePodInput(o, record, failed);
    const current = withPod(waiting, {
      ...failed.restorePod,
      podHash: input === undefined ? '' : restorePodHash(input),
    });
    const retained = survivors.map((name) => retainedObject('Claim', 'x', { name }));
    const verdict = rule.decide({ ...o, members: [current], retained });
    expect(verdict).toMatchObject({ kind: 'stalled', action: expect.stringContaining('`backup.agent`') });
    expect(Object(verdict).action).toMatchSnapshot();
  },
);

test('a recovered member that finds no node for long gets a command that begins again', () => {
  const stranded = member('a', restored, pod({ unschedulableSince: now - 3_600_000, createdAt: now - 3_600_000 }));
  const bootstrap = { ...bootstrapStatus, size: 1, members: [nameOf('a')], survivors: ['shop-x'] };
  const o = withStatus({ bootstrap, recoveries: [{ clusterID: 'c1', time: '2026-01-01T00:00:00Z' }] })(born(stranded));
  const verdict = rule.decide({ ...o, retained: [retainedObject('Claim', 'x', { name: 'shop-x' })] });
  expect(verdict).toMatchObject({ kind: 'stalled', action: expect.stringContaining('delete pvc/shop-aaaaa pod/') });
});

test('the restored member uses TLS from its first start: with users in its data, the operator has no other access', () => {
  const verdict = rule.decide(withSpec({ tls: tlsSpec('Require', 'Require') })(born()));
  const [step] = verdict?.kind === 'act' ? verdict.steps : [];
  const notes = { [annotations.peerTLS]: 'On', [annotations.clientTLS]: 'Require' };
  expect(step).toMatchObject({ kind: 'CreateClaim', claim: { metadata: { annotations: notes } } });
});

describe('while the node of the Pod that restores does not answer', () => {
  const silent = { gone: false, ready: false, cordoned: false };
  const taint = 'kubectl taint node node-a node.kubernetes.io/out-of-service=nodeshutdown:NoExecute';

  test.each([false, true])('the status says so, and how to continue: deleting %s', (deleting) => {
    const o = { ...born(withPod(waiting, { node: 'node-a', deleting })), nodes: { 'node-a': silent } };
    expect(rule.decide(o)).toMatchObject({ kind: 'wait', action: expect.stringContaining(taint) });
    expect(rule.decide(o)?.message).toMatchSnapshot();
  });
});

test('a PVC that got the data of a snapshot is never deleted as unused', () => {
  const noted = retainedObject('Claim', 'q', {
    latch: { version: '3.6.16', restored: { state: 'done', manifest: 'nightly.json' } },
  });
  expect(summarizeVerdict(retainedRule, observed(beforeBootstrap, withRetained(noted)))?.reason).toBe('RetainedPVCs');
});

test('a PVC that got only a part of the data is deleted: no member can use it', () => {
  const half = retainedObject('Claim', 'q', { latch: { version: '3.6.16', restored: { state: 'pending' } } });
  expect(summarizeVerdict(retainedRule, observed(beforeBootstrap, withRetained(half)))?.reason).toBe(
    'DeletingUnusedPVCs',
  );
});

test('beside old PVCs, the action says how to start with the snapshot', () => {
  const asked = retainedRule.decide(
    observed(
      beforeBootstrap,
      withRetained(...retainedClaimsOf('q')),
      withSpec({ bootstrap: { restore: fromSnapshot } }),
    ),
  );
  expect(asked?.action).toContain('spec.bootstrap.restore');
});

test('the volume of an old member is only read, and its data starts alone on a copy', () => {
  const input = { ...inputOf(born(waiting), waiting), survivor: nameOf('q') };
  const { spec } = desiredRestorePod(input);
  const containers = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
  expect(containers.map(({ name }) => name)).toEqual(['copy', 'etcd', 'save', 'restore', 'finish']);
  const mounts = containers.flatMap(({ name, volumeMounts = [] }) => volumeMounts.map((mount) => ({ name, mount })));
  const old = mounts.filter(({ mount }) => mount.name === 'survivor');
  expect(old).toEqual([
    { name: 'copy', mount: { name: 'survivor', mountPath: '/run/etcd-operator/survivor', readOnly: true } },
  ]);
  const forced = containers.filter(({ args = [] }) => args.includes('--force-new-cluster'));
  expect(forced).toMatchObject([{ name: 'etcd', restartPolicy: 'Always' }]);
  expect(forced[0]?.args).toContain('--data-dir=/var/lib/etcd/copy-t');
  expect(forced[0]?.args).toContain('--client-cert-auth');
});

test('only the container that downloads has the credentials, and no Service selects the Pod', () => {
  const o = born(waiting);
  const s3 = { bucket: 'backups', pathStyle: false, credentialsSecret: 'keys' };
  const location = { destination: { type: 'S3' as const, s3 }, manifest: 'm.json' };
  const { metadata, spec } = desiredRestorePod({ ...inputOf(o, waiting), location });
  const mounts = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map(({ name, volumeMounts = [] }) => [
    name,
    ...volumeMounts.map((mount) => mount.name),
  ]);
  expect(mounts).toEqual([
    ['fetch', 'data', 'credentials'],
    ['restore', 'data'],
    ['finish', 'data'],
  ]);
  expect(Object.keys(metadata?.labels ?? {})).toEqual([
    'app.kubernetes.io/managed-by',
    'app.kubernetes.io/name',
    'etcdoperator.dev/part-of',
    'etcdoperator.dev/cluster',
    'etcdoperator.dev/restores',
  ]);
  expect(spec).toMatchObject({ restartPolicy: 'Never', automountServiceAccountToken: false });
});

test('each new etcd cluster starts above all revisions before, also with the same old data', () => {
  const jumpAfter = (times: number, survivors?: readonly string[]): string => {
    const recoveries = Array.from({ length: times }, () => ({ clusterID: 'c0', time: '2026-01-01T00:00:00Z' }));
    const input = restorePodInput(
      withStatus({ recoveries })(born(waiting)),
      { ...bootstrap, ...(survivors && { survivors: [...survivors] }) },
      waiting,
    );
    const { initContainers = [] } = (input && desiredRestorePod(input).spec) ?? {};
    const args = initContainers.flatMap((container) => [...(container.command ?? []), ...(container.args ?? [])]);
    return args.find((arg) => arg.startsWith('--bump-revision=')) ?? '';
  };
  expect([0, 1, 2].map((times) => jumpAfter(times))).toEqual([
    '--bump-revision=1000000000',
    '--bump-revision=2000000000',
    '--bump-revision=4000000000',
  ]);
  // The operator notes a recovery of quorum before it copies the data.
  expect([1, 2].map((times) => jumpAfter(times, [nameOf('q')]))).toEqual([
    '--bump-revision=1000000000',
    '--bump-revision=2000000000',
  ]);
});

test('a restore starts above the highest raft index in the status', () => {
  const highestRaftIndex = 2 ** 50;
  expect(inputOf(withStatus({ highestRaftIndex })(born(waiting)), waiting).replacedIndex).toBe(highestRaftIndex);
  expect(inputOf(withStatus({ highestRevision: 5e9 })(born(waiting)), waiting).replacedRevision).toBe(5e9);
});
