// The test environment of the etcd contract suite: members that can be started, stopped, frozen and wiped, backed by
// real etcd or the fake.
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { defragmentsAtStart, etcdArguments, type EtcdOptions } from '../../../src/etcd/arguments.ts';
import { createEtcd } from '../../../src/etcd/client.ts';
import type { Alarm, Etcd } from '../../../src/etcd/etcd.ts';
import { AlarmRequest_AlarmAction, AlarmRequestSchema, AlarmType, Maintenance } from '../../../src/etcd/gen/rpc_pb.ts';
import { ticketVariables, type Ticket } from '../../../src/etcd/ticket.ts';
import type { TLSOptions } from '../../../src/etcd/tls-arguments.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { unaryCall } from '../../../src/etcd/wire.ts';
import { ensureBinaries, ensurePrograms } from '../../../tools/build/binaries.ts';
import { versions } from '../../../tools/build/catalog.mjs';
import { earlyEtcdRecipe } from '../../../tools/build/recipe.mjs';
import { FakeEtcd } from '../fakes/etcd.ts';
import { FakeDisk } from '../fakes/raft-log.ts';
import { freeze, pidOf } from './freeze.ts';

/** The name, address, peer URL and TLS settings of one test etcd member. Each has its own address and disk. */
export interface MemberSite {
  readonly name: string;
  readonly host: string;
  readonly serverName: string;
  readonly peerURL: string;
  /** Only for a real etcd. */
  readonly secured?: TLSOptions;
}

/** Starts, stops, freezes and damages etcd members for contract tests, backed by real processes or by the fake. */
export interface TestEnv {
  readonly etcd: Etcd;
  readonly version: string;
  place(name: string): MemberSite;
  /** `version`: another one than that of the test environment, of those in tools/versions.json. */
  start(place: MemberSite, ticket: Ticket, options?: Partial<EtcdOptions>, version?: string): void;
  /** Kills the member at once, as a power cut would. */
  stop(place: MemberSite): Promise<void>;
  /** Stops the member gracefully, as its kubelet would: it flushes its data first. */
  quit(place: MemberSite): Promise<void>;
  /** Resolves once it answers nothing any more. */
  freeze(place: MemberSite): Promise<void>;
  thaw(place: MemberSite): void;
  wipe(place: MemberSite): Promise<void>;
  /** The last output of a process that exited by itself with an error. Undefined while it runs. */
  exitMessage(place: MemberSite): string | undefined;
  /** The last of what it wrote to its log. */
  logTail(place: MemberSite): string;
  raiseAlarm(place: MemberSite, alarm: Alarm): Promise<void>;
  write(place: MemberSite, key: string): Promise<void>;
  compact(place: MemberSite, revision: bigint): Promise<void>;
  /** Changes the value of this key on the disk of a member. One that runs reads it from then on. */
  damage(place: MemberSite, key: string): Promise<void>;
  /** Writes until its quota is used up: to one key again and again, or to others each time. */
  fill(place: MemberSite, keys?: 'one key' | 'many keys'): Promise<void>;
  /** Lets a moment pass. */
  tick(): Promise<void>;
  close(): Promise<void>;
}

/** A contract test environment whose members are real etcd processes, with the folder of their data directories. */
export interface RealTestEnv extends TestEnv {
  /** Has the data directory of each place, with the name of the place. */
  readonly folder: string;
}

/** The etcd options of test members, unless a test overrides them. */
const defaults: EtcdOptions = { autoCompaction: { mode: 'Periodic', period: '5m' }, checkAtBoot: true };

/** Creates a contract test environment whose members run in the in-memory `FakeEtcd`. */
export function fakeTestEnv(version: string): TestEnv {
  const etcd = new FakeEtcd();
  // Small databases are defragmented when the call returns.
  etcd.space.ticks = 0;
  const disks = new Map<string, FakeDisk>();
  const diskOf = (place: MemberSite) => {
    const disk = disks.get(place.name) ?? new FakeDisk();
    disks.set(place.name, disk);
    return disk;
  };
  return {
    etcd,
    version,
    place: (name) => memberSiteAt(name, name),
    start({ name, host, peerURL }, ticket, options = {}, other = version) {
      const { ETCD_INITIAL_CLUSTER: initialCluster = '' } = ticketVariables(ticket);
      const member = { version: other, name, peerURL, clientURL: peerURL, dataDir: '' };
      const { variables } = etcdArguments({ ...member, options: { ...defaults, ...options } });
      const disk = diskOf({ name, host, peerURL, serverName: name });
      etcd.start({
        name,
        host,
        peerURL,
        initialCluster,
        state: ticket.state,
        token: ticket.token,
        disk,
        version: other,
        snapshotCount: Number(variables['ETCD_SNAPSHOT_COUNT'] ?? 10_000),
        defragments: defragmentsAtStart(variables),
      });
    },
    stop: async ({ host }) => etcd.stop(host),
    quit: async ({ host }) => etcd.stop(host),
    freeze: async ({ host }) => etcd.cutOff(host),
    thaw: ({ host }) => etcd.reconnect(host),
    wipe: async (place) => etcd.wipe(diskOf(place)),
    exitMessage: ({ host }) => etcd.exits.get(host),
    logTail: () => '',
    raiseAlarm: async ({ host }, alarm) => etcd.raiseAlarm(host, alarm),
    async fill(place, keys) {
      const full = Number((await etcd.status(place)).dbSizeQuota ?? 2n ** 31n);
      etcd.fill(place.host, keys === 'one key' ? { live: Math.floor(full / 10), old: full } : { live: full, old: 0 });
      await etcd.write(place, 'filling').catch(() => undefined);
    },
    write: async (place, key) => {
      await etcd.write(place, key);
    },
    compact: async (place, revision) => etcd.compact(place, revision),
    async damage(place, key) {
      diskOf(place).damage = key;
    },
    tick: async () => etcd.tick(),
    close: async () => undefined,
  };
}

