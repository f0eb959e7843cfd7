// What the Pod of a restore does to a volume: afterwards, the disk has the data of the snapshot, or of an old member,
// and the identity that the command gives it. Another Pod only reads how far the log of an old member goes.
import type { RestoredPoint } from '../../../src/agent/protocol/replay-task.ts';
import { taskVariable, type FetchTask } from '../../../src/agent/protocol/task.ts';
import { labels } from '../../../src/crd/labels.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { memberIDOf } from './etcd-start.ts';
import type { LogEntry, FakeDisk } from './raft-log.ts';
import { termOf } from './raft.ts';

/** Whether a Pod restores a member's volume, or reads how far an old member's raft log goes. */
export const isRestorePod = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.restores] !== undefined;

export const isStoreCheckPod = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.name] === 'etcd-store-check';

/** The final status of the Pod that checks the store of a new cluster. */
export const storeCheckStatus = (answer: Parameters<typeof agentExitStatus>[1]): Pod['status'] =>
  agentExitStatus('agent', answer, answer.ok ? 'Succeeded' : 'Failed');

/** The writes in the snapshot that a fake restore Pod restores by default. */
export const snapshotEntries: readonly LogEntry[] = ['old-1', 'old-2', 'old-3'].map((key) => ({ type: 'write', key }));

/** What the store of a fake restore Pod has. */
interface FakeBackup {
  readonly reached: RestoredPoint;
  readonly restoredManifest: string;
  readonly snapshot: readonly LogEntry[];
  /** The writes in the continuous backup after the snapshot. */
  readonly laterWrites: readonly LogEntry[];
}

/** The task with which a restore Pod reads the store. Empty for other Pods. */
export function fetchTaskOf({ spec }: Pod): Partial<FetchTask> {
  const { env = [] } = spec?.initContainers?.find(({ name }) => name === 'fetch') ?? {};
  return JSON.parse(env.find(({ name }) => name === taskVariable)?.value ?? '{}');
}

/**
 * Simulates a restore Pod: fills an empty fake disk from the snapshot or a survivor's disk, or only reads the log's
 * end. Returns the Pod's final status.
 */
export function restoreTo(disk: FakeDisk, pod: Pod, survivor: FakeDisk | undefined, backup: FakeBackup): Pod['status'] {
  if (pod.spec?.containers.some(({ name }) => name === 'read') === true) return readLog(disk);
  const stored = writesFor(fetchTaskOf(pod), backup);
  if (stored === undefined)
    return agentExitStatus('fetch', { ok: false, reason: 'LaterWrites', message: 'The store has more.' }, 'Failed');
  if (disk.identity === undefined) writeRestoredDisk(disk, pod, (survivor?.log ?? stored).filter(isData));
  const source = survivor === undefined ? { manifestName: backup.restoredManifest } : { lastEntry: endOf(survivor) };
  const replayed = fetchTaskOf(pod).replay === undefined ? {} : { reached: backup.reached };
  return agentExitStatus('finish', { ok: true, isRestored: true, ...source, ...replayed }, 'Succeeded');
}

/** The writes that a task gets from the store. Undefined if it must not leave out the later ones. */
function writesFor({ newestStateOf, replay }: Partial<FetchTask>, { snapshot, laterWrites }: FakeBackup) {
  if (newestStateOf !== undefined && laterWrites.length > 0) return undefined;
  return replay?.target === 'Newest' ? [...snapshot, ...laterWrites] : snapshot;
}

/** The final status of a Pod that reads the end of a raft log. */
const readLog = (disk: FakeDisk): Pod['status'] =>
  disk.identity === undefined
    ? agentExitStatus('read', { ok: false, reason: 'DataDamaged', message: 'No log.' }, 'Failed')
    : agentExitStatus('read', { ok: true, lastEntry: endOf(disk) }, 'Succeeded');

/** Gives a fake disk these writes, and the identity and member list from the flags of the Pod's `restore` container. */
function writeRestoredDisk(disk: FakeDisk, pod: Pod, writes: readonly LogEntry[]): void {
  const args = pod.spec?.initContainers?.find(({ name }) => name === 'restore')?.args ?? [];
  const value = (flag: string) => args.find((arg) => arg.startsWith(`--${flag}=`))?.slice(flag.length + 3) ?? '';
  const name = value('name');
  const peerURL = value('initial-advertise-peer-urls');
  const [id, clusterID] = [peerURL, 'the cluster'].map((of) => memberIDOf(of, value('initial-cluster-token')));
  if (id === undefined || clusterID === undefined) throw new Error('no token');
  disk.identity = { clusterID, memberID: id, name, peerURL };
  const members = value('initial-cluster')
    .split(',')
    .map((voter) => {
      const [its = '', url = ''] = voter.split('=');
      const ids = { id: memberIDOf(url, value('initial-cluster-token')), name: its };
      return { ...ids, peerURLs: [url], clientURLs: [], isLearner: false };
    });
  disk.log = [{ type: 'bootstrap', members }, ...writes];
}

/** Whether a raft log entry is data that a restore keeps: a write, or a change to users and roles. */
const isData = ({ type }: LogEntry): boolean => type === 'write' || type === 'auth';
/** The term and index of the last raft entry on a fake disk. */
const endOf = ({ log }: FakeDisk) => ({ term: termOf(log), index: log.length });

/** The status of a Pod whose agent container has exited with this answer as its termination message. */
export function agentExitStatus(
  name: string,
  answer: { readonly ok: boolean; readonly [field: string]: unknown },
  phase: string,
): Pod['status'] {
  const terminated = {
    exitCode: answer.ok ? 0 : 1,
    message: JSON.stringify(answer),
    finishedAt: '2026-01-01T00:00:00Z',
  };
  const container = { name, image: '', imageID: '', ready: false, restartCount: 0, state: { terminated } };
  return { phase, containerStatuses: [container] };
}
