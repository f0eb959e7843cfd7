// The options of `npm test`.
import { parseArgs } from 'node:util';
import { existingImages, existingOptions, type ExistingClusterImages } from '../existing-images.ts';

/** The parsed command line of `npm test`. */
export interface TestOptions {
  /** Only tests whose file or name holds this, of any level. */
  readonly only?: string | undefined;
  /** Those of the level `extended` as well. */
  readonly extended?: boolean | undefined;
  /** Those of every level. */
  readonly all?: boolean | undefined;
  /** Given: the cluster of the KUBECONFIG at hand, with images that it can pull. */
  readonly existing?: ExistingClusterImages | undefined;
}

/** The `parseArgs` definitions of the options of `npm test`. */
const options = {
  only: { type: 'string' },
  extended: { type: 'boolean' },
  all: { type: 'boolean' },
  ...existingOptions,
} as const;

/** Parses the arguments of `npm test`. Throws a message for the user if one is invalid. */
export function parseTestOptions(args: readonly string[]): TestOptions {
  const { values } = parseArgs({ args: [...args], options });
  const only = values.only?.replace(/^\.\//, '');
  if (only === '') throw new Error('--only needs a part of the name of a file or a scenario');
  return { only, extended: values.extended, all: values.all, existing: existingImages(values) };
}
