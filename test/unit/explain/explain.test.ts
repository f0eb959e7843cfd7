// The explanation of an observation: the plan, its steps, the answer of each rule, the conditions and the members.
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { planCluster, rules, type Plan } from '../../../src/controllers/cluster/plan.ts';
import { wait, waitUntil } from '../../../src/controllers/cluster/rules/shared/rule.ts';
import { dumpOf, readDump } from '../../../src/explain/dump.ts';
import { explain } from '../../../src/explain/explain.ts';
import { formatPlan, summarizePlan } from '../../../src/explain/plan.ts';
import { explainRules } from '../../../src/explain/rules.ts';
import { formatMinutesSeconds, formatTable } from '../../../src/values/table.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { Service } from '../../../src/kube/objects.ts';
import { operatorVersion } from '../../../src/version.ts';
import {
  ticket,
  noService,
  latched,
  claim,
  down,
  member,
  members,
  nameOf,
  noPod,
  now,
  observed,
  pod,
  running,
  beforeBootstrap,
  voter,
  withoutQuorum,
  withSpec,
  type Modifier,
} from '../../support/builders/observed.ts';
import { refusedAct } from '../../support/builders/refusals.ts';

const explainPlan = (o: Observed, plan: Plan): string[] => formatPlan(summarizePlan(o, plan));
const explained = (o: Observed): string => explain(dumpOf(o));

/** The lines below a heading, without their indent. */
function section(text: string, heading: string): string[] {
  const [, after = ''] = `\n\n${text}`.split(`\n\n${heading}\n`);
  const [lines = ''] = after.split('\n\n');
  return lines
    .trimEnd()
    .split('\n')
    .map((line) => line.slice(2));
}

const answers = (o: Observed): Record<string, string> =>
  Object.fromEntries(explainRules(o).answers.map(({ name, answer }) => [name, answer]));

/** b is down, and its Pod already has the readiness gate False. */
const oneDown = members(
  member('a', voter()),
  member('b', voter(), down(), pod({ inQuorum: false, ready: false })),
  member('c', voter()),
);

const paused = withSpec({ paused: true });
const refused: Modifier = (o) => ({ ...o, refusals: refusedAct('ApplyingServices', 'quota exceeded') });
const withoutServices: Modifier = (o) => ({ ...o, services: [] });
const bPodGone: Modifier = (o) => ({
  ...o,
  members: o.members.map((m) => (m.name === nameOf('b') ? noPod()(m) : m)),
});

const broken: Modifier = (o) => {
  const { metadata: _, ...cluster } = o.cluster;
  return { ...o, cluster: Object.defineProperty(cluster, 'metadata', { get: () => throwing() }) };
};

function throwing(): never {
  throw new Error('no metadata');
}

describe('the plan', () => {
  test.each<[string, readonly Modifier[]]>([
    ['settled', []],
    ['that acts', [withSpec({ size: 5 })]],
    ['that waits', [oneDown]],
    ['that is stalled', [withSpec({ version: '9.9.9' })]],
    ['of a new cluster', [beforeBootstrap]],
    ['without quorum', [withoutQuorum]],
  ])('%s is the one of the operator, in the same words', (_, modifiers) => {
    const o = observed(...modifiers);
    const { kind, reason, message } = planCluster(o);
    const [headline, words] = section(explained(o), 'Plan');
    expect(headline).toBe(`${kind[0]?.toUpperCase() ?? ''}${kind.slice(1)} ${reason}`);
    expect(words).toBe(message);
  });

  test.each([
    [240_000, 'Until 2026-01-01T00:04:00Z (4 min after this reconcile).'],
    [-1_000, 'Until 2025-12-31T23:59:59Z (1 s before this reconcile).'],
  ])('says until when the operator waits: %d ms', (ms, sentence) => {
    const held = waitUntil(now + ms, wait('MemberDown', 'shop-bbbbb: it has no Pod.'));
    expect(explainPlan(observed(), { ...held, held: [] })).toEqual([
      'Wait MemberDown',
      'shop-bbbbb: it has no Pod.',
      sentence,
    ]);
  });

  test('has impact, next step and action on lines of their own, and other problems with their action', () => {
    const held = wait('MemberDown', 'b is down.', { next: 'c takes over.', action: 'Look at b.' });
    const other = wait('NoSpace', 'The database is full.', { action: 'Delete keys.' });
    expect(explainPlan(observed(), { ...held, held: [other] })).toEqual([
      'Wait MemberDown',
      'b is down.',
      'c takes over.',
      'Look at b.',
      'Also: NoSpace: The database is full. Delete keys.',
    ]);
  });

  test('has the conditions that a refusal causes', () => {
    expect(explained(observed(withoutServices, refused))).toMatch(/^ {2}Degraded +True +Forbidden .*quota exceeded/m);
  });

  test('says what was refused', () => {
    const lines = section(explained(observed(oneDown, withoutServices, refused)), 'Plan');
    expect(lines).toContain('Refused at the last attempt: ApplyingServices: quota exceeded');
  });
});

