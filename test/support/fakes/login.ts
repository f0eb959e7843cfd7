// FakeEtcd as one operator sees it where members ask for no certificate: they want a token. The operator's own code decides when it logs in.
import { loginsFor } from '../../../src/controllers/certificates/logins.ts';
import { podFacts, type PodFacts } from '../../../src/controllers/cluster/observed/pod.ts';
import { EtcdError } from '../../../src/errors.ts';
import { operatorUser } from '../../../src/etcd/auth.ts';
import type { Login } from '../../../src/etcd/credentials.ts';
import type { Endpoint, Etcd } from '../../../src/etcd/etcd.ts';
import { Session, Visit, type Door, type Token } from '../../../src/etcd/login.ts';
import { pods } from '../../../src/kube/objects.ts';
import { authOf, isAuthOn } from './auth.ts';
import { refusal } from './etcd-errors.ts';
import type { Entry } from './raft.ts';
import type { Ground } from '../loop/loop.ts';

/** Each change of the user itself, which ends its tokens. */
const changesOf = (log: readonly Entry[], user: string) =>
  log
    .flatMap((each) => (each.type === 'auth' ? [each.change] : []))
    .filter((each) => ('user' in each ? each.user === user : each.entry.kind === 'User' && each.entry.user === user));

const isRoot = (log: readonly Entry[], user: string): boolean =>
  authOf(log).some((each) => each.kind === 'UserRole' && each.user === user && each.role === 'root');

export function accepts(log: readonly Entry[], { user, password }: Login): boolean {
  const last = changesOf(log, user).at(-1);
  return last !== undefined && 'password' in last && last.password === btoa(password) && isRoot(log, user);
}

export class FakeLogins {
  /** The user of each login that has reached etcd. */
  readonly tried: string[] = [];
  readonly #ground: Ground;
  readonly #session: Session;
  readonly #visits = new Map<string, Visit>();
  readonly #tokens: { readonly user: string; readonly changes: number; readonly pods: readonly string[] }[] = [];

  constructor(ground: Ground) {
    this.#ground = ground;
    this.#session = new Session(() => ground.now);
  }

  /** Each call that needs a user goes through the login first. */
  readonly etcd = (): Etcd =>
    new Proxy(this.#ground.etcd, {
      get: (etcd, name: keyof Etcd) => {
        const call = (...args: unknown[]) => Reflect.apply(etcd[name], etcd, args);
        if (['randomPassword', 'forget', 'close', 'metrics', 'whySilent', 'progress'].includes(name)) return call;
        return async (at: Endpoint, ...more: unknown[]) => {
          const token = await this.#enter(at, name);
          const answer = await call(at, ...more);
          if (name !== 'authentication' && JSON.stringify(more, textOf).includes(operatorUser)) this.#session.reset();
          return name === 'status' && token?.isStandIn === true ? { ...answer, isStandIn: true } : answer;
        };
      },
    });

  async #enter(at: Endpoint, call: keyof Etcd): Promise<Token | undefined> {
    const { etcd, others } = this.#ground;
    const all = (await others.list(pods, {})).items.map(podFacts);
    const pod = all.find(({ ip }) => ip === at.host);
    const log = etcd.logOf(at.host);
    if (call === 'withoutUser') return unlessPeersUseTLS(pod);
    if (pod?.withoutCertificates !== true || !isAuthOn(log)) return undefined;
    // Without a leader, the real client reads the metrics, and all other calls fail.
    if ((await etcd.status(at)).leader === 0n) return undefined;
    const visit = this.#visits.get(pod.uid) ?? new Visit(this.#session);
    this.#visits.set(pod.uid, visit);
    const running = all.map(({ uid }) => uid);
    return visit.send(this.#door(at, log, running), async (token) => {
      if (token === undefined) throw new EtcdError('UserRequired', 'user name is empty');
      const { user = '', changes, pods: known = [] } = this.#tokens[Number(token.value)] ?? {};
      const isValid = known.includes(pod.uid) && changesOf(log, user).length === changes;
      if (!isValid || !isRoot(log, user))
        throw refusal('Refused', isValid ? 'permission denied' : 'invalid auth token');
      return token;
    });
  }

  #door({ clusterID, tls = '' }: Endpoint, log: readonly Entry[], running: readonly string[]): Door {
    return {
      clusterID,
      logins: () => loginsFor(this.#ground.kube, tls),
      logIn: async (login) => {
        const { user } = login;
        this.tried.push(user);
        if (!accepts(log, login)) return undefined;
        return String(this.#tokens.push({ user, changes: changesOf(log, user).length, pods: running }) - 1);
      },
    };
  }
}

function unlessPeersUseTLS(pod: PodFacts | undefined): undefined {
  if (pod?.tls?.peer === 'On') throw refusal('Refused', 'peers use TLS');
  return undefined;
}

const textOf = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value);
