// One long-lived gRPC connection for each address and server name, with the identity of the member that answers.
import { Client, connectivityState, type ClientOptions } from '@grpc/grpc-js';
import { isIP } from 'node:net';
import { maxMemberResponseBytes } from './bounded-text.ts';
import { clientPort } from './arguments.ts';
import { channelCredentialsOf } from './channel-credentials.ts';
import { identityFor, type FindIdentity, type ClientIdentity as Certificate } from './credentials.ts';
import type { Endpoint } from './etcd.ts';
import { AuthSession, MemberSession, type Authenticator } from './login.ts';
import { logIn } from './login-calls.ts';
import { probeTLS, type TLSProbeResult } from './tls-probe.ts';

/** The IDs and version of the member at the other end, from its Status. */
export interface MemberIdentity {
  readonly clusterID: bigint;
  readonly memberID: bigint;
  readonly version: string;
}

/** What the connections to the members of one cluster share. */
export interface SharedClusterState {
  readonly session: AuthSession;
  /**
   * Credentials that replace those of the certificate, so they also apply without TLS. Only for an external etcd that
   * has no https.
   */
  readonly logins?: Certificate['logins'];
  /** The voter that has answered last. */
  voter?: Client;
}

/** A long-lived gRPC connection to one member, with its login session and the identity of the member. */
export class EtcdConnection {
  readonly client: Client;
  readonly visit: MemberSession;
  readonly shared: SharedClusterState;
  readonly #logins: Certificate['logins'];
  /** Time of the last answer, or of the start of the connection, on the monotonic clock. */
  answeredAt = performance.now();
  readonly openedAt = performance.now();
  #identity: MemberIdentity | undefined;
  #calls = 0;
  #isRetired = false;

  constructor(
    at: Endpoint,
    certificate: Certificate | undefined,
    more: ClientOptions = {},
    shared?: SharedClusterState,
  ) {
    this.shared = shared ?? { session: new AuthSession() };
    this.visit = new MemberSession(this.shared.session);
    this.#logins = shared?.logins ?? certificate?.logins;
    this.client = new Client(grpcTarget(at), channelCredentialsOf(certificate, at.serverName), {
      ...channelOptions(at.serverName),
      ...more,
    });
  }

  /**
   * How to log in at this member. Undefined for a client without a password. `deadline` gives a time in milliseconds,
   * for each login.
   */
  authenticator({ clusterID }: Endpoint, deadline: () => number): Authenticator | undefined {
    const logins = this.#logins;
    return logins && { clusterID, logins, logIn: (login) => logIn(this.client, this.shared.voter, login, deadline()) };
  }

  async use<T>(call: () => Promise<T>): Promise<T> {
    this.#calls += 1;
    try {
      return await call();
    } finally {
      this.#calls -= 1;
      this.#closeWhenRetired();
    }
  }

  /** Closes the connection after the running calls. */
  retire(): void {
    this.#isRetired = true;
    this.#closeWhenRetired();
  }

  #closeWhenRetired(): void {
    if (this.#isRetired && this.#calls === 0) this.client.close();
  }

  /**
   * The cached identity of the member. Undefined before the first Status and after the connection is lost: the next one
   * can lead to another member.
   */
  get identity(): MemberIdentity | undefined {
    return this.#identity;
  }

  cacheIdentity(identity: MemberIdentity): void {
    const channel = this.client.getChannel();
    if (channel.getConnectivityState(false) !== connectivityState.READY) return;
    if (this.#identity === undefined) {
      channel.watchConnectivityState(connectivityState.READY, Infinity, () => {
        this.#identity = undefined;
      });
    }
    this.#identity = identity;
  }
}

/**
 * A TLS connection is replaced at this age. It keeps its certificate, and needs it again after a restart of the member.
 * Certificates and CAs are renewed earlier than this.
 */
const maxTLSConnectionAgeMs = 600_000;

/**
 * The most TLS clusters for which every member is probed with a new connection in each interval: about 30 handshakes a
 * second. With more clusters, the members of each cluster take turns.
 */
const maxClustersProbedPerMember = 100;

interface PooledConnection {
  readonly at: Endpoint;
  readonly connection: EtcdConnection;
  readonly certificate: Certificate | undefined;
  readonly group: ClusterConnections;
  /** When the last new connection to this member began, on the monotonic clock. */
  triedAt: number;
}

/** The connections to the members of one cluster with TLS. */
interface ClusterConnections {
  readonly shared: SharedClusterState;
  readonly members: Set<PooledConnection>;
  /** When one of the members was last probed. */
  triedAt: number;
}

/** Keeps one gRPC connection for each etcd address and server name. */
export class ConnectionPool {
  readonly #findIdentity: FindIdentity;
  readonly #open = new Map<string, PooledConnection>();
  /** By the Secret with the certificate: one for each cluster. */
  readonly #groups = new Map<string | undefined, ClusterConnections>();
  readonly #probeIntervalMs: number;

  /**
   * `probeIntervalMs`: the time between two new connections to a member with TLS, or in a large fleet to its cluster.
   */
  constructor(find: FindIdentity, probeIntervalMs: number) {
    this.#findIdentity = find;
    this.#probeIntervalMs = probeIntervalMs;
  }