/** The operator has seen b down for this time, and the other members are not connected to b. */
function downFor(ms: number): Modifier {
  return (o) => ({
    ...o,
    members: o.members.map((m) => (m.name === nameOf('b') ? m : running({ activePeers: ['a1', 'c1'] })(m))),
    earlier: { now: now - 250, numbersAt: now, learners: {}, since: { 'down b1': now - ms } },
  });
}

function gaveTraffic(service: Service): Service {
  const { metadata, spec } = service;
  if (metadata?.name !== 'shop-client') return service;
  const notes = { 'etcdoperator.dev/given': 'fields:externalTrafficPolicy' };
  return {
    ...service,
    metadata: { ...metadata, uid: 'service', annotations: notes },
    spec: { ...spec, externalTrafficPolicy: 'Local' },
  };
}

describe('the steps', () => {
  test('say what each step writes', () => {
    expect(section(explained(observed(withSpec({ size: 5 }))), 'Steps')).toMatchSnapshot();
  });

  test('say what the spec no longer sets on a PVC', () => {
    const gave = claim({ labels: { team: 'x' }, annotations: { 'etcdoperator.dev/given': 'labels:team' } });
    const o = observed(members(member('a', voter(), gave), member('b', voter()), member('c', voter())));
    expect(section(explained(o), 'Steps')).toMatchSnapshot();
  });

  test('say what the spec no longer sets on a Service', () => {
    const o = observed((all) => ({ ...all, services: all.services.map(gaveTraffic) }));
    expect(section(explained(o), 'Steps')).toMatchSnapshot();
  });

  test('have no section if the plan has none', () => {
    expect(explained(observed())).not.toContain('Steps');
  });
});

describe('the rules', () => {
  test('are all there, in their order', () => {
    const names = section(explained(observed()), 'Rules, in order').map((line) => line.split(' ')[0]);
    expect(names).toEqual(rules.map(({ name }) => name));
  });

  test('have nothing to do in a settled cluster', () => {
    expect(new Set(Object.values(answers(observed())))).toEqual(new Set(['has nothing to do']));
  });

  test('that wait say which rules they hold back, and those say what they would do alone', () => {
    const answer = answers(observed(paused, withSpec({ paused: true, size: 5 })));
    expect(answer['pause']).toMatch(/^waits Paused: .* Holds back all other rules\.$/);
    expect(answer['scale']).toMatch(/^not asked: held back by pause; alone it acts CreatingMembers: /);
    expect(answer['budget']).toBe('not asked: held back by pause');
  });

  test('after the one that acts are not asked', () => {
    const answer = answers(observed(withoutServices, oneDown));
    expect(answer['services']).toMatch(/^acts ApplyingServices: /);
    expect(answer['pods']).toBe('not asked: services goes first');
    expect(answer['health']).toMatch(/^not asked: services goes first; alone it waits MemberDown: /);
  });

  test('that a refused act holds back say so', () => {
    const answer = answers(observed(withoutServices, withSpec({ size: 5 }), refused));
    expect(answer['scale']).toMatch(/^held back by the refusal of ApplyingServices; alone it acts CreatingMembers/);
  });

  test('that repair go before a refused act', () => {
    const answer = answers(observed(withoutServices, bPodGone, refused));
    expect(answer['services']).toMatch(
      /^acts ApplyingServices: .* The last attempt was refused: quota exceeded\. CreatingPods goes first\.$/,
    );
    expect(answer['pods']).toMatch(/^acts CreatingPods: /);
  });

  test('that throw show their fault, and the plan is that of a fault', () => {
    const o = observed(broken);
    const { plan, answers } = explainRules(o);
    expect(plan).toMatchObject({ kind: 'stalled', reason: 'Bug' });
    expect(answers.filter(({ answer }) => answer === 'has a FAULT: no metadata')).toHaveLength(1);
    expect(explained(observed(brokenRoles))).toContain('Members\n  name');
  });
});

/** A rule throws, and the section of the members does not. */
const brokenRoles: Modifier = (o) => ({
  ...o,
  services: new Proxy([], { get: () => throwing() }),
});

