// The previous release as its users have it: built from its commit, by its own tools, with its own lockfile and its
// default version of etcd. The cache folder keeps the result, because a commit never changes.
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Report } from '../../../tools/build/binaries.ts';
import { moveIntoCache, touchAndPrune } from '../../../tools/build/cache.ts';
import { cacheFolder, checkout, versions } from '../../../tools/build/catalog.mjs';
import { runStreaming } from '../../../tools/build/command.ts';
import { writeOperatorImage } from '../../../tools/build/images.ts';
import { exec } from '../../../tools/cluster/exec.ts';

/** The images and manifests that install the previous release of the operator, for upgrade tests. */
export interface EarlierRelease {
  /** What the image of the operator is called. */
  readonly image: string;
  /** The images of the operator and of etcd. */
  readonly archives: readonly string[];
  /** The folder that `kubectl apply -k` took. */
  readonly manifests: string;
}

/** Builds the previous release of the operator unless it is cached, and returns its image archives and manifests. */
export async function prepareEarlierRelease(report: Report): Promise<EarlierRelease> {
  const folder = await buildEarlierRelease(report);
  // Not the tag of this checkout, so the agents of each operator run the image of that operator.
  const image = 'etcdoperator.dev/etcd-operator:previous-release';
  const copyBundle = async (target: string) => {
    await cp(join(folder, 'bundle'), target, { recursive: true });
    return [];
  };
  const operator = await writeOperatorImage(image, copyBundle);
  return { image, archives: [operator, join(folder, 'etcd.tar')], manifests: join(folder, 'manifests') };
}

/** Writes the chart of the previous release below this folder. Resolves to the folder of the chart. */
export async function previousChart(folder: string): Promise<string> {
  return extractFromRelease('charts/etcd-operator', folder);
}

/** Writes one path of the previous release below this folder. Resolves to the path there. */
export async function extractFromRelease(path: string, folder: string): Promise<string> {
  const commit = await previousCommit();
  await exec('git', ['archive', `--output=${join(folder, 'release.tar')}`, commit, path], { cwd: checkout });
  await exec('tar', ['--extract', '--file=release.tar'], { cwd: folder });
  return join(folder, path);
}

/**
 * Builds the previous release of the operator from its commit, which is slow, unless it is cached. Resolves to its folder
 * in the cache.
 */
export async function buildEarlierRelease(report: Report): Promise<string> {
  const commit = await previousCommit();
  const folder = join(cacheFolder(), 'earlier', `previous-release-${commit.slice(0, 12)}`);
  if (!existsSync(folder)) await buildReleaseCommit(commit, folder, report);
  await touchAndPrune(folder);
  return folder;
}

/** Resolves the previous release to its Git commit hash. If Git does not find it, the error has advice for shallow clones. */
async function previousCommit(): Promise<string> {
  const release = versions['previous-release'];
  try {
    return (await exec('git', ['rev-parse', '--verify', `${release}^{commit}`], { cwd: checkout })).trim();
  } catch (error) {
    const advice = 'In a shallow clone, run `git fetch --unshallow --tags`.';
    throw new Error(`Git does not find the release ${release} here. ${advice}`, { cause: error });
  }
}

/**
 * A script that writes the etcd image archive of the previous release. It runs in the sources of that release, whose Go
 * module pins the version.
 */
const etcdImageScript = `
  import { rename } from 'node:fs/promises';
  import { ensureImage } from './tools/build/images.ts';
  await rename((await ensureImage('etcd-3.6', console.log)).archive, 'built/etcd.tar');`;

/**
 * Builds the bundle, etcd image and manifests of a release commit with that commit's own tools, and moves them into the
 * cache folder.
 */
async function buildReleaseCommit(commit: string, folder: string, report: Report): Promise<void> {
  report(`building the release ${commit.slice(0, 8)} and its etcd, once`);
  await mkdir(dirname(folder), { recursive: true });
  const sources = await mkdtemp(`${folder}.tmp-`);
  // In our cache folder, its tools would remove builds of this checkout.
  const env = { ...process.env, ETCD_OPERATOR_CACHE: join(sources, 'cache') };
  const run = (...command: readonly string[]) => runStreaming(command, { cwd: sources, env, onLine: report });
  try {
    await run('git', '-C', checkout, 'archive', `--output=${join(sources, 'sources.tar')}`, commit);
    await run('tar', '--extract', '--file=sources.tar');
    await trimToBundledDependencies(join(sources, 'package.json'));
    await run('npm', 'ci', '--ignore-scripts', '--prefer-offline', '--loglevel=error');
    await run(process.execPath, 'tools/build/bundle.ts', 'built/bundle');
    await run(process.execPath, '--input-type=module', '--eval', etcdImageScript);
    await rename(join(sources, 'manifests'), join(sources, 'built/manifests'));
    await moveIntoCache(join(sources, 'built'), folder);
  } finally {
    await rm(sources, { recursive: true });
  }
}

/**
 * Matches the devDependencies that only tests and checks need. The others, such as the object store clients, can go
 * into the bundle.
 */
const onlyForChecks = /jest|^(oxlint|oxfmt|prettier|typescript|marked|@types\/|@bufbuild\/(buf|protoc-gen-es)$)/;

/**
 * Rewrites a package.json so that npm installs only the bundler and what it bundles, as the lockfile pins them: no test
 * tools, no copy of Node.js.
 */
async function trimToBundledDependencies(file: string): Promise<void> {
  const all: Record<string, Record<string, string>> = JSON.parse(await readFile(file, 'utf8'));
  const bundled = Object.entries(all['devDependencies'] ?? {}).filter(([name]) => !onlyForChecks.test(name));
  const dependencies = { ...all['dependencies'], ...Object.fromEntries(bundled) };
  await writeFile(file, JSON.stringify({ ...all, dependencies, devDependencies: {}, optionalDependencies: {} }));
}
