// The rules of the workflows: third-party packages never run with credentials, and nothing unchecked is published.
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { parse } from 'yaml';

interface Job {
  readonly needs?: string | readonly string[];
  readonly permissions?: Readonly<Record<string, string>>;
  readonly uses?: string;
  readonly with?: { readonly command?: string };
  readonly strategy?: { readonly matrix: { readonly shard?: readonly number[]; readonly include?: readonly object[] } };
  readonly steps?: readonly { readonly run?: string }[];
}

interface Workflow {
  readonly on: Readonly<Record<string, unknown>>;
  readonly permissions: unknown;
  readonly jobs: Readonly<Record<string, Job>>;
}

const files = globSync('.github/workflows/*');
const read = (file: string): Workflow => parse(readFileSync(file, 'utf8'));
const scriptOfFile = (file: string): string => Object.values(read(file).jobs).map(scriptOf).join('\n');
/** The commands of a job, with those of the workflow that it calls. */
const scriptOf = ({ steps = [], uses, with: inputs }: Job): string =>
  [...steps.map(({ run }) => run), inputs?.command, uses && scriptOfFile(uses)].join('\n');
const canWrite = ({ permissions = {} }: Job): boolean => Object.values(permissions).includes('write');

describe.each(files)('%s', (file) => {
  const { permissions, jobs } = read(file);

  test('runs only actions that are pinned by their commit', () => {
    const actions = [...readFileSync(file, 'utf8').matchAll(/uses: (.*)$/gm)].map(([, action = '']) => action);
    expect(actions.length).toBeGreaterThan(0);
    const foreign = actions.filter((action) => !action.startsWith('./.github/workflows/'));
    expect(foreign.filter((action) => !/^[\w-]+\/[\w-]+@[0-9a-f]{40} # v\d/.test(action))).toEqual([]);
  });

  test('runs no npm and no container in a job that can write or sign', () => {
    expect(permissions).toEqual({});
    const isExposed = (job: Job) => canWrite(job) && /\b(npm|npx|docker)\b|start\.mjs/.test(scriptOf(job));
    expect(Object.entries(jobs).flatMap(([name, job]) => (isExposed(job) ? [name] : []))).toEqual([]);
  });

  test('runs no install scripts', () => {
    expect(Object.values(jobs).map(scriptOf).join('\n')).not.toMatch(/npm (ci|install)(?! --ignore-scripts)/);
  });
});

describe('the job that pushes a release', () => {
  const { jobs } = read('.github/workflows/release.yaml');
  const pushing = Object.values(jobs).filter(({ permissions }) => permissions?.['packages'] === 'write');
  const before = pushing.flatMap(({ needs = [] }) => needs).flatMap((name) => jobs[name] ?? []);

  test.each([
    ['the checks', /^npm run check$/m],
    ['the shards', /^npm test -- --all --shard /m],
    ['the README on kind', /kind create cluster.* README.md/],
    ['a build that verifies the images of etcd and the Node of the plugin', /^npm run release -- --verify --stage /m],
    ['a start of the image', /^docker run .* --version$/m],
    [
      'a check of the version of Node in the image',
      /^version=\$\(docker run .*bin\/node .* --version\)\nnode tools\/release\/check-image-node\.ts "\$version"$/m,
    ],
    ['a check of IPv6 certificates with the Node of the image', /^docker run .*\n.*checkServerIdentity\("fd00::1"/m],
  ])('waits for %s', (_, command) => {
    expect(before.map(scriptOf).join('\n')).toMatch(command);
  });

  test('runs only programs that import no npm package', async () => {
    const entryPoints = pushing.flatMap((job) => scriptOf(job).match(/(?<=\bnode )\S+\.ts/g) ?? []);
    expect(entryPoints).toEqual(['tools/release/push-staged.ts']);
    const options = { bundle: true, platform: 'node', format: 'esm', write: false, metafile: true } as const;
    const { metafile } = await build({ ...options, entryPoints });
    expect(Object.keys(metafile.inputs).filter((input) => input.includes('node_modules'))).toEqual([]);
  }, 60_000);
});

test.each([
  ['check', /^\.ci\/run$/m],
  ['nightly', /^npm test -- --all --shard /m],
  ['nightly', /kind create cluster/],
  ['nightly', /^npm test -- --profile cloud$/m],
  ['nightly', /^WORLDS=all /m],
  ['nightly', /^npm run robustness -- --seed .*run_number/m],
])('the workflow %s runs %s', (name, command) => {
  expect(scriptOfFile(`.github/workflows/${name}.yaml`)).toMatch(command);
});

test.each([
  ['full', 'shards'],
  ['nightly', 'simulation'],
])('in the workflow %s, the job %s leaves out no shard', (workflow, name) => {
  const job = read(`.github/workflows/${workflow}.yaml`).jobs[name] ?? {};
  const length = Number(/matrix\.shard }}\/(\d+)/.exec(scriptOf(job))?.[1]);
  expect(job.strategy?.matrix.shard).toEqual(Array.from({ length }, (_, index) => index + 1));
});

test('each pull request is checked on the oldest Node of the README, and on a Mac', () => {
  const job = read('.github/workflows/check.yaml').jobs['portable'] ?? {};
  const oldest = /Node (\d+\.\d+) or newer/.exec(readFileSync('README.md', 'utf8'))?.[1];
  expect(scriptOf(job)).toMatch(/^npm run check$/m);
  expect(job.strategy?.matrix.include).toMatchObject([
    { node: `${oldest}.0` },
    { os: expect.stringMatching(/^macos-/) },
  ]);
});

test('a workflow audits the npm packages on a schedule, with those of the agent', () => {
  const scheduled = files.map(read).filter(({ on }) => 'schedule' in on);
  expect(scheduled.flatMap(({ jobs }) => Object.values(jobs).map(scriptOf)).join('\n')).toMatch(
    /npm audit .*--include=dev/,
  );
});

test('Dependabot covers each lockfile of npm', () => {
  const { updates }: { updates: readonly { 'package-ecosystem': string; directories?: readonly string[] }[] } = parse(
    readFileSync('.github/dependabot.yml', 'utf8'),
  );
  const covered = updates.flatMap((update) =>
    update['package-ecosystem'] === 'npm' ? (update.directories ?? []) : [],
  );
  const lockfiles = globSync(['package-lock.json', 'tools/*/package-lock.json']);
  expect(covered.sort()).toEqual(lockfiles.map((file) => join('/', dirname(file))).sort());
});
