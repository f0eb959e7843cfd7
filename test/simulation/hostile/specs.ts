// The specs of a combination: the first one, the edit of its activity, and the settings that cause its symptom.
import type { EtcdClusterSpec } from '../../../src/crd/schema/etcdcluster.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { loopSpec, plainHTTP, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import type { Combination } from './combinations.ts';

export const sizeOf = ({ size }: Combination): number => ({ one: 1, three: 3, five: 5 })[size];

export const isCausedBySpec = ({ cause }: Combination): boolean => cause === 'badSpec' || cause === 'workingSpec';

const versions = { old: '3.6.16', new: '3.6.17' };
const badVariable = { name: 'BAD', value: 'true' };
export const ownSidecar = { name: 'helper', image: 'helper:1' };

/** The field of the spec that has the bad setting. */
export function badFieldOf(c: Combination): 'version' | 'pod.sidecars' | 'pod.env' {
  const isOfEtcd = ['exits', 'hangs', 'neverConnects', 'cannotDial'].includes(c.symptom);
  if (c.cause === 'badSpec' && c.activity === 'upgrade' && isOfEtcd) return 'version';
  return c.symptom === 'containerCrashes' || c.symptom === 'containerNotCreated' ? 'pod.sidecars' : 'pod.env';
}

const badSettings = {
  version: { set: { version: versions.new }, revert: { version: versions.old } },
  'pod.sidecars': { set: { pod: { sidecars: [ownSidecar] } }, revert: { pod: { sidecars: null } } },
  'pod.env': { set: { pod: { env: [badVariable] } }, revert: { pod: { env: null } } },
};

/** The merge patches of the spec that make the bad setting, and that take it back. */
export const badSettingOf = (c: Combination) => badSettings[badFieldOf(c)];

export const firstQuotaMiB = 32;

export const firstSpecOf = (c: Combination): SpecChanges => ({
  size: sizeOf(c),
  version: versions.old,
  etcd: { ...loopSpec().etcd, backendQuota: `${String(firstQuotaMiB)}Mi` },
  ...(c.medium === 'memory' && { storage: { medium: 'Memory', size: '1Gi' } }),
  ...(c.transport === 'plain' && { tls: plainHTTP }),
  ...(c.cause === 'workingSpec' && badSettingOf(c).set),
});

/** The merge patch of each activity that is an edit of the spec. */
export const activityEdits: Partial<Record<Combination['activity'], object>> = {
  rollout: { etcd: { snapshotCount: 20_000 } },
  upgrade: { version: versions.new },
  relabeling: { pod: { labels: { team: 'a' } } },
  resize: { resources: { requests: { cpu: '200m' } } },
};

/** Opens at noon, and each run is over before. */
const closedWindow = { maintenance: { windows: [{ schedule: '0 12 * * *', duration: '1h' }] } };

export const brakeEditOf = ({ brake }: Combination): object =>
  brake === 'windowClosed' || brake === 'windowCloses' ? closedWindow : { rollout: { paused: true } };

/** What the edits of a run change, in the same form for a spec and for a Pod. */
export interface Settings {
  readonly version: string | undefined;
  readonly 'pod.env': boolean;
  readonly 'pod.sidecars': boolean;
  readonly isTuned: boolean;
  readonly cpu: string | undefined;
  readonly team: string | undefined;
}

export const settingsOfSpec = ({ version, pod = {}, etcd, resources }: EtcdClusterSpec): Settings => ({
  version,
  'pod.env': pod.env !== undefined,
  'pod.sidecars': pod.sidecars !== undefined,
  isTuned: etcd.snapshotCount !== undefined,
  cpu: resources.requests?.['cpu'],
  team: pod.labels?.['team'],
});

export function settingsOfPod({ metadata, spec }: Pod): Settings {
  const { containers = [] } = { ...spec };
  const { image = '', env = [], args = [], resources } = { ...containers[0] };
  return {
    version: /:v(.+)/.exec(image)?.[1],
    'pod.env': env.some(({ name }) => name === badVariable.name),
    'pod.sidecars': containers.some(({ name }) => name === ownSidecar.name),
    isTuned: args.includes('--snapshot-count=20000'),
    cpu: resources?.requests?.['cpu'],
    team: metadata?.labels?.['team'],
  };
}

export function hasBadSetting(c: Combination, settings: Settings): boolean {
  const field = badFieldOf(c);
  return isCausedBySpec(c) && (field === 'version' ? settings.version === versions.new : settings[field]);
}

/** Whether only a restart can bring a Pod from the one to the other. */
export const needsRestart = (a: Settings, b: Settings): boolean =>
  (['version', 'pod.env', 'pod.sidecars', 'isTuned'] as const).some((field) => a[field] !== b[field]);

export const areEqual = (a: Settings, b: Settings): boolean =>
  !needsRestart(a, b) && a.cpu === b.cpu && a.team === b.team;
