// A user follows docs/connect.md, with its manifests and commands as they stand there.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { blocksOf, commandsOf } from '../../support/documents/commands.ts';
import { waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { shellOf } from '../../support/e2e/production.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { tenantNamespace } from '../../support/tenants/scenario.ts';

export const connectGuide: Scenario = {
  name: 'guide-connect',
  level: 'full',
  group: 'namespace',
  causes: { unstartablePods: true },
  async run(run) {
    const team = await tenantNamespace(run, 'team');
    await follow(run, 'first.yaml', team);
    // It stands for the first application, which is never restarted.
    const writer = await startWriter(run, 'etcd', { connect: 'once' });
    for (const file of ['second.yaml', 'team-a.yaml']) {
      await follow(run, file, team);
      await writer.waitForWrites(10);
    }
    const refused = (await writer.attempts()).find(({ error = '' }) => /permission denied|user name/.test(error));
    assertInvariant(refused === undefined, `the first application was locked out: ${refused?.error ?? ''}`);
  },
};

/** The last manifest has all that the others have, and so needs most to work without them. */
export const connectGuideAlone: Scenario = {
  name: 'guide-connect-alone',
  level: 'full',
  group: 'namespace',
  causes: { unstartablePods: true },
  run: async (run) => follow(run, 'team-a.yaml', await tenantNamespace(run, 'team')),
};

/** Saves the manifest that begins with this file name, and runs the commands below it, in the namespaces of the run. */
async function follow(run: ScenarioRun, file: string, team: string): Promise<void> {
  const blocks = blocksOf('docs/connect.md');
  const [manifest, commands] = blocks.slice(blocks.findIndex(({ text }) => text.startsWith(`# ${file}\n`)));
  assertInvariant(manifest !== undefined && commands !== undefined, `docs/connect.md has no ${file}`);
  const localize = (text: string) => text.replaceAll(/\bdefault\b/g, run.namespace).replaceAll('team-a', team);
  await using shell = await shellOf(run);
  await writeFile(join(shell.folder, localize(file)), localize(manifest.text));
  await shell.run(commandsOf({ ...commands, text: localize(commands.text) }));
  await waitUntilSettled(run, 'etcd');
  run.logProgress(`the application of ${file} has written its key`);
}
