// Who can do what in a cluster, as a table and as data. By the spec, the EtcdUsers and the grants of the cluster: the
// plugin does not ask etcd. Pure.
import { resolveUserAccess, clusterOfUser, accountUIDOf, type UserPermission } from '../crd/helpers/access.ts';
import type { EtcdCluster } from '../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../crd/schema/etcduser.ts';
import { grantsConfigMapName, type Grant } from '../crd/helpers/grants.ts';
import type { Reason } from '../crd/reasons.ts';
import { joinKey, splitKey } from '../values/object-key.ts';
import { printableParagraphs } from '../values/printable.ts';
import { quoteIfUnusual } from '../values/sentence.ts';
import { indented, formatTable } from '../values/table.ts';
import { pluginCommandFor, clusterDisplayKey } from './command.ts';
import { delegatedKeysOf, userNotReadyMessage } from './connect/connection-info.ts';
import { formatPermission } from './permission-text.ts';

/** The EtcdUsers and grants of a cluster, as far as the plugin's user is allowed to read them. */
export interface VisibleUsers {
  /** The EtcdUsers of this cluster. */
  readonly users: readonly EtcdUser[];
  /** Where the reader is allowed to list EtcdUsers. */
  readonly scope: 'everywhere' | 'here' | 'nowhere';
  /** Undefined if the reader is not allowed to read the grants. */
  readonly grants: readonly Grant[] | undefined;
}

interface AccessRow {
  readonly user: string;
  readonly from: string;
  readonly login: string;
  /** A text stands for access that has no permissions to show. */
  readonly keys: readonly (UserPermission | string)[];
  readonly state: string;
  readonly why?: string | undefined;
}

/** The `namespace/name` of an EtcdUser's cluster. */
export function clusterKeyOf(user: EtcdUser): string {
  const { namespace, name } = clusterOfUser(user);
  return joinKey(namespace, name);
}

const accessRows = (cluster: EtcdCluster, seen: VisibleUsers): readonly AccessRow[] => [
  ...specUserRows(cluster),
  ...seen.users.map((user) => etcdUserRow(user, cluster)),
  ...(seen.grants ?? []).flatMap((grant) => grantOnlyRows(grant, cluster, seen)),
];

/** One item of `users --output`. */
export const accessData = (cluster: EtcdCluster, seen: VisibleUsers): object => ({
  namespace: cluster.metadata?.namespace,
  name: cluster.metadata?.name,
  authEnabled: cluster.status?.auth?.enabled === true,
  notEnforced: bypassWarnings(cluster),
  users: accessRows(cluster, seen).map(rowData),
  delegations: cluster.spec.auth?.delegations ?? [],
  notShown: notShownRemarks(cluster, seen),
});

/** The items of `users --output` for a reader who cannot see the clusters. */
export const ownUsersData = (users: readonly EtcdUser[]): readonly object[] =>
  Map.groupBy(users, clusterKeyOf)
    .entries()
    .map(([key, own]) => ({ ...splitKey(key), users: own.map(ownUserRow).map(rowData), notShown: [otherUsersRemark] }))
    .toArray();

/** `permissions` is absent where the plugin does not know them, so that a script cannot take that for none. */
function rowData({ user, from, login, keys, state, why }: AccessRow): object {
  const isKnown = keys.every((each) => typeof each !== 'string' || each === rootAccessLabel);
  const permissions = isKnown ? keys.filter((each) => typeof each !== 'string') : undefined;
  const status = state === '-' ? {} : { state, message: why };
  return { name: user, from, login, isRoot: keys.includes(rootAccessLabel), permissions, ...status };
}

export function accessScreen(cluster: EtcdCluster, seen: VisibleUsers): string {
  const parts = [
    [headline(cluster)],
    section(
      'NOT ENFORCED',
      bypassWarnings(cluster).map(({ message, action = '' }) => `${message} ${action}`.trimEnd()),
    ),
    accessTable(accessRows(cluster, seen)),
    delegationTable(cluster),
    section('NOT SHOWN', notShownRemarks(cluster, seen)),
  ];
  return printableParagraphs(parts);
}

/** The table of EtcdUsers, for a reader who cannot see the cluster. */
export const ownUsersScreen = (users: readonly EtcdUser[]): string =>
  printableParagraphs([accessTable(users.map(ownUserRow)), section('NOT SHOWN', [otherUsersRemark])]);

const ownUserRow = (user: EtcdUser): AccessRow => ({
  ...etcdUserRow(user),
  why: userNotReadyMessage(user) ?? delegatedKeysOf(user),
});

const otherUsersRemark = 'The other users of these clusters: you can read no EtcdCluster here.';

