// The one definition of the operator's image: its files, user and entrypoint. A test compares the Dockerfile with it.
// The base has Node and its libraries: a public image in a release, this machine's files on the local cluster.
import { mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleOperator } from './bundle.ts';
import type { ImageFile, ImageSettings } from './oci.ts';

/**
 * What the bundler makes (relative to its output folder) and where that lies in the image. `agent` and `packages` are
 * folders.
 */
export const applicationFiles: readonly { readonly built: string; readonly path: string }[] = [
  { built: 'main.js', path: '/app/main.js' },
  { built: 'access-kubeconfig.js', path: '/app/access-kubeconfig.js' },
  { built: 'x509.js', path: '/app/x509.js' },
  { built: 'agent.js', path: '/app/agent.js' },
  { built: 'agent', path: '/app/agent' },
  { built: 'LICENSES.txt', path: '/app/LICENSES.txt' },
  { built: 'packages', path: '/app/packages' },
];

/**
 * The path of Node.js in the public base image. The image that we build without a registry puts it at the same place.
 */
export const nodePath = '/nodejs/bin/node';

/**
 * The V8 flag that keeps the young generation small: it costs some speed, and saves memory. With room, the operator
 * takes more (src/process/heap.ts).
 */
const memoryFlag = '--max-semi-space-size=2';

/**
 * The image's entrypoint, environment and user. No shell, nothing written to the root file system, and a user that no
 * file belongs to.
 */
export const operatorSettings: Required<Omit<ImageSettings, 'command'>> = {
  entrypoint: [nodePath, memoryFlag, '/app/main.js'],
  // One arena of malloc instead of one for each thread.
  environment: { NODE_ENV: 'production', MALLOC_ARENA_MAX: '1' },
  user: '65532:65532',
  workingDirectory: '/app',
};

/**
 * Bundles the operator, and gives its files and the folders of its packages to `use`. The files exist until `use` ends.
 */
export async function withBundledFiles<T>(
  use: (files: readonly ImageFile[], packages: readonly string[]) => Promise<T>,
  bundle: typeof bundleOperator = bundleOperator,
): Promise<T> {
  const built = await mkdtemp(join(tmpdir(), 'etcd-operator-bundle-'));
  try {
    const packages = await bundle(built);
    const files = await Promise.all(
      applicationFiles.map(({ built: name, path }) => imageFilesOf(join(built, name), path)),
    );
    return await use(files.flat(), packages);
  } finally {
    await rm(built, { recursive: true, force: true });
  }
}

/** The image entries that copy a local file, or all files below a folder, to `path`. */
async function imageFilesOf(source: string, path: string): Promise<ImageFile[]> {
  if ((await stat(source)).isFile()) return [{ path, from: { file: source } }];
  const names = (await readdir(source)).sort();
  return (await Promise.all(names.map((name) => imageFilesOf(join(source, name), `${path}/${name}`)))).flat();
}
