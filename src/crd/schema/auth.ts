// The schemas of `spec.auth`, and of the status of authentication.
import { clientUserAdvice } from '../helpers/client-user.ts';
import { Type } from '@sinclair/typebox';
import { messages } from './messages.ts';
import { patterns } from './patterns.ts';
import { choice, flag, list, object, text, time, unlessStored } from './schema.ts';
import { secretKeyRefSchema } from './tls.ts';

const accessSchema = choice('What is allowed with these keys: Read, Write or ReadWrite.', [
  'Read',
  'Write',
  'ReadWrite',
]);

const keyLengthLimits = { minLength: 1, maxLength: 1024 };

export const permissionSchema = (message: string) =>
  object(
    'Access to one key, to a range of keys, or to all keys with a prefix.',
    {
      access: accessSchema,
      key: Type.Optional(text('The key. With rangeEnd: the first key.', keyLengthLimits)),
      rangeEnd: Type.Optional(text('The end of a range. The key with this name is not in the range.', keyLengthLimits)),
      prefix: Type.Optional(text('All keys that start with this. An empty text means all keys.', { maxLength: 1024 })),
    },
    {
      rules: [
        {
          rule: 'has(self.key) != has(self.prefix) && (!has(self.rangeEnd) || (has(self.key) && self.key < self.rangeEnd))',
          message,
        },
      ],
    },
  );

/**
 * The length limit for names of etcd users and roles. etcd has no limit, but Kubernetes needs one to accept the rules.
 */
const nameLengthLimits = { maxLength: 253 };

const roleSchema = object('A role.', {
  name: text('Name of the role.', {
    minLength: 1,
    ...nameLengthLimits,
    rules: [{ rule: "self != 'root'", message: messages.rootRole }],
  }),
  permissions: Type.Optional(
    list(
      'What the role is allowed to do. Permissions that others add stay.',
      permissionSchema(messages.permission),
      64,
    ),
  ),
});

/**
 * CEL: a user's name is valid for a certificate and its Secret. The common name of a certificate has at most 64
 * characters.
 */
const fitsCertificateCEL = `size(self.name) <= 64 && self.name.matches('${patterns.secretName}')`;

const userSchema = object(
  'A user.',
  {
    name: text(
      'Name of the user: any text, unless certificate is true. The user client has the certificate in status.tls.clientSecret.',
      {
        ...nameLengthLimits,
        rules: [
          unlessStored({ rule: "self != ''", message: messages.userName }),
          { rule: "self != 'root'", message: messages.rootUser },
          unlessStored({ rule: "self != '_operator'", message: messages.operatorUser }),
        ],
      },
    ),
    roles: Type.Optional(
      list(
        'Names of roles in auth.roles. The role root has all rights. Roles that others grant stay.',
        text('Name of a role.', { minLength: 1, ...nameLengthLimits }),
        16,
      ),
    ),
    passwordSecret: Type.Optional(
      secretKeyRefSchema(
        'The password: all bytes of the key, at most 72. When the Secret changes, the operator sets the new password. Default: the operator sets none, and a new user needs a certificate.',
        'password',
      ),
    ),
    certificate: flag(
      'The operator creates the Secret CLUSTER-user-NAME with a certificate. Clients that show it are this user, without a password. The name must then fit into that of a Secret. Default: false.',
      { default: false },
    ),
  },
  {
    rules: [
      unlessStored({
        rule: `!self.certificate || (${fitsCertificateCEL})`,
        message: messages.certificateUser,
        fieldPath: '.name',
      }),
    ],
  },
);

const delegationSchema = object('Keys that the EtcdUsers of other namespaces can get.', {
  namespaces: list(
    'Names of namespaces. A final * matches any rest, as in team-*.',
    text('A namespace.', {
      maxLength: 63,
      rules: [
        { rule: `self.matches('^(${patterns.namespace}|[-a-z0-9]*[*])$')`, message: messages.delegatedNamespace },
      ],
    }),
    512,
  ),
  prefix: text(
    'All keys that start with this. {namespace} stands for the namespace of the EtcdUser. End it with a slash, as in /apps/{namespace}/.',
    {
      maxLength: 512,
      rules: [
        { rule: "self != ''", message: messages.delegatedEverything },
        { rule: "!self.replace('{namespace}', '').contains('{')", message: messages.delegatedPlaceholder },
      ],
    },
  ),
});