/**
 * Creates a test environment of real etcd processes, each on its own loopback address with etcd's usual ports. Builds
 * missing binaries.
 */
export async function realEtcd(minor: Minor, ...others: readonly Minor[]): Promise<RealTestEnv> {
  return realTestEnv(versions.etcd[minor], await programsOf([minor, ...others]));
}

/** Builds the etcd binaries of these minor versions if needed, and returns their paths by full version. */
async function programsOf(minors: readonly Minor[]): Promise<Map<string, string>> {
  const programs = new Map<string, string>();
  for (const each of minors) {
    const build = `etcd-${each}` as const;
    const built = await ensureBinaries([build], (line) => process.stderr.write(`${line}\n`));
    programs.set(versions.etcd[each], built(build, 'etcd'));
  }
  return programs;
}

/**
 * Creates a test environment that runs an early patch release of etcd 3.4. Members can also start with the later patch,
 * and with these minors.
 */
export async function earlyPatchEtcd(...others: readonly Minor[]): Promise<RealTestEnv> {
  const [folder = ''] = await ensurePrograms([earlyEtcdRecipe()], () => undefined);
  const programs = await programsOf(['3.4', ...others]);
  return realTestEnv(versions.prebuilt.etcd, programs.set(versions.prebuilt.etcd, join(folder, 'etcd')));
}

