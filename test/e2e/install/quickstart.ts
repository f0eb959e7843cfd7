// A new user follows docs/quickstart.md, command by command: with the operator that runs, or with one from the files of
// a release.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { operatorVersion } from '../../../src/version.ts';
import { writeOperatorImage } from '../../../tools/build/images.ts';
import { applicationFiles } from '../../../tools/build/operator-image.ts';
import { exec } from '../../../tools/cluster/exec.ts';
import { makeRelease } from '../../../tools/release/release.ts';
import { blocksOf, commandsOf, testedByOf, type Command } from '../../support/documents/commands.ts';
import type { Shell } from '../../support/documents/shell.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { podKind } from '../../support/e2e/kinds.ts';
import { installOperatorVersion, operatorNamespace, operatorPodNames } from '../../support/e2e/operator.ts';
import { shellOf } from '../../support/e2e/production.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';

const isInstallation = ({ text }: Command): boolean => text.includes(' dist/');

export const quickstart: Scenario = {
  name: 'quickstart',
  level: 'core',
  group: 'namespace',
  causes: { replacements: 1 },
  run: async (run) => {
    await using shell = await shellOf(run);
    await follow(run, shell, (command) => !isInstallation(command));
  },
};

export const releaseFiles: Scenario = {
  name: 'release-files',
  level: 'full',
  group: 'operator',
  onlyLocal: true,
  run: async (run) => {
    const { local } = run;
    assertInvariant(local !== undefined, 'the nodes are not ours');
    await using shell = await shellOf(run);
    const release = join(shell.folder, 'dist');
    await makeRelease(release, { base: await baseIn(shell.folder) }, () => Promise.resolve());
    await local.loadImage(join(release, `etcd-operator-${operatorVersion}-image-${architecture}.tar`));
    run.atEnd(() => installOperatorVersion(run));
    await follow(run, shell, () => true);
    const names = await operatorPodNames(run);
    const running = await Promise.all(
      names.map((name) => run.api.get(podKind, { namespace: operatorNamespace, name })),
    );
    const images = running.flatMap(({ spec }) => spec?.containers.map(({ image }) => image) ?? []);
    assertInvariant(
      images.some((image) => image?.startsWith(`localhost/etcd-operator:${operatorVersion}-`)),
      `the operator runs ${images.join()}`,
    );
  },
};

async function follow(run: ScenarioRun, shell: Shell, isWanted: (command: Command) => boolean): Promise<void> {
  for (const block of blocksOf('docs/quickstart.md')) {
    const commands = commandsOf(block).filter((each) => /^(api|cluster)$/.test(testedByOf(each)) && isWanted(each));
    if (commands.length === 0) continue;
    run.logProgress(commands.map(({ text }) => text).join('; '));
    await shell.run(commands);
  }
}

const architecture = process.arch === 'x64' ? 'amd64' : process.arch;

/** An image like the public base, with the Node of this machine. The files of the application are empty there. */
async function baseIn(folder: string): Promise<string> {
  const archive = await writeOperatorImage('localhost/base:test', async (built) => {
    for (const { built: name } of applicationFiles) await writeFile(join(built, name), '');
    return [];
  });
  const base = join(folder, 'base');
  await mkdir(base);
  await exec('tar', ['--extract', `--file=${archive}`, `--directory=${base}`]);
  const file = join(base, 'index.json');
  const { manifests }: { readonly manifests: readonly object[] } = JSON.parse(await readFile(file, 'utf8'));
  // A release has an image for each processor.
  const forAll = ['amd64', 'arm64'].map((name) => ({ ...manifests[0], platform: { os: 'linux', architecture: name } }));
  await writeFile(file, JSON.stringify({ manifests: forAll }));
  return base;
}
