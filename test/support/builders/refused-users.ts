// Users and roles that are refused, with the expected messages. A part of cluster-specs.ts.
import { messages } from '../../../src/crd/schema/messages.ts';
import type { RefusedSpec, RawSpec } from './spec-types.ts';

/** Builds an EtcdCluster spec with only these `auth` settings. By default, authentication is off. */
const specWithAuth = (changes: RawSpec): RawSpec => ({ auth: { enabled: false, ...changes } });
/** Builds an EtcdCluster spec with one etcd role that has this permission. */
const specWithPermission = (permission: RawSpec): RawSpec =>
  specWithAuth({ roles: [{ name: 'a', permissions: [{ access: 'Read', ...permission }] }] });
/** Builds an EtcdCluster spec that requires client TLS, with these further client TLS settings. */
const specWithClientTLS = (changes: RawSpec): RawSpec => ({ tls: { client: { mode: 'Require', ...changes } } });

/** Unusual names for etcd users and roles that validation must accept. */
const validUserNames = [
  'shop_rw',
  'Admin',
  'a@b.c',
  'Jürgen 日本',
  'system:x',
  `system:serviceaccount:${'n'.repeat(63)}:app`,
];

/** Test cases: EtcdCluster specs with users and roles that validation must accept. */
export const acceptedUsers: readonly { readonly title: string; readonly spec: RawSpec }[] = [
  { title: 'authentication with the default of TLS', spec: specWithAuth({ enabled: true }) },
  {
    title: 'authentication with a mode only for peers',
    spec: { tls: { peer: { mode: 'Require' } }, ...specWithAuth({ enabled: true }) },
  },
  {
    title: 'users without authentication',
    spec: specWithAuth({ enabled: false, users: [{ name: 'app.1-a', certificate: false }] }),
  },
  {
    title: 'any name that etcd takes',
    spec: specWithAuth({
      enabled: false,
      roles: validUserNames.map((name) => ({ name })),
      users: validUserNames.map((name) => ({ name, roles: [name], certificate: false })),
    }),
  },
  {
    title: 'authentication with users and roles',
    spec: {
      ...specWithClientTLS({}),
      auth: {
        enabled: true,
        rootPasswordSecret: { name: 'root', key: 'password' },
        roles: [
          { name: 'All keys', permissions: [{ access: 'Read', prefix: '' }] },
          {
            name: 'some',
            permissions: [
              { access: 'ReadWrite', key: 'a', rangeEnd: 'b' },
              { access: 'Write', key: 'c' },
            ],
          },
        ],
        users: [
          { name: 'app', roles: ['All keys', 'some'], passwordSecret: { name: 'app', key: 'p' }, certificate: false },
          { name: 'admin', roles: ['root'], certificate: true },
        ],
      },
    },
  },
];

/** Test cases: EtcdCluster specs with invalid authentication, users or roles, which validation must reject. */
export const refusedUsers: readonly RefusedSpec[] = [
  {
    title: 'authentication without TLS',
    spec: { tls: { client: { mode: 'Disabled' } }, ...specWithAuth({ enabled: true }) },
    messages: [messages.authTLS],
  },
  {
    title: 'authentication with TLS only for peers',
    spec: { tls: { client: { mode: 'Disabled' }, peer: { mode: 'Require' } }, ...specWithAuth({ enabled: true }) },
    messages: [messages.authTLS],
  },
  ...['App', 'a b', '-a', 'a:b', 'shop_rw', 'a..b', 'a.-b', 'a'.repeat(65)].map((name) => ({
    title: `the user "${name}" with a certificate`,
    spec: specWithAuth({ users: [{ name, certificate: true }] }),
    messages: [messages.certificateUser],
  })),
  { title: 'a user without a name', spec: specWithAuth({ users: [{ name: '' }] }), messages: [messages.userName] },
  { title: 'the user root', spec: specWithAuth({ users: [{ name: 'root' }] }), messages: [messages.rootUser] },
  { title: 'the role root', spec: specWithAuth({ roles: [{ name: 'root' }] }), messages: [messages.rootRole] },
  {
    title: 'an unknown role',
    spec: specWithAuth({ users: [{ name: 'app', roles: ['none'] }] }),
    messages: [messages.unknownRole],
  },
  ...[{}, { key: 'a', prefix: 'b' }, { prefix: 'a', rangeEnd: 'b' }, { key: 'b', rangeEnd: 'a' }].map((permission) => ({
    title: `a permission for ${JSON.stringify(permission)}`,
    spec: specWithPermission(permission),
    messages: [messages.permission],
  })),
];