/** Creates a contract test environment that runs these etcd binaries, with data directories in a temporary folder. */
async function realTestEnv(version: string, programs: ReadonlyMap<string, string>): Promise<RealTestEnv> {
  const folder = await mkdtemp(join(tmpdir(), 'etcd-contract-'));
  const etcd = createEtcd();
  const running = new Map<string, EtcdProcess>();
  const processAt = (place: MemberSite) => {
    const found = running.get(place.host);
    if (found === undefined) throw new Error(`nothing was started at ${place.name}`);
    return found;
  };
  return {
    etcd,
    version,
    folder,
    place: (name) => memberSiteAt(name, randomLoopbackAddress()),
    start(place, ticket, options = {}, other = version) {
      const { name, host, peerURL, secured: tls } = place;
      const clientURL = `${tls?.client === 'Require' ? 'https' : 'http'}://${host}:2379`;
      const dataDir = join(folder, name);
      const urls = { peerURL, clientURL, ...(tls === undefined ? {} : { tls }) };
      const member = { version: other, name, ...urls, dataDir, listenHost: host };
      const { args, variables, unsupported } = etcdArguments({ ...member, options: { ...defaults, ...options } });
      if (unsupported.length > 0) throw new Error(unsupported.join('\n'));
      running.set(
        host,
        spawnEtcdProcess(
          programs.get(other) ?? '',
          args,
          ticketVariables({ ...ticket, options: { ...ticket.options, ...variables } }),
        ),
      );
    },
    stop: (place) => stopProcess(processAt(place), 'SIGKILL'),
    quit: (place) => stopProcess(processAt(place), 'SIGTERM'),
    freeze: (place) => freeze(pidOf(processAt(place).child)),
    thaw: (place) => void processAt(place).child.kill('SIGCONT'),
    wipe: ({ name }) => rm(join(folder, name), { recursive: true, force: true }),
    exitMessage: (place) => processAt(place).exitMessage,
    logTail: (place) => processAt(place).output,
    raiseAlarm,
    fill,
    write: (place, key) => post(place, 'put', { key: base64(key), value: base64(valueOf(key)) }),
    compact: (place, revision) => post(place, 'compaction', { revision: String(revision), physical: true }),
    async damage({ name }, key) {
      await using file = await open(join(folder, name, 'member/snap/db'), 'r+');
      const data = await file.readFile('latin1');
      const value = valueOf(key);
      if (!data.includes(value)) throw new Error(`${name} has no value of ${key} on its disk`);
      for (let at = data.indexOf(value); at >= 0; at = data.indexOf(value, at + 1))
        await file.write(value.toUpperCase(), at, 'latin1');
    },
    tick: () => delay(100),
    async close() {
      etcd.close();
      await Promise.all([...running.values()].map((each) => stopProcess(each, 'SIGKILL')));
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** An etcd child process of a test, with its recent log output and how it ended. */
interface EtcdProcess {
  readonly child: ChildProcess;
  readonly gone: Promise<unknown>;
  exitMessage: string | undefined;
  output: string;
  stopped: boolean;
}

/** Spawns an etcd process that dies with the test, and records its log tail and any unexpected exit. */
function spawnEtcdProcess(
  program: string,
  args: readonly string[],
  variables: Readonly<Record<string, string>>,
): EtcdProcess {
  // It must not outlive the test, however that ends.
  const command = ['--pdeathsig', 'KILL', program, ...args];
  const child = spawn('setpriv', command, { stdio: ['ignore', 'ignore', 'pipe'], env: { ...variables } });
  const launched: EtcdProcess = {
    child,
    gone: once(child, 'close'),
    exitMessage: undefined,
    output: '',
    stopped: false,
  };
  child.stderr
    ?.setEncoding('utf8')
    .on('data', (text: string) => (launched.output = (launched.output + text).slice(-50_000)));
  child.on('close', (code, signal) => {
    if (launched.stopped || code === 0) return;
    const { output } = launched;
    launched.exitMessage = `exit ${code ?? signal}: ${output}`;
    // A test may expect an exit, but neither of these; what fails next would not say why. Except that etcd panics when
    // it is asked for its status between its removal and its end, when 3.6 finds a request of the v2 API in its log,
    // and on a database that a test has damaged.
    const isExpected = /failed to (find local ID|open database|recover v3 backend)|detected disallowed v2 WAL/.test(
      output,
    );
    const panicked = output.includes('"level":"panic"') && !isExpected;
    if (signal !== null || panicked) process.stderr.write(`etcd ended, ${launched.exitMessage}\n`);
  });
  return launched;
}

/** Sends this signal to an etcd process, and waits until it has exited. */
async function stopProcess(running: EtcdProcess, signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
  running.stopped = true;
  running.child.kill(signal);
  await running.gone;
}

/** Activates a NOSPACE or CORRUPT alarm in a real etcd, through its Maintenance API. */
async function raiseAlarm(place: MemberSite, { memberID = 0n, type }: Alarm): Promise<void> {
  const client = new Client(`${place.host}:2379`, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  const request = create(AlarmRequestSchema, {
    action: AlarmRequest_AlarmAction.ACTIVATE,
    memberID,
    alarm: type === 'CORRUPT' ? AlarmType.CORRUPT : AlarmType.NOSPACE,
  });
  await unaryCall(client, Maintenance.method.alarm, request, { deadline: Date.now() + 5000, metadata: new Metadata() });
  client.close();
}

/**
 * The value that tests write to this key: a text that occurs nowhere else in the database file, so that it can be found
 * and corrupted.
 */
const valueOf = (key: string): string => `the value of ${key}`;

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** Posts a KV request to a member's JSON gateway, because the operator's own etcd client never writes a key. */
async function post({ name, host }: MemberSite, call: string, body: object): Promise<void> {
  const answer = await fetch(`http://${host}:2379/v3/kv/${call}`, { method: 'POST', body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(`${call} at ${name}: ${await answer.text()}`);
}

/** Writes values of 1 MiB until etcd reports that its quota is exceeded. Throws if it accepts 16. */
async function fill(place: MemberSite, keys: 'one key' | 'many keys' = 'many keys'): Promise<void> {
  const value = Buffer.alloc(1024 * 1024).toString('base64');
  for (let n = 0; n < 16; n += 1) {
    const body = JSON.stringify({ key: base64(keys === 'one key' ? 'fill' : `fill-${n}`), value });
    const answer = await fetch(`http://${place.host}:2379/v3/kv/put`, { method: 'POST', body });
    if (!answer.ok && (await answer.text()).includes('database space exceeded')) return;
  }
  throw new Error(`${place.name} took 16 MiB, whatever its quota`);
}

/** Describes a test member without TLS that has this name and host. */
function memberSiteAt(name: string, host: string): MemberSite {
  return { name, host, serverName: name, peerURL: `http://${host}:2380` };
}

/** A random one of the sixteen million addresses in 127.0.0.0/8, so that concurrent test runs don't collide. */
function randomLoopbackAddress(): string {
  const byte = () => 1 + Math.floor(Math.random() * 254);
  return `127.${byte()}.${byte()}.${byte()}`;
}
