// Checks that the Node in the plugin, which comes from a third party's npm packages, is the one that Node publishes.
import { createHash } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Report } from '../build/binaries.ts';
import { checkout } from '../build/catalog.mjs';
import { nodeProgram, platformNames, platforms, type PlatformName } from '../build/plugin.ts';
import { exec } from '../cluster/exec.ts';
import { messageOf } from './pull.ts';

/** A download from nodejs.org: an archive with the Node.js binary, or the binary itself. */
export interface OfficialFile {
  /** Such as v26.15.0. */
  readonly version: string;
  /** Relative to the folder of that version. */
  readonly path: string;
}

/** Throws unless the Node.js binary in the kubectl plugin equals the official one, on each platform. */
export async function verifyPluginNodes(report: Report): Promise<void> {
  for (const name of platformNames) {
    const official = await officialFile(name);
    report(`verifying Node for ${name} against ${official.version}/${official.path}`);
    await verifyNode(await nodeProgram(name), official, 'https://nodejs.org/dist');
  }
}

/** The official Node.js download for a platform, in the version that tools/plugin pins. */
export async function officialFile(name: PlatformName): Promise<OfficialFile> {
  const { os, cpu, node } = platforms[name];
  const { optionalDependencies }: { optionalDependencies: Readonly<Record<string, string>> } = JSON.parse(
    await readFile(join(checkout, 'tools/plugin/package.json'), 'utf8'),
  );
  const version = `v${optionalDependencies[node.split('/')[0] ?? ''] ?? ''}`;
  return { version, path: os === 'win32' ? `win-${cpu}/node.exe` : `node-${version}-${os}-${cpu}.tar.gz` };
}

/** Throws if a Node.js binary differs from the official one. The binary is never run. */
export async function verifyNode(program: string, { version, path }: OfficialFile, site: string): Promise<void> {
  const url = `${site}/${version}/${path}`;
  const published = await publishedChecksum(`${site}/${version}/SHASUMS256.txt`, path);
  const expected = path.endsWith('.tar.gz') ? await checksumInArchive(url, published) : published;
  if (sha256Of(await readFile(program)) !== expected)
    throw new Error(`${program} differs from the Node of ${url}. Do not release this plugin`);
}

async function publishedChecksum(listURL: string, path: string): Promise<string> {
  const lines = (await download(listURL)).toString().split('\n');
  const sha256 = lines.map((line) => line.split('  ')).find(([, file]) => file === path)?.[0];
  if (sha256 === undefined) throw new Error(`${listURL} lacks ${path}`);
  return sha256;
}

/**
 * Downloads and verifies an official Node.js archive, and returns the SHA-256 of its binary. For Linux and macOS, only
 * the archive's is published.
 */
async function checksumInArchive(url: string, sha256: string): Promise<string> {
  const archive = await download(url);
  if (sha256Of(archive) !== sha256) throw new Error(`${url} does not have the checksum in SHASUMS256.txt`);
  const work = await mkdtemp(join(tmpdir(), 'official-node-'));
  try {
    const member = `${basename(url, '.tar.gz')}/bin/node`;
    await writeFile(join(work, 'node.tar.gz'), archive);
    await exec('tar', ['-xzf', 'node.tar.gz', member], { cwd: work });
    return sha256Of(await readFile(join(work, member)));
  } finally {
    await rm(work, { recursive: true });
  }
}

/** Fetches a URL into a buffer. Throws with the URL and the cause if that fails. */
async function download(url: string): Promise<Buffer> {
  const answer = await fetch(url).catch((error: unknown) => {
    throw new Error(`GET ${url}: ${messageOf(error instanceof Error ? (error.cause ?? error) : error)}`, {
      cause: error,
    });
  });
  if (!answer.ok) throw new Error(`GET ${url}: ${answer.status} ${answer.statusText}`);
  return Buffer.from(await answer.arrayBuffer());
}

const sha256Of = (content: Buffer): string => createHash('sha256').update(content).digest('hex');
