// The task `Check`: writes for some time, measures, and then looks for each acknowledged write at each voter. The operator deletes the keys.
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { create, toBinary } from '@bufbuild/protobuf';
import { clientPort } from '../../etcd/arguments.ts';
import { checkPrefix, keysAtOnce } from '../../etcd/check-keys.ts';
import type { Identity } from '../../etcd/credentials.ts';
import { fromHex } from '../../etcd/endpoint.ts';
import { KV, PutRequestSchema } from '../../etcd/gen/rpc_pb.ts';
import { etcdError } from '../../etcd/grpc-errors.ts';
import { Session } from '../../etcd/login.ts';
import { fetchPage } from '../../etcd/member-metrics.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { Failure } from '../failure.ts';
import type { Answer } from '../protocol/task.ts';
import type { CheckLine, CheckTask, Disk, Measured } from '../protocol/check-task.ts';
import { figuresOf, p99Between, type Timings } from './figures.ts';
import { generate } from './generator.ts';
import { answerMs, calling, Link, type Way } from './link.ts';

export interface CheckTools {
  readonly identity: () => Promise<Identity>;
  readonly say: (line: CheckLine) => unknown;
  readonly stopping: AbortSignal;
  /** How long the agent waits for a member, and for an acknowledged write. */
  readonly patienceMs: number;
}

type KeyOf = (count: number) => Buffer;

export async function check(task: CheckTask, tools: CheckTools): Promise<Answer> {
  const { voters, serverName } = task;
  const identity = serverName === undefined ? undefined : await tools.identity();
  const [clusterID, shared] = [fromHex(task.clusterID), { session: new Session() }];
  const ways = voters.map(({ host }) => ({
    at: { host, serverName: serverName ?? host, clusterID },
    identity,
    shared,
  }));
  // The keys of an earlier agent must not stand in for lost ones.
  const prefix = `${checkPrefix}${task.uid}/${randomBytes(4).toString('hex')}-`;
  const keyOf: KeyOf = (count) => Buffer.from(`${prefix}${String(count).padStart(7, '0')}`);
  const before = await Promise.all(ways.map(metricsOf));
  const timings = await write(task, ways, keyOf, tools);
  tools.stopping.throwIfAborted();
  const missing = (await Promise.all(ways.map((way) => missingAt(way, timings, keyOf, tools)))).filter(
    (each) => each !== undefined,
  );
  const after = await Promise.all(ways.map(metricsOf));
  const measured = withoutUndefined<Measured>({
    ...figuresOf(timings),
    lost: missing.length === 0 ? undefined : new Set(missing.flat()).size,
    gaveUp: timings.isWhole ? undefined : true,
    members: voters.map(({ name }, at) => diskOf(name, before[at] ?? '', after[at] ?? '')),
  });
  return { ok: true, measured };
}

async function write(task: CheckTask, ways: readonly Way[], keyOf: KeyOf, tools: CheckTools): Promise<Timings> {
  using stack = new DisposableStack();
  const links = ways.map((way) => stack.use(new Link(way, task.holdsMembers)));
  await opened(links, tools);
  const [value, began] = [randomBytes(1024), performance.now()];
  let acknowledged = 0;
  const tell = () => tools.say({ check: { elapsedMs: Math.round(performance.now() - began), acknowledged } });
  stack.adopt(setInterval(tell, 1_000), clearInterval);
  return await generate({
    ...task,
    ...tools,
    links,
    requestOf: (count) => toBinary(PutRequestSchema, create(PutRequestSchema, { key: keyOf(count), value })),
    acknowledged: () => (acknowledged += 1),
  });
}

/** Waits until each member was tried, and one is connected. A voter that is down does not prevent the test. */
async function opened(links: readonly Link[], { stopping: signal, patienceMs }: CheckTools): Promise<void> {
  const isTried = ({ isOpen, trouble }: Link): boolean => isOpen || trouble !== undefined;
  for (const end = performance.now() + patienceMs; performance.now() < end; await delay(50, undefined, { signal })) {
    if (links.every(isTried) && links.some(({ isOpen }) => isOpen)) return;
  }
  throw new Failure(
    'NoHealthyMember',
    `The agent reaches no member. ${etcdError('The first one', links[0]?.trouble).message}.`,
  );
}

/** The numbers of the acknowledged writes that this member lacks. Undefined if the member does not answer. */
async function missingAt(way: Way, { answered }: Timings, keyOf: KeyOf, { stopping: signal, patienceMs }: CheckTools) {
  const missing: number[] = [];
  let first = 0;
  for (let end = performance.now() + patienceMs; performance.now() < end; await delay(250, undefined, { signal })) {
    // Retried until the timeout. If no member answers, the verdict says so.
    await calling(way, answerMs, async (call) => {
      for (; first < answered.length; first += keysAtOnce) {
        const page = { key: keyOf(first), rangeEnd: keyOf(first + keysAtOnce), keysOnly: true };
        const found = new Set((await call().ask(KV.method.range, page)).kvs.map(({ key }) => String(Buffer.from(key))));
        for (const [at, time] of answered.subarray(first, first + keysAtOnce).entries())
          if (!Number.isNaN(time) && !found.has(String(keyOf(first + at)))) missing.push(first + at);
        end = performance.now() + patienceMs;
      }
    }).catch(() => undefined);
    if (first >= answered.length) return missing;
  }
  return missing.length === 0 ? undefined : missing;
}

/**
 * Gets /metrics at the client port, so a NetworkPolicy that lets clients in need not open another one. Empty without an answer: only figures are missing then.
 */
const metricsOf = ({ at, identity }: Way): Promise<string> =>
  fetchPage({ at, port: clientPort, path: '/metrics', identity }, 3_000).catch(() => '');

const diskOf = (name: string, before: string, after: string): Disk =>
  withoutUndefined<Disk>({
    name,
    fsyncP99: p99Between(before, after, 'etcd_disk_wal_fsync_duration_seconds'),
    commitP99: p99Between(before, after, 'etcd_disk_backend_commit_duration_seconds'),
  });
