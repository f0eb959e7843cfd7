// Finds the refused clients in the log of a member. Pure. Clients choose parts of these lines, such as the name of
// their user, so only whole fields are matched, and each text is shortened.
import { isIP } from 'node:net';
import { authProbeUser, operatorUser } from '../../etcd/auth.ts';
import { tryParseJSON } from '../../values/json.ts';
import { truncate } from '../../values/sentence.ts';

/** The errors of a TLS handshake, as Go words them. The first match counts. */
const handshakeErrors = [
  ['PlainHTTP', /^tls: first record does not look like a TLS handshake/],
  ['NoCertificate', /^tls: client didn't provide a certificate/],
  ['CertificateNotYetValid', /^tls: failed to verify [\w' ]+: x509: certificate has expired .* is before /],
  ['CertificateExpired', /^tls: failed to verify [\w' ]+: x509: certificate has expired/],
  ['AnotherCA', /^tls: failed to verify [\w' ]+: x509: certificate signed by unknown authority/],
  ['CertificateRevoked', /^transport: certificate serial \w+ revoked/],
  // OpenSSL sends its alert without encryption, which Go reports as a bad MAC.
  ['DistrustsMembers', /^remote error: tls: (bad certificate|unknown certificate)|^local error: tls: bad record MAC/],
  ['NoCommonProtocol', /^tls: (client offered only unsupported versions|no cipher suite supported)/],
] as const;

/** Matches a connection that has just ended. Each probe of a port does that, also those of the operator. */
const hangUpPattern = /(^|: )(EOF|connection reset by peer|broken pipe|i\/o timeout|use of closed network connection)$/;

/** A failed TLS handshake. etcd logs the address of the client, but not its certificate. */
export interface RefusedConnection {
  readonly cause: (typeof handshakeErrors)[number][0] | 'HandshakeFailed';
  readonly address: string;
  /** The host name that the client has dialed. Empty for an IP address. */
  readonly serverName: string;
  /** etcd's own words. Only for `HandshakeFailed`. */
  readonly error?: string;
}

/** A refused login or request. etcd logs the user, but no address. */
export interface RefusedUser {
  readonly cause: 'UnknownUser' | 'LoginFailed' | 'PermissionDenied';
  /** Empty if the client has named none. */
  readonly user: string;
}

export type Refusal = RefusedConnection | RefusedUser;

export type CountedRefusal = Refusal & {
  readonly count: number;
  /** Milliseconds since the epoch. */
  readonly lastAt: number;
};

/** Undefined for other lines, and for those that peers or the operator cause. */
export function parseRefusal(line: string): Refusal | undefined {
  const fields = parseFields(line);
  const text = (name: string): string => {
    const value = fields[name];
    return typeof value === 'string' ? value : '';
  };
  switch (text('msg')) {
    // etcd 3.4 and early patches of 3.5 do not name the port.
    case 'rejected connection':
    case 'rejected connection on client endpoint':
      return refusedConnection(text('remote-addr'), text('server-name'), text('error'));
    case 'cannot find a user for permission check':
      return refusedUser('UnknownUser', text('user-name'));
    case 'invalid authentication was requested':
      return text('error').startsWith('auth: authentication failed')
        ? refusedUser('LoginFailed', text('user'))
        : undefined;
    case 'failed to apply request':
      return text('error') === 'auth: permission denied'
        ? refusedUser('PermissionDenied', /^header:<ID:\d+ +username:"([^"]*)"/.exec(text('request'))?.[1] ?? '')
        : undefined;
    default:
      return undefined;
  }
}

/** Reads a line of JSON, or of `log-format: console`: time, level, caller, message and JSON, with tabs between them. */
function parseFields(line: string): Readonly<Record<string, unknown>> {
  if (line.startsWith('{')) return Object(tryParseJSON(line));
  const [msg, json] = line.split('\t').slice(-2);
  return json?.startsWith('{') === true ? { ...Object(tryParseJSON(json)), msg } : {};
}

const maxTextLength = 253;

function refusedConnection(remote: string, dialed: string, error: string): RefusedConnection | undefined {
  const address = remote.replace(/^\[?(.*?)\]?:\d+$/, '$1');
  if (isIP(address) === 0 || hangUpPattern.test(error)) return undefined;
  const serverName = truncate(dialed.toLowerCase(), maxTextLength);
  const [cause] = handshakeErrors.find(([, pattern]) => pattern.test(error)) ?? [];
  return cause === undefined
    ? { cause: 'HandshakeFailed', address, serverName, error: truncate(error, maxTextLength) }
    : { cause, address, serverName };
}

const refusedUser = (cause: RefusedUser['cause'], user: string): RefusedUser | undefined =>
  user === operatorUser || user === authProbeUser ? undefined : { cause, user: truncate(user, maxTextLength) };

/** Counts the refusals in the lines of one member. `lines`: from `kubectl logs --timestamps`. */
export function countRefusals(lines: readonly string[]): readonly CountedRefusal[] {
  const found = lines.flatMap((line) => {
    const gap = line.indexOf(' ');
    const refusal = parseRefusal(line.slice(gap + 1));
    const lastAt = Date.parse(line.slice(0, gap));
    return refusal === undefined || Number.isNaN(lastAt) ? [] : [{ ...refusal, count: 1, lastAt }];
  });
  return merged(found, (a, b) => a.count + b.count);
}

/**
 * Joins the refusals of all members. Each member logs the same refused write, so for a user the highest count stands.
 * The write of an unknown user is also logged as denied, which adds nothing.
 */
export function joinRefusals(ofMembers: readonly (readonly CountedRefusal[])[]): readonly CountedRefusal[] {
  const all = merged(ofMembers.flat(), (a, b) => ('user' in a ? Math.max(a.count, b.count) : a.count + b.count));
  const unknownAt = new Map(all.flatMap((each) => (each.cause === 'UnknownUser' ? [[each.user, each.lastAt]] : [])));
  return all.filter(
    (each) => each.cause !== 'PermissionDenied' || each.lastAt > (unknownAt.get(each.user) ?? -Infinity) + 1_000,
  );
}

/** Keeps the newest refusal of each client and cause. */
function merged(
  refusals: readonly CountedRefusal[],
  countOf: (a: CountedRefusal, b: CountedRefusal) => number,
): readonly CountedRefusal[] {
  const byKey = new Map<string, CountedRefusal>();
  for (const each of refusals) {
    const key = `${each.cause} ${'user' in each ? each.user : each.address}`;
    const known = byKey.get(key);
    const newest = known === undefined || known.lastAt <= each.lastAt ? each : known;
    byKey.set(key, known === undefined ? each : { ...newest, count: countOf(known, each) });
  }
  return [...byKey.values()];
}
