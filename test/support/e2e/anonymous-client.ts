// Runs where Pods can be dialled. A client without credentials, which repeats its requests at each port of the members.
// Each line of its input is the JSON list of their current addresses. When the input ends, it makes each request once
// more, and prints what it got. Its argument is a text that only the keys and values have.
import { request as requestHTTP } from 'node:http';
import { connect } from 'node:http2';
import { request as requestHTTPS } from 'node:https';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';

/** What a client without credentials got. A request is named like `2379 https watch`. */
export interface AnonymousReport {
  /** The requests that a member has served at least once. */
  readonly served: readonly string[];
  /** Those whose answer had a key or a value. */
  readonly leaked: readonly string[];
  /** How many addresses it has tried before etcd listened there. */
  readonly triedBeforeStart: number;
}

/** Resolves to the body if the request is served. */
type Request = (origin: string) => Promise<string | undefined>;

const [, , secret = ''] = process.argv;
const timeoutMs = 5_000;
/** The client does not care who answers. */
const unverified = { rejectUnauthorized: false };

const http =
  (path: string, body?: object): Request =>
  (origin) =>
    new Promise((resolve, reject) => {
      const options = {
        ...unverified,
        method: body ? 'POST' : 'GET',
        agent: false,
        signal: AbortSignal.timeout(timeoutMs),
      };
      (origin.startsWith('https') ? requestHTTPS : requestHTTP)(origin + path, options, (answer) => {
        answer.toArray().then((chunks) => resolve(answer.statusCode === 200 ? chunks.join('') : undefined), reject);
      })
        .on('error', reject)
        .end(body && JSON.stringify(body));
    });

/** etcd refuses a watch with a message, and not with a status. */
const refusal = /user name is empty|permission denied/;

/** A call of gRPC with one message. It ends with the call, with a refusal, or with the first key. */
const grpc =
  (method: string, message: readonly number[]): Request =>
  async (origin) => {
    const session = connect(origin, unverified);
    let heard = '';
    await new Promise<void>((resolve, reject) => {
      session.on('error', reject).setTimeout(timeoutMs, resolve);
      const headers = { ':method': 'POST', ':path': `/etcdserverpb.${method}`, 'content-type': 'application/grpc' };
      const stream = session.request({ ...headers, te: 'trailers' }).setEncoding('latin1');
      stream.on('error', reject).on('close', resolve);
      stream.on('data', (chunk) => {
        heard += String(chunk);
        if (refusal.test(heard) || heard.includes(secret)) resolve();
      });
      stream.end(Buffer.from([0, 0, 0, 0, message.length, ...message]));
    })
      // A member that restarts breaks a watch which it has served.
      .catch((error: unknown) => (heard === '' ? Promise.reject(error) : undefined))
      .finally(() => session.destroy());
    // Each message of gRPC begins with a zero byte, and a page with an error does not.
    return heard.startsWith('\0') && !refusal.test(heard) ? heard : undefined;
  };

/** The fields `key` and `range_end` for all keys, in protobuf. */
const allKeys = [0x0a, 1, 0, 0x12, 1, 0];
const fromFirstRevision = [0x18, 1];

const requests: Readonly<Record<string, Request>> = {
  watch: grpc('Watch/Watch', [0x0a, 8, ...allKeys, ...fromFirstRevision]),
  range: grpc('KV/Range', allKeys),
  gateway: http('/v3/kv/range', { key: 'AA==', range_end: 'AA==' }),
  members: http('/members'),
  metrics: http('/metrics'),
};

const attempts = [2379, 2380, 2381].flatMap((port) =>
  ['http', 'https'].flatMap((scheme) => Object.entries(requests).map(([name, send]) => ({ port, scheme, name, send }))),
);

const served = new Set<string>();
const leaked = new Set<string>();
const triedBeforeStart = new Set<string>();
let addresses: readonly string[] = [];

async function attempt(address: string, { port, scheme, name, send }: (typeof attempts)[number]): Promise<void> {
  const answer = await send(`${scheme}://${address}:${port}`).catch((error: NodeJS.ErrnoException) => {
    // Most requests are meant to fail.
    if (error.code === 'ECONNREFUSED') triedBeforeStart.add(address);
  });
  if (typeof answer !== 'string') return;
  served.add(`${port} ${scheme} ${name}`);
  if (answer.includes(secret) || answer.includes(btoa(secret))) leaked.add(`${port} ${scheme} ${name}`);
}

/** Repeats one request for as long as a member has this address. */
async function repeat(address: string, each: (typeof attempts)[number]): Promise<void> {
  while (addresses.includes(address)) {
    await attempt(address, each);
    await delay(each.name === 'watch' && each.port === 2379 ? 100 : 1_000);
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const before = addresses;
  addresses = JSON.parse(line);
  for (const address of addresses)
    if (!before.includes(address)) for (const each of attempts) void repeat(address, each);
}
await Promise.all(addresses.flatMap((address) => attempts.map((each) => attempt(address, each))));
const report: AnonymousReport = {
  served: [...served].sort(),
  leaked: [...leaked].sort(),
  triedBeforeStart: triedBeforeStart.size,
};
process.stdout.write(JSON.stringify(report), () => process.exit());
