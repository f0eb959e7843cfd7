// Pushes what `npm run release -- --stage REGISTRY` has built. It needs no npm package.
import { nameWithDigest, publish } from './publish.ts';
import { messageOf } from './pull.ts';
import { readStaged } from './staged.ts';

const [release, registry, ...more] = process.argv.slice(2);
if (release === undefined || registry === undefined || more.length > 0) {
  console.error('Usage: node tools/release/push-staged.ts FOLDER REGISTRY');
  process.exit(2);
}
try {
  const publications = await readStaged(release, registry.replace(/\/$/, ''));
  await publish(publications, false, console.log);
  for (const publication of publications) console.log(`pushed ${nameWithDigest(publication)}`);
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}
