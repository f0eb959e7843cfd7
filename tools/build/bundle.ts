// Bundles the operator for its image: minified ES modules and the licences of what went into it. Run from source
// it takes 60 MB more memory and starts slower. `node tools/build/bundle.ts FOLDER` is what the Dockerfile calls.
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { build, type BuildOptions, type Plugin } from 'esbuild';
import { checkout } from './catalog.mjs';

/**
 * Code at the top of each bundle that defines `require`: bundled CommonJS modules need it for Node.js built-ins, and an
 * ES module lacks it.
 */
const requireBanner = "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);";

/**
 * Modules that are bundled separately and loaded on demand, because most operators need neither: one for a kubeconfig,
 * one to issue certificates.
 */
const lazyModules = ['src/kube/access-kubeconfig.ts', 'src/pki/x509.ts'];
/** The name of the .js file that a TypeScript source is bundled into. */
const fileOf = (path: string): string => basename(path).replace(/\.ts$/, '.js');

/** An esbuild plugin that keeps the dynamically imported modules out of the main bundle. */
const externalizeLazyModules: Plugin = {
  name: 'keep-apart',
  setup: (build) =>
    build.onResolve({ filter: /(access-kubeconfig|x509)\.ts$/ }, ({ kind, path }) =>
      kind === 'dynamic-import' ? { path: `./${fileOf(path)}`, external: true } : undefined,
    ),
};

/** Keeps names by not shortening them. `keepNames` redefines the name of each closure whenever one is created. */
const originalNames: BuildOptions = { minify: false, minifyWhitespace: true, minifySyntax: true, keepNames: false };

/**
 * The output folder for the agent's code chunks. Each storage client is a chunk, because an agent loads only the one
 * that it uses.
 */
const agentChunksFolder = 'agent';

/**
 * Writes main.js, the lazy modules, agent.js with its parts, LICENSES.txt and packages/ into the folder. Resolves to
 * the folders of the packages in them.
 */
export async function bundleOperator(
  folder: string,
  entry: string = join(checkout, 'src/main.ts'),
): Promise<readonly string[]> {
  await mkdir(folder, { recursive: true });
  const inputs = [
    ...(await bundle({ entryPoints: [entry], outfile: join(folder, 'main.js'), ...originalNames })),
    ...(await bundle({
      entryPoints: lazyModules.map((path) => join(checkout, path)),
      outdir: folder,
      entryNames: '[name]',
    })),
    ...(await bundle({
      entryPoints: { agent: join(checkout, 'src/agent/main.ts') },
      outdir: folder,
      splitting: true,
      chunkNames: `${agentChunksFolder}/[name]-[hash]`,
    })),
  ];
  const packages = packageFolders(inputs);
  await writeFile(join(folder, 'LICENSES.txt'), await licencesOf(packages));
  await writePackageManifests(join(folder, 'packages'), packages);
  return packages;
}

/**
 * Writes a minimal package.json for each bundled npm package, because vulnerability scanners find packages by that
 * file. They lie where Node.js resolves no import.
 */
async function writePackageManifests(folder: string, packages: readonly string[]): Promise<void> {
  for (const path of packages) {
    const { name, version, license } = await manifestOf(path);
    const file = join(folder, path.slice(path.indexOf('node_modules/')), 'package.json');
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, JSON.stringify({ name, version, license }));
  }
}

/** Runs esbuild to write minified ES modules for these entry points. Resolves to the paths of all input files. */
async function bundle(options: BuildOptions): Promise<string[]> {
  const { metafile } = await build({
    absWorkingDir: checkout,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    minify: true,
    // Error classes keep their names in logs and stack traces.
    keepNames: true,
    legalComments: 'none',
    banner: { js: requireBanner },
    plugins: [externalizeLazyModules],
    ...options,
    metafile: true,
    logLevel: 'error',
  });
  return Object.keys(metafile.inputs);
}

/** The packages that a bundle's inputs come from, as folders relative to the checkout. */
export function packageFolders(inputs: readonly string[]): string[] {
  const folders = inputs.flatMap((input) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? []);
  return [...new Set(folders)].sort();
}

/** The licence texts of this project and of these packages. `folders`: of packages, relative to the checkout. */
export async function licencesOf(folders: readonly string[]): Promise<string> {
  const parts = await Promise.all(folders.map(licenceOf));
  return [await readFile(join(checkout, 'LICENSE'), 'utf8'), ...parts].join(`\n${'-'.repeat(80)}\n\n`);
}

/** The name, version and licence texts of one npm package, for LICENSES.txt. */
async function licenceOf(folder: string): Promise<string> {
  const path = join(checkout, folder);
  const { name, version, license } = await manifestOf(folder);
  const texts = (await readdir(path)).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
  const contents = await Promise.all(texts.sort().map((file) => readFile(join(path, file), 'utf8')));
  return [`${name} ${version} (${license})`, ...contents].join('\n\n');
}

/** Reads the package.json of the npm package in this folder. */
async function manifestOf(folder: string): Promise<PackageJson> {
  const manifest: PackageJson = JSON.parse(await readFile(join(checkout, folder, 'package.json'), 'utf8'));
  return manifest;
}

/** The fields of a package.json that identify an npm package and its licence. */
interface PackageJson {
  readonly name: string;
  readonly version: string;
  readonly license: string;
}

if (import.meta.main) await bundleOperator(process.argv[2] ?? 'dist');
