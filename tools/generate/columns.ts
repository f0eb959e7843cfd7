// What `kubectl get` shows of each kind.
import type { PrinterColumn } from './crd.ts';

/** The JSONPath of the Ready condition, for printer columns. */
const readyCondition = '.status.conditions[?(@.type=="Ready")]';

/** The columns that `kubectl get` shows for EtcdClusters. */
export const clusterColumns: readonly PrinterColumn[] = [
  { name: 'Ready', type: 'string', jsonPath: `${readyCondition}.status`, description: 'Whether the spec is applied.' },
  { name: 'Members', type: 'string', jsonPath: '.status.membersReady', description: 'Healthy and wanted voters.' },
  {
    name: 'Can lose',
    type: 'integer',
    jsonPath: '.status.failuresTolerated',
    description: 'How many more voters the cluster can lose before it accepts no writes.',
  },
  { name: 'Version', type: 'string', jsonPath: '.status.version', description: 'The etcd version.' },
  { name: 'DB', type: 'string', jsonPath: '.status.dbSize', description: 'Size of the largest database.' },
  { name: 'Status', type: 'string', jsonPath: '.status.phase', description: 'The state in one word.' },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp', description: 'Age of the cluster.' },
  { name: 'Leader', type: 'string', jsonPath: '.status.leader', description: 'The leader.', priority: 1 },
  {
    name: 'Reason',
    type: 'string',
    jsonPath: '.status.plan.reason',
    description: 'The reason of the status.',
    priority: 1,
  },
  {
    name: 'Message',
    type: 'string',
    jsonPath: '.status.plan.message',
    description: 'The impact and its cause.',
    priority: 1,
  },
];

/** The columns that `kubectl get` shows for EtcdOperations. */
export const operationColumns: readonly PrinterColumn[] = [
  { name: 'Type', type: 'string', jsonPath: '.spec.type', description: 'What the operation does.' },
  { name: 'Cluster', type: 'string', jsonPath: '.spec.clusterName', description: 'The cluster of the operation.' },
  {
    name: 'Ready',
    type: 'string',
    jsonPath: `${readyCondition}.status`,
    description: 'Whether the operation is done.',
  },
  { name: 'Status', type: 'string', jsonPath: `${readyCondition}.reason`, description: 'The progress in one word.' },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp', description: 'Age of the operation.' },
  {
    name: 'Message',
    type: 'string',
    jsonPath: '.status.message',
    description: 'The progress in a sentence.',
    priority: 1,
  },
];

/** The columns that `kubectl get` shows for EtcdSnapshots. */
export const snapshotColumns: readonly PrinterColumn[] = [
  { name: 'Cluster', type: 'string', jsonPath: '.spec.clusterName', description: 'The cluster of the snapshot.' },
  {
    name: 'Ready',
    type: 'string',
    jsonPath: `${readyCondition}.status`,
    description: 'Whether the snapshot is complete.',
  },
  { name: 'Status', type: 'string', jsonPath: `${readyCondition}.reason`, description: 'The progress in one word.' },
  { name: 'Percent', type: 'integer', jsonPath: '.status.progressPercent', description: 'How much is in the store.' },
  { name: 'Size', type: 'string', jsonPath: '.status.size', description: 'Size in the store.' },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp', description: 'Age of the EtcdSnapshot.' },
  { name: 'Revision', type: 'string', jsonPath: '.status.revision', description: 'The revision inside.', priority: 1 },
  { name: 'URI', type: 'string', jsonPath: '.status.uri', description: 'The data in the store.', priority: 1 },
  {
    name: 'Message',
    type: 'string',
    jsonPath: '.status.message',
    description: 'The progress in a sentence.',
    priority: 1,
  },
];

/** The columns that `kubectl get` shows for EtcdSnapshotSchedules. */
export const scheduleColumns: readonly PrinterColumn[] = [
  { name: 'Cluster', type: 'string', jsonPath: '.spec.clusterName', description: 'The cluster of the schedule.' },
  { name: 'Schedule', type: 'string', jsonPath: '.spec.schedule', description: 'When a snapshot is due.' },
  {
    name: 'Ready',
    type: 'string',
    jsonPath: `${readyCondition}.status`,
    description: 'Whether the last snapshot succeeded.',
  },
  { name: 'Status', type: 'string', jsonPath: `${readyCondition}.reason`, description: 'The state in one word.' },
  {
    name: 'Last success',
    type: 'date',
    jsonPath: '.status.lastSuccessfulTime',
    description: 'Age of the newest good snapshot.',
  },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp', description: 'Age of the schedule.' },
  {
    name: 'Next',
    type: 'string',
    jsonPath: '.status.nextScheduleTime',
    description: 'When the next snapshot is due.',
    priority: 1,
  },
  {
    name: 'Message',
    type: 'string',
    jsonPath: `${readyCondition}.message`,
    description: 'The state in a sentence.',
    priority: 1,
  },
];

/** The columns that `kubectl get` shows for EtcdUsers. */
export const userColumns: readonly PrinterColumn[] = [
  { name: 'Cluster', type: 'string', jsonPath: '.spec.cluster.name', description: 'The cluster of the user.' },
  { name: 'Ready', type: 'string', jsonPath: `${readyCondition}.status`, description: 'Whether the login works.' },
  { name: 'Status', type: 'string', jsonPath: `${readyCondition}.reason`, description: 'The state in one word.' },
  { name: 'Login', type: 'string', jsonPath: '.status.login', description: 'How the application logs in.' },
  { name: 'Secret', type: 'string', jsonPath: '.status.binding.name', description: 'The Secret with the login.' },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp', description: 'Age of the EtcdUser.' },
  { name: 'Username', type: 'string', jsonPath: '.status.username', description: 'The user in etcd.', priority: 1 },
  {
    name: 'Message',
    type: 'string',
    jsonPath: `${readyCondition}.message`,
    description: 'The state in a sentence.',
    priority: 1,
  },
];