  async connectionTo(at: Endpoint): Promise<EtcdConnection> {
    const key = JSON.stringify([at.host, at.port, at.serverName, at.tls]);
    const isOld = ({ openedAt }: EtcdConnection) =>
      at.tls !== undefined && performance.now() - openedAt >= maxTLSConnectionAgeMs;
    const before = this.#open.get(key);
    if (before !== undefined && !isOld(before.connection)) {
      if (this.#isProbeDue(before)) void this.#probeCluster(before);
      return before.connection;
    }
    const certificate = await identityFor(this.#findIdentity, at);
    // Another call has possibly opened the connection meanwhile.
    const now = this.#open.get(key);
    if (now !== undefined && now !== before) return now.connection;
    if (now !== undefined) this.retire(now.connection);
    const group = this.#groupOf(at);
    const connection = new EtcdConnection(at, certificate, responseLimitOptions, group.shared);
    const open = { at, connection, certificate, group, triedAt: now?.triedAt ?? performance.now() };
    this.#open.set(key, open);
    group.members.add(open);
    return connection;
  }

  #groupOf({ tls }: Endpoint): ClusterConnections {
    return this.#groups.getOrInsertComputed(tls, () => ({
      shared: { session: new AuthSession() },
      members: new Set(),
      triedAt: -Infinity,
    }));
  }

  /**
   * Whether to probe this member with a new TLS connection now. A handshake costs as much as two calls, and the members
   * of a cluster show the same certificate. So in a large fleet they are probed in rotation.
   */
  #isProbeDue({ certificate, group, triedAt }: PooledConnection): boolean {
    const isDue = (since: number, turns: number) => performance.now() - since >= turns * this.#probeIntervalMs;
    if (certificate === undefined) return false;
    if (this.#groups.size <= maxClustersProbedPerMember) return isDue(triedAt, 1);
    return isDue(group.triedAt, 1) && isDue(triedAt, group.members.size);
  }

  /**
   * Probes one member, and all members of its cluster if TLS fails: what one member refuses, the others probably refuse
   * too.
   */
  async #probeCluster(open: PooledConnection): Promise<void> {
    const { group } = open;
    group.triedAt = performance.now();
    if ((await this.#probeMember(open)) === 'Refused')
      await Promise.all([...group.members].map((each) => this.#probeMember(each)));
  }

  /**
   * Tries a new TLS connection, and retires the open one if that fails: calls then fail as those of clients do.
   * Otherwise an open connection would outlive a certificate that no client accepts.
   */
  async #probeMember(open: PooledConnection): Promise<TLSProbeResult['kind'] | undefined> {
    if (open.certificate === undefined) return undefined;
    open.triedAt = performance.now();
    // With the files that the Secret has now, as a client that starts. If they cannot be read, with those in use.
    const current = await identityFor(this.#findIdentity, open.at).catch(() => undefined);
    const { kind } = await probeTLS(open.at, current ?? open.certificate);
    if (kind !== 'Answered') this.retire(open.connection);
    return kind;
  }

  /** Removes the connection from the pool. The next call opens a new one. */
  retire(connection: EtcdConnection): void {
    for (const [key, each] of this.#open) if (each.connection === connection) this.#remove(key, each);
    connection.retire();
  }

  /** Closes the connections to the matching hosts at once. Running calls fail. */
  close(isMeant: (host: string) => boolean = () => true): void {
    for (const [key, open] of this.#open) {
      if (!isMeant(open.at.host)) continue;
      this.#remove(key, open);
      open.connection.client.close();
    }
    for (const [tls, { members }] of this.#groups) if (members.size === 0) this.#groups.delete(tls);
  }

  #remove(key: string, open: PooledConnection): void {
    this.#open.delete(key);
    open.group.members.delete(open);
  }
}

/** The address of an etcd endpoint as a gRPC target, with the scheme `dns:`, `ipv4:` or `ipv6:`. */
function grpcTarget({ host, port = clientPort }: Endpoint): string {
  const family = isIP(host);
  if (family === 0) return `dns:${host}:${port}`;
  return family === 6 ? `ipv6:[${host}]:${port}` : `ipv4:${host}:${port}`;
}

/**
 * Limits the response size, for calls that carry no data. The author of an EtcdCluster chooses its image, and so what
 * its members answer.
 */
const responseLimitOptions: ClientOptions = { 'grpc.max_receive_message_length': maxMemberResponseBytes };

function channelOptions(serverName: string): ClientOptions {
  return {
    'grpc.default_authority': serverName,
    // Pods are never behind a proxy, whatever the environment says.
    'grpc.enable_http_proxy': 0,
    // Finds a silent connection in 15 s. etcd disconnects clients that ping more often than every 5 s.
    'grpc.keepalive_time_ms': 10_000,
    'grpc.keepalive_timeout_ms': 5_000,
    // Finds a restarted member at once. The default back-off is up to two minutes.
    'grpc.initial_reconnect_backoff_ms': 100,
    'grpc.max_reconnect_backoff_ms': 1_000,
    // No other connection shares the socket, so closing this one closes the socket.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_retries': 0,
    'grpc.service_config_disable_resolution': 1,
    'grpc.enable_channelz': 0,
    'grpc.max_receive_message_length': -1,
  };
}
