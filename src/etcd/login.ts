// Members that ask for no certificate know a client by the token that it gets for a password. A client logs in only
// after a member has asked for a user, and keeps each token until its member refuses it. Knows no network: the caller
// sends.
// Danger avoided: logins in a loop. Each costs etcd a bcrypt and a write to its log.
import { EtcdError, LoginRefusedError } from '../errors.ts';
import { passwordHintOf } from '../values/password.ts';
import type { EtcdCredentials } from './credentials.ts';
import { toEtcdError } from './grpc-errors.ts';

export interface AuthToken {
  readonly value: string;
  /** The client logged in with a fallback password, not its own. */
  readonly isStandIn: boolean;
}

/** How a client logs in at one member. */
export interface Authenticator {
  /** The cluster of the member. A token of another cluster would wait for an index that this cluster does not have. */
  readonly clusterID: bigint | undefined;
  /** The credentials, in the order in which they are tried. */
  logins(): Promise<readonly EtcdCredentials[]>;
  /** Returns the token. Undefined: the password is wrong, or its user lacks the role root. */
  logIn(login: EtcdCredentials): Promise<string | undefined>;
}

/** The likely cause of the refusal of these logins, as a sentence. */
const hintFor = (logins: readonly EtcdCredentials[]): string | undefined =>
  logins
    .map(({ user, password }) => passwordHintOf(Buffer.from(password).toString('base64'), `The password of ${user}`))
    .find((hint) => hint !== undefined);

/** For this long, a password that etcd has refused is not sent again. */
const refusedPasswordCooldownMs = 60_000;

/** For this long, a member that has refused a new token causes no other login. */
const refusedTokenCooldownMs = 10_000;

/** The tokens of one client for all members of a cluster: a token works at each member that ran when it was made. */
export class AuthSession {
  readonly now: () => number;
  #newest: { readonly token: AuthToken; readonly clusterID: bigint | undefined } | undefined;
  #valid = new WeakSet<AuthToken>();
  /** The last own password that etcd has accepted. Its Secret can change, or go. */
  #accepted: EtcdCredentials | undefined;
  readonly #refusedAt = new Map<string, number>();
  #loginQueue: Promise<unknown> = Promise.resolve();

  constructor(now = () => performance.now()) {
    this.now = now;
  }

  /** Drops all tokens after a change of the user. The next call logs in again. */
  reset(): void {
    this.#newest = undefined;
    this.#valid = new WeakSet();
    this.#refusedAt.clear();
  }

  readonly ifValid = (token: AuthToken | undefined): AuthToken | undefined =>
    token && this.#valid.has(token) ? token : undefined;

  /** The newest token of this cluster, from a login at another member, unless it is `ended`. */
  newestTokenExcept(ended: AuthToken | undefined, authenticator: Authenticator): AuthToken | undefined {
    const { token, clusterID } = this.#newest ?? {};
    return token !== ended && clusterID === authenticator.clusterID ? token : undefined;
  }

  /**
   * Gets a new token. Logins run one at a time, so calls that wait get the token of the first. Undefined:
   * authentication is off.
   */
  renew(ended: AuthToken | undefined, authenticator: Authenticator): Promise<AuthToken | undefined> {
    const next = this.#loginQueue.then(
      () => this.newestTokenExcept(ended, authenticator) ?? this.#logIn(authenticator).catch(ignoreAuthOff),
    );
    this.#loginQueue = next.catch(() => undefined);
    return next;
  }

  async #logIn(authenticator: Authenticator): Promise<AuthToken> {
    const found = await authenticator.logins();
    const remembered = this.#accepted === undefined ? [] : [{ ...this.#accepted, isStandIn: true }];
    const all = [...found.filter(isOwnLogin), ...remembered, ...found.filter((each) => !isOwnLogin(each))];
    for (const login of all) {
      const value = await this.#tryLogin(login, authenticator);
      if (value === undefined) continue;
      if (isOwnLogin(login)) this.#accepted = login;
      const token = { value, isStandIn: !isOwnLogin(login) };
      this.#valid.add(token);
      this.#newest = { token, clusterID: authenticator.clusterID };
      return token;
    }
    const [first] = all;
    if (first !== undefined) throw new LoginRefusedError(first.user, hintFor(all));
    throw new EtcdError('UserRequired', 'etcd asks for a user, and there is no password');
  }

  async #tryLogin(login: EtcdCredentials, authenticator: Authenticator): Promise<string | undefined> {
    for (const [each, at] of this.#refusedAt)
      if (this.now() - at >= refusedPasswordCooldownMs) this.#refusedAt.delete(each);
    const key = JSON.stringify([String(authenticator.clusterID), login.user, login.password]);
    if (this.#refusedAt.has(key)) return undefined;
    const value = await authenticator.logIn(login);
    if (value === undefined) this.#refusedAt.set(key, this.now());
    return value;
  }
}

