// EtcdUser: a user of etcd for one application, and the Secret with its credentials. The only source of its types and
// its CRD.
import { Type, type Static } from '@sinclair/typebox';
import type { KubeObject } from '../../kube/objects.ts';
import { maxRememberedCertificates } from '../helpers/issued-certificates.ts';
import { permissionSchema } from './auth.ts';
import { messages } from './messages.ts';
import { secretTemplateSchema } from './metadata.ts';
import { maxClusterNameLength, patterns } from './patterns.ts';
import { choice, integer, list, object, text, time, openEnum } from './schema.ts';
import { conditionSchema, observedGeneration } from './status.ts';
import { issuedCertificateFields } from './tls.ts';

export type LoginMethod = 'Certificate' | 'Password';

const clusterRefSchema = object('The EtcdCluster.', {
  name: text('Name of the EtcdCluster.', {
    maxLength: maxClusterNameLength,
    rules: [{ rule: `self.matches('${patterns.clusterName}')`, message: messages.userCluster }],
  }),
  namespace: Type.Optional(
    text('Its namespace. The cluster must delegate keys to this namespace. Default: that of the EtcdUser.', {
      maxLength: 63,
      rules: [{ rule: `self.matches('^${patterns.namespace}$')`, message: messages.userNamespace }],
    }),
  ),
});

const userSpecSchema = object('Which cluster, which keys, and how the application logs in.', {
  cluster: clusterRefSchema,
  name: Type.Optional(
    text(
      'An exact name for the user in etcd, only in the namespace of the cluster. Each certificate with this name works until it expires, also a replaced one. Default: a name with a part of the UID, which changes with each replacement.',
      { minLength: 1, rules: [{ rule: "!(self in ['root', '_operator'])", message: messages.reservedUser }] },
    ),
  ),
  permissions: Type.Optional(
    list(
      'What the user is allowed to do. Required in the namespace of the cluster. Default elsewhere: ReadWrite for all keys that are delegated.',
      permissionSchema(messages.userPermission),
      64,
    ),
  ),
  login: Type.Optional(
    choice<LoginMethod>(
      'Certificate or Password. It cannot change once status.login has it. Default: Certificate if the cluster has tls.client.requireCertificate, otherwise Password.',
      ['Certificate', 'Password'],
    ),
  ),
  secretName: Type.Optional(
    text(
      'Name of the Secret that the operator creates. It never writes a Secret of others. Default: the name of the EtcdUser and -etcd.',
      { rules: [{ rule: `self.matches('${patterns.secretName}')`, message: messages.userSecret }] },
    ),
  ),
  secretTemplate: Type.Optional(secretTemplateSchema('the Secret of this user')),
});

const secretStatusSchema = object('What the operator has last seen in the Secret.', {
  uid: Type.Optional(text('UID of the Secret. Absent while a deleted Secret is replaced.')),
  replacements: integer('The Secret has the newest login when this equals status.replacements.'),
  authorities: text('A hash of ca.crt.', { maxLength: 32 }),
  issuer: Type.Optional(text('The CA that has issued tls.crt.', { maxLength: 4096 })),
  caChangeTime: Type.Optional(time('When ca.crt or the issuer last changed.')),
});

const userStatusSchema = object(
  'Whether the application can log in. Only the operator writes it.',
  {
    observedGeneration,
    binding: Type.Optional(
      object('The Secret with all that the application needs, as servicebinding.io names it.', {
        name: text('Name of the Secret.'),
      }),
    ),
    login: Type.Optional(openEnum<LoginMethod>('Certificate or Password.')),
    username: Type.Optional(text('Name of the user in etcd, as the Secret has it.', { maxLength: 272 })),
    originalUID: Type.Optional(
      text('After a restore by a backup tool: the UID of the earlier EtcdUser whose login this one continues.', {
        maxLength: 36,
      }),
    ),
    replacements: Type.Optional(integer('How often a new login was asked for.')),
    replacementRequest: Type.Optional(
      text('A hash of the annotation etcdoperator.dev/replace-login, as the operator last saw it.', { maxLength: 32 }),
    ),
    formerLoginEndTime: Type.Optional(
      time('Until when a login that was replaced works. It works longer while the cluster is paused.'),
    ),
    secret: Type.Optional(secretStatusSchema),
    certificateExpiryTime: Type.Optional(
      time('When the certificate in the Secret expires. The operator renews it before.'),
    ),
    certificates: Type.Optional(
      list(
        'The certificates of the Secret that still work, also replaced ones: a process that reads its files once uses the one of its start.',
        object('A certificate that the Secret has, or has had.', {
          ...issuedCertificateFields,
          issuer: text('The CA that has issued it.', { maxLength: 4096 }),
          username: text('The user in etcd that the Secret had beside it.', { maxLength: 272 }),
        }),
        maxRememberedCertificates,
      ),
    ),
    conditions: Type.Optional(list('Ready, Reconciling, Stalled.', conditionSchema, 16, ['type'])),
  },
  { default: { observedGeneration: -1 } },
);

export const etcdUser = object(
  'A user of an etcd cluster, for one application.',
  { spec: userSpecSchema, status: Type.Optional(userStatusSchema) },
  {
    rules: [
      { rule: 'size(self.metadata.name) <= 63', message: messages.userObjectName },
      {
        rule: '!has(oldSelf.status) || !has(oldSelf.status.login) || !has(self.spec.login) || self.spec.login == oldSelf.status.login || (has(oldSelf.spec.login) && self.spec.login == oldSelf.spec.login)',
        message: messages.loginKept,
        fieldPath: '.spec.login',
      },
    ],
  },
);

/** The spec of an EtcdUser with its defaults, as the API server returns it. */
export type EtcdUserSpec = Static<typeof userSpecSchema>;
export type EtcdUserStatus = Static<typeof userStatusSchema>;

export interface EtcdUser extends KubeObject {
  spec: EtcdUserSpec;
  status?: EtcdUserStatus | undefined;
}
