// Makes all files of a release, without a container engine, and pushes the image and the charts where a registry is named.
import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { operatorVersion } from '../../src/version.ts';
import type { Report } from '../build/binaries.ts';
import { archiveOf, type Artifact } from '../build/oci.ts';
import { operatorObjects, withImages, yamlOf } from '../install.ts';
import { openBase } from './base.ts';
import { packagedChart, packagedCRDs, type ReleasedImage } from './chart.ts';
import { credentialsFor } from './credentials.ts';
import { allArchitectures, releaseImages, type Images } from './images.ts';
import { krewManifest } from './krew.ts';
import { readReference } from './reference.ts';
import { Repository } from './registry.ts';
import { billOfMaterials } from './sbom.ts';

export interface ReleaseOptions {
  /** A registry with an optional path, such as registry.example.com/team. Absent: the image goes into archives. */
  readonly push?: string | undefined;
  /** The image under ours: its name in a registry, or a folder with an OCI layout. */
  readonly base: string;
  readonly plainHttp?: boolean | undefined;
  /** OWNER/NAME of the repository that publishes the files. */
  readonly github?: string | undefined;
  /** The processors of the image. Absent: all. */
  readonly architectures?: readonly string[] | undefined;
  readonly noPlugin?: boolean | undefined;
}

/** Replaces the folder. `writePlugin` adds the archives of the kubectl plugin. Resolves to what was pushed, by digest. */
export async function makeRelease(
  folder: string,
  options: ReleaseOptions,
  writePlugin: (folder: string) => Promise<unknown>,
  report: Report = () => undefined,
): Promise<readonly string[]> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  report(`reading the base image ${options.base}`);
  const base = await openBase(options.base, options.plainHttp);
  const images = await releaseImages(base, options.architectures ?? allArchitectures, report);
  // No registry on the internet has this name, so a node without the image never gets a foreign one.
  const repository = `${options.push ?? 'localhost'}/etcd-operator`;
  const image = { repository, digest: options.push && images.index.digest };
  const charts = new Map([
    ['etcd-operator', await packagedChart(image, options.github)],
    ['etcd-operator-crds', await packagedCRDs(options.github)],
  ]);
  const pushed = options.push === undefined ? [] : await push(options.push, images, charts, options);

  report('writing the charts, install.yaml and the bill of materials');
  const files: Readonly<Record<string, string | readonly Buffer[]>> = {
    ...(options.push === undefined ? archives(images, image) : { 'digests.txt': linesOf(pushed) }),
    ...Object.fromEntries(
      [...charts].map(([name, { layers }]) => [
        `${name}-${operatorVersion}.tgz`,
        layers.flatMap(({ pieces }) => pieces),
      ]),
    ),
    'install.yaml': await installation(image),
    'sbom.cdx.json': JSON.stringify(await billOfMaterials(images.packages, base), undefined, 2),
  };
  for (const [file, content] of Object.entries(files)) await writeFile(join(folder, file), content);
  if (options.noPlugin !== true) await writePlugin(folder);
  await writeChecksums(folder, options);
  return pushed;
}

/** Also writes the manifest for krew, which has the checksums of the plugin. */
async function writeChecksums(folder: string, options: ReleaseOptions): Promise<void> {
  const sums = await checksums(folder);
  if (options.github !== undefined && options.noPlugin !== true) {
    const manifest = krewManifest(options.github, sums);
    await writeFile(join(folder, 'etcdc.yaml'), manifest);
    sums.set('etcdc.yaml', checksum(manifest));
  }
  // As `sha256sum --check` reads them.
  const lines = [...sums.keys()].sort().map((file) => `${sums.get(file) ?? ''}  ${file}`);
  await writeFile(join(folder, 'SHA256SUMS'), linesOf(lines));
}

/** For nodes without a registry. Each has the image for one processor, because Docker reads only such archives. */
function archives({ images }: Images, { repository }: ReleasedImage): Record<string, readonly Buffer[]> {
  const name = `${repository}:${operatorVersion}`;
  return Object.fromEntries(
    images.map(({ platform, image }) => [
      `etcd-operator-${operatorVersion}-image-${platform.architecture}.tar`,
      archiveOf(image, name),
    ]),
  );
}

async function push(
  place: string,
  { index, images }: Images,
  charts: ReadonlyMap<string, Artifact>,
  { plainHttp = false }: ReleaseOptions,
): Promise<readonly string[]> {
  const open = async (name: string) => {
    const reference = readReference(`${place}/${name}`);
    const credentials = await credentialsFor(reference.registry);
    return new Repository(reference, { access: 'pull,push', plainHttp, credentials });
  };
  const repository = await open('etcd-operator');
  for (const { image } of images) await repository.push(image);
  await repository.pushManifest(index, operatorVersion);
  // Helm takes the last part of the name for the name of the chart, so the chart needs another path.
  for (const [name, chart] of charts) await (await open(`charts/${name}`)).push(chart, operatorVersion);
  // The release workflow reads the lines in this order.
  return [
    `${place}/etcd-operator@${index.digest}`,
    ...[...charts].map(([name, { manifest }]) => `${place}/charts/${name}@${manifest.digest}`),
  ];
}

/** Everything that `kubectl apply -k manifests` creates, in one file. */
async function installation({ repository, digest }: ReleasedImage): Promise<string> {
  const image = `${repository}:${operatorVersion}${digest === undefined ? '' : `@${digest}`}`;
  return yamlOf((await operatorObjects()).map((object) => withImages(object, { image })));
}

async function checksums(folder: string): Promise<Map<string, string>> {
  const files = await readdir(folder);
  return new Map(
    await Promise.all(files.map(async (file) => [file, checksum(await readFile(join(folder, file)))] as const)),
  );
}

const checksum = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex');

const linesOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