const isOwnLogin = ({ isStandIn }: EtcdCredentials): boolean => isStandIn !== true;

function ignoreAuthOff(error: unknown): undefined {
  if (toEtcdError('login', error).code === 'AuthenticationOff') return undefined;
  throw error;
}

/**
 * The login state of one client at one etcd member: sends requests with an auth token, and logs in when necessary.
 * It keeps the token that works there: for a newer one, a member that lags or is cut off would wait.
 */
export class MemberSession {
  readonly #session: AuthSession;
  #token: AuthToken | undefined;
  #refusedAt = -Infinity;

  constructor(session: AuthSession) {
    this.#session = session;
  }

  /** The token that the member has accepted last. */
  get token(): AuthToken | undefined {
    return this.#session.ifValid(this.#token);
  }

  /** Logs in before the member asks. It never asks a client whose certificate names a user, also one without rights. */
  async logInEagerly(authenticator: Authenticator): Promise<void> {
    this.#token =
      this.#session.newestTokenExcept(undefined, authenticator) ?? (await this.#renew(undefined, authenticator));
  }

  /**
   * Sends a request, and logs in if necessary. Repeats it only after a refusal of its token: etcd has then done
   * nothing, so this is safe for every request.
   */
  async send<T>(authenticator: Authenticator, request: (token: AuthToken | undefined) => Promise<T>): Promise<T> {
    let { token } = this;
    let isRenewed = false;
    for (;;) {
      try {
        const answer = await request(token);
        this.#token = token;
        return answer;
      } catch (error) {
        if (!needsLogin(error, token)) throw error;
        this.#token = undefined;
        if (isRenewed) this.#refusedAt = this.#session.now();
        const other: AuthToken | undefined = isRenewed
          ? undefined
          : this.#session.newestTokenExcept(token, authenticator);
        isRenewed = other === undefined;
        token = other ?? (await this.#renew(token, authenticator));
      }
    }
  }

  /**
   * Gets a new token, unless the member has just refused one. Early patches of 3.4 accept no token after a raft
   * snapshot, not even for the role check that ends a login.
   */
  async #renew(ended: AuthToken | undefined, authenticator: Authenticator): Promise<AuthToken | undefined> {
    try {
      if (this.#session.now() - this.#refusedAt >= refusedTokenCooldownMs)
        return await this.#session.renew(ended, authenticator);
    } catch (error) {
      if (!invalidTokenPattern.test(toEtcdError('login', error).message)) throw error;
      this.#refusedAt = this.#session.now();
    }
    throw new EtcdError('Unavailable', 'the member refuses the token of a new login');
  }
}

/**
 * The errors that mean an invalid token. Up to 3.5, some calls answer with the text of etcd's inner package. With the
 * role root, a client is denied nothing.
 */
const invalidTokenPattern = /invalid auth token|revision (?:of auth store|in header) is old|permission denied/;

/** Whether etcd has refused a call because its token is missing or invalid. */
function needsLogin(error: unknown, token: AuthToken | undefined): boolean {
  const { message } = toEtcdError('call', error);
  return token === undefined ? message.endsWith('user name is empty') : invalidTokenPattern.test(message);
}
