// The program behind `npm run release`: makes the files of a release in dist/, and pushes image and chart where a
// registry is named.
import { join } from 'node:path';
import { errorMessage } from '../../src/errors.ts';
import { publicRepository } from '../../src/etcd/versions.ts';
import { checkout } from '../build/catalog.mjs';
import { releasePlugin } from '../build/plugin.ts';
import { baseOfDockerfile } from '../release/base.ts';
import { verifyEtcdImages } from '../release/etcd-images.ts';
import { verifyPluginNodes } from '../release/official-node.ts';
import { parseReleaseOptions, type CommandOptions } from '../release/options.ts';
import { makeRelease } from '../release/release.ts';

/** The parsed command line of `npm run release`. */
const options = parseArgsOrExit(process.argv.slice(2), await baseOfDockerfile());
try {
  if (options.verify === true) {
    await verifyEtcdImages(publicRepository, console.log);
    if (options.noPlugin !== true) await verifyPluginNodes(console.log);
  }
  const writePlugin = (folder: string) => releasePlugin(folder, console.log);
  const pushed = await makeRelease(join(checkout, 'dist'), options, writePlugin, console.log);
  for (const name of pushed) console.log(`pushed ${name}`);
  console.log('The files are in dist/. See docs/releases.md');
} catch (error) {
  console.error(errorMessage(error));
  process.exitCode = 1;
}

/** Parses the arguments of `npm run release`. Prints the error and exits with 2 if one is invalid. */
function parseArgsOrExit(args: readonly string[], base: string): CommandOptions {
  try {
    return parseReleaseOptions(args, base);
  } catch (error) {
    console.error(`${errorMessage(error)}\nSee npm run release -- --help`);
    return process.exit(2);
  }
}
