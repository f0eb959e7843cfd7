// The options of `npm test`.
import { parseArgs } from 'node:util';
import { shellQuote } from '../../src/values/shell-word.ts';
import type { TestLevel } from '../../test/support/e2e/scenario.ts';
import { sampleSeed } from '../../test/support/sampling.ts';
import { isProfile, unknownProfileMessage, type Profile } from '../cluster/profiles.ts';
import { existingImages, existingOptions, type ExistingClusterImages } from '../existing-images.ts';

/** The parsed command line of `npm test`. */
export interface TestOptions {
  /** Only tests, of any level, whose file or name contains one of these, or whose ID is one of these. */
  readonly only?: readonly string[] | undefined;
  /** Only this part of all tests. `index` counts from 1. */
  readonly shard?: { readonly index: number; readonly count: number } | undefined;
  /** Those of the level `core` as well, and all that need no server. */
  readonly core?: boolean | undefined;
  /** Those of the levels `core` and `extended` as well. */
  readonly extended?: boolean | undefined;
  /** Those of every level. */
  readonly all?: boolean | undefined;
  /** Only scenarios, on a local cluster with this profile. */
  readonly profile?: Profile | undefined;
  /** Given: the cluster of the KUBECONFIG at hand, with images that it can pull. */
  readonly existing?: ExistingClusterImages | undefined;
}

/** The `parseArgs` definitions of the options of `npm test`. */
const options = {
  only: { type: 'string', multiple: true },
  shard: { type: 'string' },
  core: { type: 'boolean' },
  extended: { type: 'boolean' },
  all: { type: 'boolean' },
  profile: { type: 'string' },
  ...existingOptions,
} as const;

/** Parses the arguments of `npm test`. Throws a message for the user if one is invalid. */
export function parseTestOptions(args: readonly string[]): TestOptions {
  const { values } = parseArgs({ args: [...args], options });
  const only = values.only?.map((name) => name.replace(/^\.\//, ''));
  if (only?.includes('')) throw new Error('--only needs a part of the name of a file or a scenario');
  const shard = values.shard === undefined ? undefined : parseShard(values.shard);
  if (shard && only) throw new Error('Give only one of --shard and --only');
  const all = shard === undefined ? values.all : true;
  return {
    only,
    shard,
    core: values.core,
    extended: values.extended,
    all,
    existing: existingImages(values),
    profile: parseProfile(values),
  };
}

function parseProfile(values: { readonly profile?: string }): Profile | undefined {
  const { profile } = values;
  if (profile === undefined) return undefined;
  if (!isProfile(profile)) throw new Error(unknownProfileMessage(profile));
  const other = ['shard', 'core', 'extended', 'all', 'existing'].find((name) => name in values);
  if (other !== undefined) throw new Error(`Give only one of --profile and --${other}`);
  return profile;
}

function parseShard(text: string): TestOptions['shard'] {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count) throw new Error(`--shard is I/N, with I from 1 to N, not ${text}`);
  return { index, count };
}

/** The highest level of tests that a run takes without `--only`. */
export function levelOf({ core, extended, all }: TestOptions): TestLevel {
  if (all === true) return 'full';
  if (extended === true) return 'extended';
  return core === true ? 'core' : 'smoke';
}

/** The command that runs only these tests again: with the same cases, as strictly, and on the same kind of cluster. */
export function rerunCommand(
  { all, extended, core, existing, profile }: TestOptions,
  tests: readonly string[],
  env = process.env,
): string {
  const worlds = env['WORLDS'] ?? 'few';
  const sample = worlds === 'few' ? [`SAMPLE_SEED=${shellQuote(sampleSeed)}`] : [];
  const hasSample = tests.some((id) => id.endsWith('.test.ts'));
  const variables = [
    ...['ETCD_OPERATOR_KUBERNETES', 'ETCD_OPERATOR_PREBUILT'].flatMap((name) =>
      env[name] ? `${name}=${shellQuote(env[name])}` : [],
    ),
    ...(hasSample ? [`WORLDS=${worlds}`, ...sample] : []),
  ];
  const flags = Object.entries({ all, extended, core, existing }).flatMap(([name, value]) =>
    value ? [`--${name}`] : [],
  );
  if (profile !== undefined) flags.push('--profile', profile);
  const images = (['operator', 'writer', 'etcd'] as const).flatMap((name) => {
    const image = existing?.[name];
    return image === undefined ? [] : [`--${name}-image`, shellQuote(image)];
  });
  return [...variables, 'npm test --', ...flags, ...images, ...tests.map((test) => `--only ${shellQuote(test)}`)].join(
    ' ',
  );
}
