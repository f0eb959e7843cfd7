// The options of `npm test`.
import { parseArgs } from 'node:util';
import { shellQuote } from '../../src/values/shell-word.ts';
import { isProfile, unknownProfileMessage, type Profile } from '../cluster/profiles.ts';
import { existingImages, existingOptions, type ExistingClusterImages } from '../existing-images.ts';

/** The parsed command line of `npm test`. */
export interface TestOptions {
  /** Only tests, of any level, whose file or name contains one of these, or whose ID is one of these. */
  readonly only?: readonly string[] | undefined;
  /** Only this part of all tests. `index` counts from 1. */
  readonly shard?: { readonly index: number; readonly count: number } | undefined;
  /** Those of the level `extended` as well. */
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
  const other = ['shard', 'extended', 'all', 'existing'].find((name) => name in values);
  if (other !== undefined) throw new Error(`Give only one of --profile and --${other}`);
  return profile;
}

function parseShard(text: string): TestOptions['shard'] {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count) throw new Error(`--shard is I/N, with I from 1 to N, not ${text}`);
  return { index, count };
}

/** The command that runs only these tests again, as strictly and on the same kind of cluster. */
export function rerunCommand({ all, extended, existing, profile }: TestOptions, tests: readonly string[]): string {
  const flags = Object.entries({ all, extended, existing }).flatMap(([name, value]) => (value ? [`--${name}`] : []));
  if (profile !== undefined) flags.push('--profile', profile);
  const images = (['operator', 'writer', 'etcd'] as const).flatMap((name) => {
    const image = existing?.[name];
    return image === undefined ? [] : [`--${name}-image`, shellQuote(image)];
  });
  return ['npm test --', ...flags, ...images, ...tests.map((test) => `--only ${shellQuote(test)}`)].join(' ');
}
