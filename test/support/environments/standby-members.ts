// Real members that were restored from one snapshot with the votes of a feeder.
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { create, toBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { RaftFeeder } from '../../../src/agent/replay/feeder.ts';
import type { LeaderSettings } from '../../../src/agent/replay/followers.ts';
import { MemberCall } from '../../../src/etcd/call.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import type { ClientIdentity } from '../../../src/etcd/credentials.ts';
import type { Endpoint } from '../../../src/etcd/etcd.ts';
import { InternalRaftRequestSchema } from '../../../src/etcd/gen/stream_pb.ts';
import { snapshotRestoreCommand, restorePaths } from '../../../src/etcd/restore.ts';
import { snapshotOpener } from '../../../src/etcd/snapshot.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import type { TLSOptions } from '../../../src/etcd/tls-arguments.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';
import type { MemberSite, RealTestEnv } from './etcd.ts';
import { runTool } from './restores.ts';

/** Encodes an etcd InternalRaftRequest as the payload of a raft entry. */
export const encodeEntry = (request: MessageInitShape<typeof InternalRaftRequestSchema>): Uint8Array =>
  toBinary(InternalRaftRequestSchema, create(InternalRaftRequestSchema, request));

/** The payload of a raft entry whose transaction puts one key. */
export const putEntry = (key: string, value = key, lease = 0n): Uint8Array =>
  encodeEntry({ txn: { success: [{ requestPut: { key: Buffer.from(key), value: Buffer.from(value), lease } }] } });

/** Retries a function until it neither throws nor returns `false`, for at most a minute. Resolves to its result. */
export async function eventually<T>(env: RealTestEnv, works: () => Promise<T | false> | T | false): Promise<T> {
  for (const end = Date.now() + 60_000; ; await env.tick()) {
    try {
      const result = await works();
      if (result !== false) return result;
      if (Date.now() > end) throw new Error(`never true: ${String(works)}`);
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

/** Downloads a snapshot of an etcd member into memory. */
export async function snapshotOf(at: Endpoint): Promise<Buffer> {
  const stream = await snapshotOpener()(at);
  return buffer(stream.pieces).finally(() => stream.cancel());
}

/** The DNS name in the test certificates by which the members and the feeder accept each other as peers. */
export const peerName = 'peer.example';

/** Creates a CA, and returns a function that issues certificates from it. */
export async function createIssuer(name: string) {
  const lifetime = { startsAt: Date.now() - 60_000, endsAt: Date.now() + 3_600_000 };
  const pair = await issueAuthority(name, lifetime);
  return async (commonName: string, names: readonly string[]): Promise<ClientIdentity> => ({
    ...(await issueLeaf(pair, { commonName, names, ...lifetime })),
    authorities: pair.certificate,
  });
}

/** Writes a member's CA, certificate and key into a folder, and returns the TLS options that point at them. */
export async function writeTLSFiles(
  folder: string,
  identity: ClientIdentity,
  modes: Partial<TLSOptions>,
): Promise<TLSOptions> {
  await mkdir(folder, { recursive: true });
  const files = { 'ca.crt': identity.authorities, 'tls.crt': identity.certificate, 'tls.key': identity.key };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const authorities = { peerAuthorities: join(folder, 'ca.crt'), clientAuthorities: join(folder, 'ca.crt') };
  const folders = { peerFolder: folder, clientFolder: folder };
  return { peer: 'Off', client: 'Off', peerName, requireCertificate: false, ...authorities, ...folders, ...modes };
}

/** The name, size, snapshot and optional certificate issuer of a standby cluster in a test. */
interface StandbyOptions {
  readonly name: string;
  readonly size: number;
  readonly snapshot: Buffer;
  /** With it, peers use TLS. */
  readonly issue?: Awaited<ReturnType<typeof createIssuer>>;
}

/**
 * The real etcd members of a test standby, with functions to restore, start and call them, and to open a raft feeder
 * for them.
 */
export type StandbyMembers = Awaited<ReturnType<typeof startStandbyMembers>>;

/**
 * Restores real standby members from one snapshot, with extra voters for a feeder, and starts them. Disposing of the
 * result kills them.
 */
export async function startStandbyMembers(
  env: RealTestEnv,
  minor: Minor,
  { name, size, snapshot, issue }: StandbyOptions,
) {
  const scheme = issue === undefined ? 'http:' : 'https:';
  const { host } = env.place('feeder');
  const ownURLs = Array.from({ length: size }, (_, n) => `${scheme}//${host}:${2390 + n}`);
  const members = await Promise.all(ownURLs.map((_, n) => createMemberSite(env, `${name}-${n}`, issue)));
  const own = await issue?.('feeder', [host, peerName]);
  const voters = [...members.map((at) => `${at.name}=${at.peerURL}`), ...ownURLs.map((url, n) => `vote-${n}=${url}`)];
  const connections = new Map<string, EtcdConnection>();
  const copy = {
    members,
    ownURLs,
    member: (n: number): MemberSite => members[n] ?? env.place('nobody'),
    restore: (at: MemberSite, token = name, from = snapshot) => restore(env, minor, { ...at, token, from, voters }),
    // Members that start together would wait for each other's hashes.
    start: (at: MemberSite) => env.start(at, toVoidedTicket(at, { token: name }), { checkAtBoot: false }),
    call(at: MemberSite, ms = 5_000): MemberCall {
      const connection = connections.get(at.host) ?? new EtcdConnection(at, undefined);
      connections.set(at.host, connection);
      return new MemberCall(at, connection, Date.now() + ms);
    },
    open: (number: number, more: Partial<LeaderSettings> = {}): Promise<RaftFeeder> =>
      RaftFeeder.open({
        peerURLs: members.map(({ peerURL }) => peerURL),
        ownURLs,
        number,
        stopping: new AbortController().signal,
        patienceMs: 60_000,
        ...(own && { tls: { identity: async () => own, peerName } }),
        ...more,
      }),
    async [Symbol.asyncDispose]() {
      for (const { client } of connections.values()) client.close();
      await Promise.all(members.map((at) => env.stop(at)));
    },
  };
  await Promise.all(members.map((at) => copy.restore(at)));
  for (const at of members) copy.start(at);
  return copy;
}

/** Allocates an address for a test member and, given an issuer, writes its certificate for peer TLS. */
async function createMemberSite(env: RealTestEnv, name: string, issue: StandbyOptions['issue']): Promise<MemberSite> {
  const place = env.place(name);
  if (issue === undefined) return place;
  const identity = await issue(name, [place.host, peerName]);
  const tls = await writeTLSFiles(join(env.folder, `${name}-tls`), identity, { peer: 'On' });
  return { ...place, peerURL: place.peerURL.replace('http:', 'https:'), secured: tls };
}

/** A standby member with the snapshot, cluster token and voter list that its data directory is restored with. */
type MemberToRestore = MemberSite & {
  readonly token: string;
  readonly from: Buffer;
  readonly voters: readonly string[];
};

/** Replaces a standby member's data directory with one that is restored from a snapshot, with the given voters. */
async function restore(env: RealTestEnv, minor: Minor, { from, voters, ...member }: MemberToRestore): Promise<void> {
  const folder = join(env.folder, `${member.name}-restore`);
  await mkdir(folder);
  await writeFile(restorePaths(folder).snapshot, from);
  const command = snapshotRestoreCommand({ ...member, version: env.version, folder, revisionJump: 0 });
  await runTool(minor, { ...command, args: [...command.args, `--initial-cluster=${voters.join()}`] });
  await env.wipe(member);
  await rename(restorePaths(folder).data, join(env.folder, member.name));
  await rm(folder, { recursive: true });
}