const section = (heading: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [heading, ...indented(lines)];

function headline(cluster: EtcdCluster): string {
  const { spec, status } = cluster;
  if (status?.auth?.enabled === true) return `${clusterDisplayKey(cluster)}  Authentication is on.`;
  const state = spec.auth?.enabled === true ? 'not on yet' : 'off';
  return `${clusterDisplayKey(cluster)}  Authentication is ${state}: EVERY CLIENT THAT CAN CONNECT HAS ALL RIGHTS.`;
}

/** The warning reasons which mean that etcd users can do more than their permissions say. */
const bypassReasons: readonly string[] = [
  'PeerPortOpen',
  'PermissionsBypassed',
  'ReadsLeak',
  'WatchesLeak',
  'GatewayHasRights',
  'RevocationPending',
] satisfies readonly Reason[];

const bypassWarnings = ({ status }: EtcdCluster) =>
  (status?.plan?.also ?? []).filter(({ reason }) => bypassReasons.includes(reason));

function accessTable(rows: readonly AccessRow[]): readonly string[] {
  if (rows.length === 0) return [];
  const lines = rows.flatMap(({ user, from, login, keys, state, why }) => {
    const [first = 'none', ...more] = new Set(
      keys.map((each) => (typeof each === 'string' ? each : formatPermission(each))),
    );
    return [[quoteIfUnusual(user), from, login, state, first], ...more.map((text) => ['', '', '', '', text])].map(
      (cells, i) => ({ cells, why: i === more.length ? why : undefined }),
    );
  });
  const [heading = '', ...texts] = formatTable([
    ['USER', 'FROM', 'LOGIN', 'STATE', 'KEYS'],
    ...lines.map(({ cells }) => cells),
  ]);
  return [heading, ...lines.flatMap(({ why }, i) => [texts[i] ?? '', ...indented(why === undefined ? [] : [why], 4)])];
}

const rootAccessLabel = 'everything, also users and members';

function specUserRows(cluster: EtcdCluster): readonly AccessRow[] {
  const { auth, tls } = cluster.spec;
  // Server-side apply leaves null when it empties the section.
  if (!auth) return [];
  const hasCertificates = tls?.client.requireCertificate !== false;
  const loginOf = (certificate: boolean, password?: object): string =>
    [
      ...(certificate && hasCertificates ? ['Certificate'] : []),
      ...(password === undefined ? [] : ['Password']),
    ].join() || 'none';
  const keysIn = (name: string): AccessRow['keys'] =>
    name === 'root' ? [rootAccessLabel] : (auth.roles?.find((role) => role.name === name)?.permissions ?? []);
  const own = { from: 'the operator', keys: [rootAccessLabel], state: '-' };
  return [
    { ...own, user: 'root', login: loginOf(true, auth.rootPasswordSecret) },
    ...(hasCertificates ? [] : [{ ...own, user: '_operator', login: 'Password' }]),
    ...(auth.users ?? []).map(({ name, roles = [], certificate, passwordSecret }) => ({
      user: name,
      from: 'auth.users',
      login: loginOf(certificate || name === 'client', passwordSecret),
      keys: roles.flatMap(keysIn),
      state: '-',
    })),
  ];
}

function etcdUserRow(user: EtcdUser, cluster?: EtcdCluster): AccessRow {
  const { namespace = '', name = '' } = user.metadata ?? {};
  const { username, binding } = user.status ?? {};
  const access = resolveUserAccess(user, cluster);
  const why = userNotReadyMessage(user);
  const at = cluster === undefined ? ` at ${clusterOfUser(user).namespace}/${user.spec.cluster.name}` : '';
  const keys = cluster === undefined ? requestedKeys(user) : access.permissions;
  return {
    user: username ?? access.user,
    from: `EtcdUser ${namespace}/${name}${at}`,
    login: access.login,
    keys: binding === undefined ? [] : keys,
    state: why === undefined ? readyStateOf(user) : 'NOT READY',
    why,
  };
}

const readyStateOf = ({ metadata, status }: EtcdUser) =>
  status?.observedGeneration === metadata?.generation ? 'ready' : 'changing';

const requestedKeys = ({ spec }: EtcdUser): AccessRow['keys'] => spec.permissions ?? ['ReadWrite all delegated keys'];

/**
 * The users table's row for an EtcdUser that the cluster's grants ConfigMap records, but that is deleted or hidden from
 * the reader. Otherwise no row.
 */
function grantOnlyRows(grant: Grant, cluster: EtcdCluster, { users, scope }: VisibleUsers): readonly AccessRow[] {
  if (grant.taken !== undefined || users.some((user) => accountUIDOf(user, [grant]) === grant.uid)) return [];
  const isGone = scope === 'everywhere' || (scope === 'here' && grant.namespace === cluster.metadata?.namespace);
  const row = {
    user: grant.given?.current.username ?? grant.user,
    from: `EtcdUser ${grant.namespace}/${grant.name}`,
    login: grant.login,
  };
  if (!isGone) return [{ ...row, keys: ['unknown'], state: 'unknown' }];
  const why = `The EtcdUser has gone, but its login still works. To see why: ${pluginCommandFor(cluster, 'status')}`;
  return [{ ...row, keys: ['as before'], state: 'STILL HAS ACCESS', why }];
}

function delegationTable({ spec }: EtcdCluster): readonly string[] {
  const rows = (spec.auth?.delegations ?? []).map(({ prefix, namespaces }) => [
    quoteIfUnusual(prefix),
    namespaces.join(', '),
  ]);
  return rows.length === 0 ? [] : formatTable([['DELEGATED PREFIX', 'NAMESPACES'], ...rows]);
}

/** The remark on which EtcdUsers are not shown, by where the reader can list them. */
const unlistedUsersByScope = {
  everywhere: [],
  here: ['The EtcdUsers of other namespaces: you cannot list them.'],
  nowhere: ['The EtcdUsers: you cannot list them.'],
};

/** Which users the table can lack. */
const notShownRemarks = (cluster: EtcdCluster, { scope, grants }: VisibleUsers): readonly string[] => [
  ...unlistedUsersByScope[scope],
  ...(grants === undefined
    ? [
        `Users whose EtcdUser has gone: you cannot read the ConfigMap ${grantsConfigMapName(cluster.metadata?.name ?? '')}.`,
      ]
    : []),
  'Users, roles and permissions that were made by hand. As root, `etcdctl user list` has all users.',
];
