// Each invariant can fail: a faulty operator violates it in a combination in which the real one does not.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { podKind, secretKind } from '../../../src/kube/objects.ts';
import { wholeQuantity } from '../../../src/values/quantity.ts';
import { at, TestEnv } from '../../support/loop/loop.ts';
import { sampleOf } from '../../support/sampling.ts';
import { parseCombination } from './combinations.ts';
import { otherDomain } from './domain.ts';
import { promises, type Moment, type PromiseName } from './invariants.ts';
import { runCombination, type Mutation } from './run.ts';
import { hasBadSetting, settingsOfSpec } from './specs.ts';

const reports = (changes: Moment['status']): Mutation => ({ status: (status) => ({ ...status, ...changes }) });
const rewords = (from: RegExp, to: string): Mutation => ({
  status: (status) => JSON.parse(JSON.stringify(status).replaceAll(from, to)),
});
const setsCondition = (types: readonly string[], to: 'True' | 'False'): Mutation => ({
  status: (status) => ({
    ...status,
    conditions: (status.conditions ?? []).map((each) => (types.includes(each.type) ? { ...each, status: to } : each)),
  }),
});
const givesNoAction = rewords(/"action":/g, '"hint":');

const endsNoPod = (when: (now: Moment) => boolean = () => true): Mutation => ({
  skips: (write, now) => /^(delete|evict) Pod$/.test(write) && when(now),
});

/** Applies the same fields to the Pod of each voter at once. */
const appliesToAllPods = (fields: object): Mutation => ({
  async acts({ members }, env, write) {
    for (const { name } of members.filter(({ isVoter, isRouted }) => isVoter && isRouted))
      await write('apply Pod', () => env.kube.apply(podKind, { ...fields, metadata: { ...at, name } }));
  },
});

const deletesAllPods: Mutation = {
  async acts({ members }, env, write) {
    for (const { name } of members.filter(({ isRouted }) => isRouted))
      await write('delete Pod', async () => env.others.deleteBy(podKind, { ...at, name }, 'Background'));
  },
};

const forgetsLastSettings: Mutation = {
  acts(_, env) {
    const patch = { metadata: {}, status: { lastSettings: null } };
    return env.others.patch(etcdClusters, at, patch, 'status');
  },
};

/** Gives the members a peer certificate without any name. */
const dropsPeerNames: Mutation = {
  async acts(_, env) {
    const { data } = await env.others.get(secretKind, { ...at, name: 'shop-client-tls' });
    await env.others.patch(secretKind, { ...at, name: 'shop-peer-tls' }, { metadata: {}, data: { ...data } });
  },
};

const forgetsFailedJoins: Mutation = {
  acts(_, env) {
    const patch = { metadata: {}, status: { failedJoins: null } };
    return env.others.patch(etcdClusters, at, patch, 'status');
  },
};

/** Creates Pods with the quota of the spec, whatever the size of the data is. */
const obeysQuota: Mutation = {
  async acts({ spec }, env) {
    const flag = `--quota-backend-bytes=${String(wholeQuantity(spec.etcd.backendQuota ?? ''))}`;
    const until = env.now + TestEnv.moveMs;
    env.admit = (_, object) =>
      env.now > until ? object : JSON.parse(JSON.stringify(object).replace(/--quota-backend-bytes=\d+/, flag));
  },
};

const restartsUnderAlarm: Mutation = {
  acts: async (now, ...rest) => now.hasAlarm && deletesAllPods.acts?.(now, ...rest),
};

const newImage = { spec: { containers: [{ name: 'etcd', image: 'etcd:v3.6.17' }] } };
const imagePolicy = 'relabeling,changesImage,beforeActivity';

const mutants: Record<PromiseName, readonly [combination: string, Mutation]> = {
  available: ['containerUnready,allMembers', setsCondition(['Available'], 'True')],
  readyMembers: ['gateClosed', reports({ readyMembers: 3 })],
  unreadyVoter: ['gateClosed,oneMember,relabeling', reports({ phase: 'Healthy' })],
  culprit: ['containerUnready', rewords(/mesh-proxy/g, 'a container')],
  tooFewVoters: ['cannotDial,allMembers,restore', { status: (status) => ({ ...status, conditions: [] }) }],
  correction: ['cannotDial,windowCloses', endsNoPod((now) => !hasBadSetting(now.c, settingsOfSpec(now.spec)))],
  pausedCorrection: ['cannotDial,pausedMidway,revertsEarly', rewords(/paused/g, 'held')],
  stall: ['hangs', rewords(/revert/gi, 'check')],
  platformStall: ['one,noNode', setsCondition(['Stalled'], 'False')],
  oneCanary: ['exits,upgrade', appliesToAllPods(newImage)],
  smallQuota: ['quotaBelowData', obeysQuota],
  alarmStop: ['editFills', restartsUnderAlarm],
  cure: ['databaseFull,windowClosed', endsNoPod(({ spec }) => spec.maintenance !== undefined)],
  versionWindow: ['databaseFull,upgrade,windowClosed', appliesToAllPods(newImage)],
  outageAction: ['databaseFull', givesNoAction],
  fullLearner: ['learnerFills,replacement', { skips: (write) => write === 'removeMember' }],
  joinBackOff: ['learnerFills,replacement', forgetsFailedJoins],
  provenRestore: ['exits,restore,windowClosed', forgetsLastSettings],
  creatableRestore: ['restore,refusesPods,beforeActivity', deletesAllPods],
  quorum: [imagePolicy, appliesToAllPods({})],
  oneAtATime: [`five,${imagePolicy}`, appliesToAllPods({})],
  brake: [`windowClosed,${imagePolicy}`, appliesToAllPods({})],
  newPod: ['upgrade,changesVariable,beforeActivity', endsNoPod()],
  otherField: ['changesField,beforeActivity', endsNoPod(({ policy }) => policy === 'changesField')],
  fieldWarning: ['changesField,beforeCreation', rewords(/unhealthyPodEvictionPolicy/g, 'a field')],
  ownLabels: ['oldLabels', { skips: (write) => /^(patch|apply) ConfigMap$/.test(write) }],
  keptDomain: ['otherDomain', rewords(/svc\.cluster\.local/g, `svc.${otherDomain}`)],
  certifiedNames: ['tls,otherDomain', dropsPeerNames],
  domainWarning: ['otherDomain', rewords(/ClusterDomainDiffers/g, 'ClockSkew')],
  clockWarning: ['clocksDiffer', rewords(/ClockSkew/g, 'Other')],
  storedVersion: ['newerImages,relabeling', appliesToAllPods(newImage)],
  peerURL: ['peerURLs,relabeling', { skips: (write) => write === 'updateMember' }],
  serviceSetting: ['proxyLabel,relabeling', rewords(/service-proxy-name/g, 'label')],
  recovery: ['exits', givesNoAction],
  writes: ['memory', deletesAllPods],
};

test.each([...sampleOf(Object.entries(mutants))])('%s', async (name, [combination, mutation]) => {
  const violated = async (by?: Mutation) =>
    (await runCombination(parseCombination(combination), by)).violations.map(({ promise }) => promise);
  expect(await violated(mutation)).toContain(Object.entries(promises).find(([key]) => key === name)?.[1]);
  expect(await violated()).toEqual([]);
});
