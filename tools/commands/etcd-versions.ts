// The program behind `npm run etcd-versions`.
import { spawnSync } from 'node:child_process';
import { minors } from '../../src/etcd/versions.ts';
import { orRefuse, Refusal } from '../preflight/refusal.mjs';
import { formatProposal, proposeVersions } from '../release/etcd-versions.ts';

await orRefuse(() => {
  if (process.argv.length > 2) throw new Refusal('This command has no options. See npm run etcd-versions -- --help');
  const table = Object.values(minors).map(({ newest }) => newest);
  console.log(formatProposal(proposeVersions(table, publishedTags())));
});

/** The published version tags of etcd, as `go list` reports them. Throws advice if Go is missing or lists none. */
function publishedTags(): readonly string[] {
  const args = ['list', '-m', '-versions', 'go.etcd.io/etcd/server/v3'];
  const { error, stdout, stderr } = spawnSync('go', args, { encoding: 'utf8' });
  if (error !== undefined)
    throw new Refusal(`Go is needed to list the versions of etcd (${error.message}): see https://go.dev/dl`);
  const [, ...tags] = stdout.trim().split(' ');
  if (tags.length === 0)
    throw new Refusal(`Go lists no version of etcd. Check the network, and \`go env GOPROXY\`.\n${stderr}`.trim());
  return tags;
}
