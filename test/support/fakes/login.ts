// FakeEtcd as one operator sees it where members ask for no certificate: they want a token. The operator's own code
// decides when it logs in.
import { readOperatorCredentials } from '../../../src/controllers/certificates/credentials.ts';
import { podFacts, type PodFacts } from '../../../src/controllers/cluster/observed/pod.ts';
import { EtcdError } from '../../../src/errors.ts';
import { operatorUser } from '../../../src/etcd/auth.ts';
import type { EtcdCredentials } from '../../../src/etcd/credentials.ts';
import type { Endpoint, Etcd } from '../../../src/etcd/etcd.ts';
import { AuthSession, MemberSession, type Authenticator, type AuthToken } from '../../../src/etcd/login.ts';
import { podKind } from '../../../src/kube/objects.ts';
import { authOf, isAuthOn } from './auth.ts';
import { etcdRefusal } from './etcd-errors.ts';
import type { TestEnv } from '../loop/loop.ts';
import type { LogEntry } from './raft-log.ts';

/** The log's changes to one etcd user: creation, deletion and new passwords. Each invalidates the user's tokens. */
const changesOf = (log: readonly LogEntry[], user: string) =>
  log
    .flatMap((each) => (each.type === 'auth' ? [each.change] : []))
    .filter((each) => ('user' in each ? each.user === user : each.entry.kind === 'User' && each.entry.user === user));

/** Whether an etcd user has the role root. */
const isRoot = (log: readonly LogEntry[], user: string): boolean =>
  authOf(log).some((each) => each.kind === 'UserRole' && each.user === user && each.role === 'root');

/** Whether these credentials have the current password of a fake etcd user with the role root. */
export function acceptsRootPassword(log: readonly LogEntry[], { user, password }: EtcdCredentials): boolean {
  const last = changesOf(log, user).at(-1);
  return last !== undefined && 'password' in last && last.password === btoa(password) && isRoot(log, user);
}

/**
 * Adds password logins and auth tokens to `FakeEtcd`, for members that ask for no client certificate. The operator's
 * real code decides when to log in.
 */
export class FakeLogins {
  /** The user of each login that has reached etcd. */
  readonly tried: string[] = [];
  readonly #env: TestEnv;
  readonly #session: AuthSession;
  readonly #visits = new Map<string, MemberSession>();
  readonly #tokens: { readonly user: string; readonly changes: number; readonly pods: readonly string[] }[] = [];

  constructor(env: TestEnv) {
    this.#env = env;
    this.#session = new AuthSession(() => env.now);
  }

  /** Each call that needs a user goes through the login first. */
  readonly etcd = (): Etcd =>
    new Proxy(this.#env.etcd, {
      get: (etcd, name: keyof Etcd) => {
        const call = (...args: unknown[]) => Reflect.apply(etcd[name], etcd, args);
        if (['randomPassword', 'forget', 'close', 'metrics', 'whySilent', 'isPortOpen', 'progress'].includes(name))
          return call;
        return async (at: Endpoint, ...more: unknown[]) => {
          const token = await this.#authenticate(at, name);
          const answer = await call(at, ...more);
          if (name !== 'authentication' && JSON.stringify(more, bigintReplacer).includes(operatorUser))
            this.#session.reset();
          return name === 'status' && token?.isStandIn === true ? { ...answer, isStandIn: true } : answer;
        };
      },
    });

  async #authenticate(at: Endpoint, call: keyof Etcd): Promise<AuthToken | undefined> {
    const { etcd, others } = this.#env;
    const all = (await others.list(podKind, {})).items.map(podFacts);
    const pod = all.find(({ ip }) => ip === at.host);
    const log = etcd.logOf(at.host);
    if (call === 'withoutUser') return refuseIfPeersUseTLS(pod);
    if (pod?.withoutCertificates !== true || !isAuthOn(log)) return undefined;
    // Without a leader, the real client reads the metrics, and all other calls fail.
    if ((await etcd.status(at)).leader === 0n) return undefined;
    const visit = this.#visits.get(pod.uid) ?? new MemberSession(this.#session);
    this.#visits.set(pod.uid, visit);
    const running = all.map(({ uid }) => uid);
    return visit.send(this.#door(at, log, running), async (token) => {
      if (token === undefined) throw new EtcdError('UserRequired', 'user name is empty');
      const { user = '', changes, pods: known = [] } = this.#tokens[Number(token.value)] ?? {};
      const isValid = known.includes(pod.uid) && changesOf(log, user).length === changes;
      if (!isValid || !isRoot(log, user))
        throw etcdRefusal('Refused', isValid ? 'permission denied' : 'invalid auth token');
      return token;
    });
  }

  #door({ clusterID, tls = '' }: Endpoint, log: readonly LogEntry[], running: readonly string[]): Authenticator {
    return {
      clusterID,
      logins: () => readOperatorCredentials(this.#env.kube, tls),
      logIn: async (login) => {
        const { user } = login;
        this.tried.push(user);
        if (!acceptsRootPassword(log, login)) return undefined;
        return String(this.#tokens.push({ user, changes: changesOf(log, user).length, pods: running }) - 1);
      },
    };
  }
}

/** Refuses an unauthenticated call to a fake member if its peers use TLS. Otherwise returns no token. */
function refuseIfPeersUseTLS(pod: PodFacts | undefined): undefined {
  if (pod?.tls?.peer === 'On') throw etcdRefusal('Refused', 'peers use TLS');
  return undefined;
}

/** A `JSON.stringify` replacer that writes bigints as strings. */
const bigintReplacer = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value);