/** Demands a separator after the placeholder. Without one, the namespace team would get the keys of team-b. */
const separateNamespacesRule = unlessStored({
  rule: "self.all(each, !each.prefix.matches('[{]namespace[}][-a-z0-9]*$'))",
  message: messages.delegatedSeparator,
});

/** CEL: the role is root, or is defined in `auth.roles`. */
const isKnownRoleCEL = "role == 'root' || (has(self.roles) && self.roles.exists(each, each.name == role))";

const hasItemsCEL = (field: string): string => `(has(self.${field}) && size(self.${field}) > 0)`;

/** CEL: members with https would ask for no certificate, and the spec does not say whether they ask for a user. */
const isLoginUndecidedCEL = (spec: string): string =>
  [
    `has(${spec}.tls) && !${spec}.tls.client.requireCertificate`,
    `!(has(${spec}.tls.client.mode) && ${spec}.tls.client.mode == 'Disabled')`,
    `!(has(${spec}.auth) && has(${spec}.auth.enabled))`,
  ].join(' && ');

/**
 * The rule for the whole spec that `requireCertificate: false` needs `auth.enabled`. A cluster that was stored without
 * it can still change its other fields.
 */
export const loginUndecidedRule = unlessStored({
  rule: `!(${isLoginUndecidedCEL('self')}) || (oldSelf.hasValue() && ${isLoginUndecidedCEL('oldSelf.value()')})`,
  message: messages.loginUndecided,
  fieldPath: '.auth.enabled',
});

export const authSchema = object(
  'Users of etcd, and what they are allowed to do. Users and roles that are not listed stay as they are. Default: everybody who can connect has all rights.',
  {
    enabled: Type.Optional(
      flag(
        `Each client needs a user. This needs tls.client. The operator first creates all users, and then turns authentication on. With false, it only prepares the users. Required beside users, roles or rootPasswordSecret, and with tls.client.requireCertificate: false. ${clientUserAdvice()}.`,
      ),
    ),
    rootPasswordSecret: Type.Optional(
      secretKeyRefSchema(
        'The password of the user root, who has all rights. The operator uses it only if etcd refuses the password of its own user. Default: a random one that is stored nowhere.',
        'password',
      ),
    ),
    roles: Type.Optional(
      list('Roles. The operator deletes a role when you remove it here, whoever has created it.', roleSchema, 64, [
        'name',
      ]),
    ),
    users: Type.Optional(
      list('Users. The operator deletes a user when you remove it here, whoever has created it.', userSchema, 64, [
        'name',
      ]),
    ),
    delegations: Type.Optional(
      list(
        'Which keys the EtcdUsers of other namespaces can get. This needs enabled. Default: EtcdUsers work only in the namespace of the cluster.',
        delegationSchema,
        32,
        [],
        { rules: [separateNamespacesRule] },
      ),
    ),
  },
  {
    rules: [
      {
        rule: `!has(self.users) || self.users.all(user, !has(user.roles) || user.roles.all(role, ${isKnownRoleCEL}))`,
        message: messages.unknownRole,
      },
      unlessStored({
        rule: `has(self.enabled) || !(${hasItemsCEL('users')} || ${hasItemsCEL('roles')} || has(self.rootPasswordSecret))`,
        message: messages.authUndecided,
        fieldPath: '.enabled',
      }),
      unlessStored({
        rule: '(has(self.enabled) && self.enabled) || !has(self.delegations) || size(self.delegations) == 0',
        message: messages.delegationsNeedAuth,
        fieldPath: '.enabled',
      }),
      unlessStored({
        rule: "!has(self.delegations) || size(self.delegations) == 0 || !has(self.users) || self.users.all(user, user.name != 'server')",
        message: messages.serverUser,
        fieldPath: '.users',
      }),
    ],
  },
);

export const authSwitchSchema = choice(
  'Why a switch to authentication does not wait for the user client. Exempt: the spec asked for it while the cluster was new, or admitted clients without a certificate. Done: authentication has been on.',
  ['Exempt', 'Done'],
);

export const authStatusSchema = object(
  'Authentication in etcd. Absent while the operator cannot see it: this needs client TLS.',
  {
    enabled: flag('Authentication is on: each client needs a user.'),
    correcting: Type.Optional(
      flag('Members get no clients yet, because the operator still corrects the users of their restored data.'),
    ),
  },
);

export const tenantsStatusSchema = object(
  'EtcdUsers of other namespaces. Absent if there were none since the CA was last replaced.',
  {
    present: flag('False: the last one has gone. Its certificate opens all keys if authentication is turned off.'),
    sinceTime: time('When this began.'),
  },
);
