// The schemas of variables, volumes and mounts that users add to a container.
import type { V1ConfigMapVolumeSource, V1EnvVarSource, V1SecretVolumeSource } from '@kubernetes/client-node';
import { Type } from '@sinclair/typebox';
import type { Raw } from '../../kube/objects.ts';
import { mountPathPattern, reservedPathPattern, reservedVariablePattern } from '../helpers/pod-additions.ts';
import { messages } from './messages.ts';
import { flag, list, object, opaque, quantity, choice, text, type CELRule } from './schema.ts';

/**
 * Builds the schema of a container's environment variable. `valueMessage`: the validation message for one with both
 * `value` and `valueFrom`.
 */
export const envVarSchema = (nameRule: CELRule, valueMessage: string) =>
  object(
    'A variable, as in a container.',
    {
      name: text('Name of the variable.', {
        minLength: 1,
        rules: [nameRule],
      }),
      value: Type.Optional(
        text('The value. Kubernetes replaces $(NAME) by an earlier variable.', { maxLength: 16384 }),
      ),
      valueFrom: Type.Optional(
        opaque<Raw<V1EnvVarSource>>('Where the value is, as in a container. Use secretKeyRef if it has a password.'),
      ),
    },
    { rules: [{ rule: "!has(self.valueFrom) || !has(self.value) || self.value == ''", message: valueMessage }] },
  );

const volumeNameSchema = text('Name of the volume.', { minLength: 1, maxLength: 58 });

/** The schema of an extra volume of the member Pods: a Secret, a ConfigMap or an emptyDir. */
const volumeSchema = object(
  'A volume with one of secret, configMap and emptyDir.',
  {
    name: volumeNameSchema,
    secret: Type.Optional(opaque<Raw<V1SecretVolumeSource>>('A Secret, as in a Pod.')),
    configMap: Type.Optional(opaque<Raw<V1ConfigMapVolumeSource>>('A ConfigMap, as in a Pod.')),
    emptyDir: Type.Optional(
      object('An empty folder, as in a Pod.', {
        medium: Type.Optional(choice('Memory, or empty for the disk of the node.', ['', 'Memory'])),
        sizeLimit: Type.Optional(quantity('Above this size, Kubernetes evicts the member.', { maxLength: 32 })),
      }),
    ),
  },
  {
    rules: [
      {
        rule: "self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$') && [has(self.secret), has(self.configMap), has(self.emptyDir)].exists_one(given, given)",
        message: messages.podVolume,
      },
    ],
  },
);

/** The schema of an extra volume mount of the etcd container. */
const mountSchema = object('A mount, as in a container.', {
  name: volumeNameSchema,
  mountPath: text('The path in the container.', {
    rules: [
      {
        rule: `self.matches('${mountPathPattern}') && !self.matches('${reservedPathPattern}')`,
        message: messages.podMountPath,
      },
    ],
  }),
  subPath: Type.Optional(text('A path in the volume. Default: all of it.')),
  readOnly: Type.Optional(flag('The container cannot write there. Default: false.')),
});

/** The schema fields of `spec.pod` that add environment variables, volumes and mounts to the etcd container. */
export const podAdditionFields = {
  env: Type.Optional(
    list(
      'More variables of the container etcd. At most 64. For settings of etcd, use etcd.extraArgs.',
      envVarSchema(
        {
          rule: `self.matches('^[a-zA-Z_][a-zA-Z0-9_.-]*$') && !self.matches('${reservedVariablePattern}')`,
          message: messages.podVariable,
        },
        messages.podValue,
      ),
      64,
      ['name'],
    ),
  ),
  volumes: Type.Optional(list('More volumes, for volumeMounts. At most 16.', volumeSchema, 16, ['name'])),
  volumeMounts: Type.Optional(
    list('More mounts of the container etcd, so that etcd.extraArgs can name a file. At most 16.', mountSchema, 16, [
      'mountPath',
    ]),
  ),
};

/** The CEL rule that each of `volumeMounts` names one of `volumes`. */
export const mountsHaveVolumesRule: CELRule = {
  rule: '!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name == m.name))',
  message: messages.podMountName,
};