describe('the members', () => {
  test('have their own role, also beside a member that has left and whose PVC stays', () => {
    const left = member('a', latched({ removed: 'Scaled' }), ticket('none'), noService(), noPod());
    const lines = section(explained(observed(members(left, member('b', voter()), member('c', voter())))), 'Members');
    const roles = lines.filter((line) => line.startsWith('shop-')).map((line) => line.split(/ {2,}/)[2]);
    expect(roles).toEqual(['removed, not listed', 'voter', 'voter']);
  });

  test('are a table, with the problems of each member below its row', () => {
    const lines = section(explained(observed(oneDown, downFor(400_000))), 'Members');
    expect(lines).toMatchSnapshot();
  });

  test('of a new cluster are `none`', () => {
    expect(section(explained(observed(beforeBootstrap)), 'Members')).toEqual(['none']);
  });
});

test('the conditions are those of the status', () => {
  const lines = section(explained(observed(oneDown)), 'Conditions of the status');
  expect(lines.map((line) => line.split(/ +/).slice(0, 3).join(' '))).toEqual([
    'Ready False MemberDown',
    'Reconciling True MemberDown',
    'Stalled False NotStalled',
    'Available True QuorumServes',
    'UpToDate True SpecRuns',
    'Degraded True MembersUnhealthy',
    'Members ready: 2/3.',
  ]);
});

test('there is a section for other facts that decisions depend on', () => {
  const o: Observed = {
    ...observed(downFor(90_000)),
    nodes: { 'node-a': { gone: false, ready: false, cordoned: true, zone: 'z1' } },
    taken: [{ object: 'Service/shop-client', owner: 'without an owner' }],
    foreign: [{ id: 'f1', name: '', peerURLs: ['http://else:2380'], isLearner: true }],
    protection: 'absent',
    restart: { at: now, operations: ['now'], ignoresWindows: true },
  };
  expect(section(explained(o), 'Other facts')).toEqual([
    'Membership list: shop-aaaaa (a1), shop-bbbbb (b1), shop-ccccc (c1)',
    'Member that this operator did not create: never started (f1, learner) at http://else:2380',
    'Seen at every reconcile for 1 min 30 s: down b1',
    'Node node-a: not ready, cordoned, zone z1',
    'EtcdOperation now asks for a restart of all Pods from before 2026-01-01T00:00:00Z, also outside maintenance windows',
    'Name taken by another object: Service/shop-client, without an owner',
    'Admission policy for deletionProtection: absent',
  ]);
});

test('the brief form begins with the plan, and has only the rules with something to say', () => {
  const text = explain(dumpOf(observed(paused, withoutServices)), 'brief');
  expect(text).toMatch(/^Plan\n {2}\w+ Paused\n/);
  expect(section(text, 'Rules, in order')).toEqual([
    expect.stringContaining('Paused'),
    expect.stringMatching(/^services +not asked: .*alone it acts ApplyingServices/),
  ]);
  expect(text).toContain(`Not shown: ${String(rules.length - 2)} rules with nothing to do`);
  expect(text).not.toContain('Other facts');
});

test('the last lines name the release that wrote the dump, if this is another one', () => {
  const text = explain({ ...dumpOf(observed()), operator: '0.0.9' });
  expect(text).toContain(
    `prod/shop at 2026-01-01T00:00:00Z, observed by operator 0.0.9\nExplained by operator ${operatorVersion}`,
  );
  expect(explained(observed())).not.toContain('Explained by');
});

test('a saved dump is explained', () => {
  const dump = readDump(readFileSync('test/fixtures/dump-member-down.json', 'utf8'));
  const text = explain(dump);
  for (const heading of ['Rules, in order', 'Members', 'Other facts']) expect(text).toContain(`\n\n${heading}\n`);
  expect(section(text, 'Members').join()).toContain('problem: ');
  for (const { name } of rules) {
    expect(text).toMatch(new RegExp(`^ {2}${name} +[a-z]`, 'm'));
  }
});

describe('columns', () => {
  test('are as wide as their widest cell', () => {
    expect(
      formatTable([
        ['a', 'bb', 'c'],
        ['aaa', 'b', ''],
      ]),
    ).toEqual(['a    bb  c', 'aaa  b']);
  });

  test.each([
    [0, '0 s'],
    [59_600, '1 min'],
    [90_000, '1 min 30 s'],
  ])('%d ms are %s', (ms, words) => {
    expect(formatMinutesSeconds(ms)).toBe(words);
  });
});
