// Real members that were restored from one snapshot with the votes of a feeder.
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { create, toBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { Feeder } from '../../../src/agent/replay/feeder.ts';
import type { Leading } from '../../../src/agent/replay/followers.ts';
import { Call } from '../../../src/etcd/call.ts';
import { Connection } from '../../../src/etcd/connection.ts';
import type { Identity } from '../../../src/etcd/credentials.ts';
import type { Endpoint } from '../../../src/etcd/etcd.ts';
import { InternalRaftRequestSchema } from '../../../src/etcd/gen/stream_pb.ts';
import { restoreCommand, restorePaths } from '../../../src/etcd/restore.ts';
import { snapshotOpener } from '../../../src/etcd/snapshot.ts';
import { voidedTicket } from '../../../src/etcd/ticket.ts';
import type { TLSOptions } from '../../../src/etcd/tls-arguments.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';
import type { Place, RealGround } from './etcd.ts';
import { runTool } from './restores.ts';

export const entry = (request: MessageInitShape<typeof InternalRaftRequestSchema>): Uint8Array =>
  toBinary(InternalRaftRequestSchema, create(InternalRaftRequestSchema, request));

export const put = (key: string, value = key, lease = 0n): Uint8Array =>
  entry({ txn: { success: [{ requestPut: { key: Buffer.from(key), value: Buffer.from(value), lease } }] } });

/** Repeats until it neither throws nor gives `false`. */
export async function eventually<T>(ground: RealGround, works: () => Promise<T | false> | T | false): Promise<T> {
  for (const end = Date.now() + 60_000; ; await ground.pass()) {
    try {
      const result = await works();
      if (result !== false) return result;
      if (Date.now() > end) throw new Error(`never true: ${String(works)}`);
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

export async function snapshotOf(at: Endpoint): Promise<Buffer> {
  const stream = await snapshotOpener()(at);
  return buffer(stream.pieces).finally(() => stream.cancel());
}

export const peerName = 'peer.example';

/** Creates a CA, and returns a function that issues certificates from it. */
export async function authority(name: string) {
  const lifetime = { startsAt: Date.now() - 60_000, endsAt: Date.now() + 3_600_000 };
  const pair = await issueAuthority(name, lifetime);
  return async (commonName: string, names: readonly string[]): Promise<Identity> => ({
    ...(await issueLeaf(pair, { commonName, names, ...lifetime })),
    authorities: pair.certificate,
  });
}

/** Writes the files of a member. */
export async function secured(folder: string, identity: Identity, modes: Partial<TLSOptions>): Promise<TLSOptions> {
  await mkdir(folder, { recursive: true });
  const files = { 'ca.crt': identity.authorities, 'tls.crt': identity.certificate, 'tls.key': identity.key };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const authorities = { peerAuthorities: join(folder, 'ca.crt'), clientAuthorities: join(folder, 'ca.crt') };
  const folders = { peerFolder: folder, clientFolder: folder };
  return { peer: 'Off', client: 'Off', peerName, requireCertificate: false, ...authorities, ...folders, ...modes };
}

interface Shape {
  readonly name: string;
  readonly size: number;
  readonly snapshot: Buffer;
  /** With it, peers use TLS. */
  readonly issue?: Awaited<ReturnType<typeof authority>>;
}

export type FedCopy = Awaited<ReturnType<typeof fedCopy>>;

/** Restores and starts the members. Disposing of the result kills them. */
export async function fedCopy(ground: RealGround, minor: Minor, { name, size, snapshot, issue }: Shape) {
  const scheme = issue === undefined ? 'http:' : 'https:';
  const { host } = ground.place('feeder');
  const ownURLs = Array.from({ length: size }, (_, n) => `${scheme}//${host}:${2390 + n}`);
  const members = await Promise.all(ownURLs.map((_, n) => placeOf(ground, `${name}-${n}`, issue)));
  const own = await issue?.('feeder', [host, peerName]);
  const voters = [...members.map((at) => `${at.name}=${at.peerURL}`), ...ownURLs.map((url, n) => `vote-${n}=${url}`)];
  const connections = new Map<string, Connection>();
  const copy = {
    members,
    ownURLs,
    member: (n: number): Place => members[n] ?? ground.place('nobody'),
    restore: (at: Place, token = name, from = snapshot) => restore(ground, minor, { ...at, token, from, voters }),
    // Members that start together would wait for each other's hashes.
    start: (at: Place) => ground.start(at, voidedTicket(at, { token: name }), { checkAtBoot: false }),
    call(at: Place, ms = 5_000): Call {
      const connection = connections.get(at.host) ?? new Connection(at, undefined);
      connections.set(at.host, connection);
      return new Call(at, connection, Date.now() + ms);
    },
    open: (number: number, more: Partial<Leading> = {}): Promise<Feeder> =>
      Feeder.open({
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
      await Promise.all(members.map((at) => ground.stop(at)));
    },
  };
  await Promise.all(members.map((at) => copy.restore(at)));
  for (const at of members) copy.start(at);
  return copy;
}

async function placeOf(ground: RealGround, name: string, issue: Shape['issue']): Promise<Place> {
  const place = ground.place(name);
  if (issue === undefined) return place;
  const identity = await issue(name, [place.host, peerName]);
  const tls = await secured(join(ground.folder, `${name}-tls`), identity, { peer: 'On' });
  return { ...place, peerURL: place.peerURL.replace('http:', 'https:'), secured: tls };
}

type Restored = Place & { readonly token: string; readonly from: Buffer; readonly voters: readonly string[] };

async function restore(ground: RealGround, minor: Minor, { from, voters, ...member }: Restored): Promise<void> {
  const folder = join(ground.folder, `${member.name}-restore`);
  await mkdir(folder);
  await writeFile(restorePaths(folder).snapshot, from);
  const command = restoreCommand({ ...member, version: ground.version, folder, revisionJump: 0 });
  await runTool(minor, { ...command, args: [...command.args, `--initial-cluster=${voters.join()}`] });
  await ground.wipe(member);
  await rename(restorePaths(folder).data, join(ground.folder, member.name));
  await rm(folder, { recursive: true });
}
