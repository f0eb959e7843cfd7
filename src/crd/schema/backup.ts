// The schema of `spec.backup` of an EtcdCluster: what all its snapshots share, unless a snapshot says otherwise.
import type { V1Toleration } from '@kubernetes/client-node';
import { Type, type Static } from '@sinclair/typebox';
import type { Raw } from '../../kube/objects.ts';
import { destinationSchema } from './destination.ts';
import { historySchema } from './history.ts';
import { messages } from './messages.ts';
import { annotationsSchema, labelsSchema } from './metadata.ts';
import { patterns } from './patterns.ts';
import { envVarSchema } from './pod-additions.ts';
import { flag, list, memoryUnitRule, object, opaque, quantities, strings, text, unlessStored } from './schema.ts';

export const encryptionSchema = object('Who can decrypt the snapshots.', {
  recipients: list(
    'Public keys of age. At most 16. An empty list: no encryption.',
    text('A public key, as age-keygen prints it.', {
      maxLength: 4096,
      rules: [{ rule: `self.matches('${patterns.recipient}')`, message: messages.recipient }],
    }),
    16,
  ),
});

const agentVariableSchema = envVarSchema(
  { rule: "self != 'ETCD_OPERATOR_TASK'", message: messages.agentVariable },
  messages.agentValue,
);

const agentSchema = object('The Pods that save, restore and delete snapshots, and the one that records the history.', {
  serviceAccountName: Type.Optional(
    text(
      'ServiceAccount with the cloud identity for the store. The Pods get no token for Kubernetes. Default: default.',
    ),
  ),
  resources: Type.Optional(
    object(
      'CPU and memory, as in a container. Default: requests of 100m CPU and 128Mi memory, a limit of 256Mi memory. A limit is raised to its request.',
      {
        requests: Type.Optional(quantities('CPU and memory that Kubernetes reserves.')),
        limits: Type.Optional(quantities('CPU and memory that the Pod cannot exceed.')),
      },
      { rules: [memoryUnitRule] },
    ),
  ),
  env: Type.Optional(
    list('Variables of the containers that use the store, such as HTTPS_PROXY. At most 64.', agentVariableSchema, 64, [
      'name',
    ]),
  ),
  nodeSelector: Type.Optional(strings('Labels that nodes must have, except for a restore. At most 64. Default: none.')),
  tolerations: Type.Optional(
    list(
      'Taints that the Pods tolerate besides those in pod.tolerations, except for a restore. At most 64.',
      opaque<Raw<V1Toleration>>('A toleration, as in a Pod.'),
      64,
    ),
  ),
  priorityClassName: Type.Optional(
    text('PriorityClass of the Pods, except for a restore. Empty: none. Default: pod.priorityClassName.'),
  ),
  labels: Type.Optional(
    labelsSchema('More labels of the Pods.', { reserved: messages.agentLabels, form: messages.agentLabelForm }),
  ),
  annotations: Type.Optional(
    annotationsSchema('More annotations of the Pods.', {
      reserved: messages.agentAnnotations,
      form: messages.agentAnnotationForm,
    }),
  ),
});

export const backupSchema = object(
  'What the snapshots of this cluster share. An EtcdSnapshot can choose otherwise, unless restrictDestination is true.',
  {
    destination: Type.Optional(destinationSchema),
    encryption: Type.Optional(encryptionSchema),
    restrictDestination: Type.Optional(
      flag(
        'True: EtcdSnapshots, EtcdSnapshotSchedules and EtcdOperations of this cluster can use only this destination, with its Secrets, and these recipients. Snapshots that are already stored can still be restored and deleted. Default: false.',
      ),
    ),
    agent: Type.Optional(agentSchema),
    history: Type.Optional(historySchema),
  },
  {
    rules: [
      unlessStored({ rule: '!has(self.history) || has(self.destination)', message: messages.historyDestination }),
    ],
  },
);

export type AgentSettings = Static<typeof agentSchema>;
