// What `npm run etcd-versions` proposes, and what it says without a list of versions.
import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { formatProposal, proposeVersions } from '../../../tools/release/etcd-versions.ts';

const table = ['3.5.9', '3.6.9'];
const linesFor = (tags: string) => formatProposal(proposeVersions(table, tags.split(' '))).split('\n');

test.each([
  ['the table has the newest patch', 'v3.6.8 v3.6.9', 'no change', false],
  ['patches are compared as numbers, in any order', 'v3.6.11 v3.6.10 v3.6.9', '3.6.11', true],
  ['a pre-release is no patch', 'v3.6.9 v3.6.10-rc.0', 'no change', false],
  ['a new minor is no patch', 'v3.6.9 v3.7.0', 'no change', false],
  ['the table never goes back', 'v3.6.8', 'unknown: the list of your module proxy ends at 3.6.8', false],
  ['a minor without a list is not called current', 'v3.5.9', 'unknown: Go lists no release', false],
])('%s', (_, tags, proposed, hasSteps) => {
  const lines = linesFor(tags);
  expect(lines[2]).toContain(`3.6    3.6.9    ${proposed}`);
  expect(lines.includes('4. Run:')).toBe(hasSteps);
});

test.each([
  ['each new minor has its newest release', 'v3.7.0 v3.7.1 v3.10.0', ['3.7.1', '3.10.0'], []],
  ['minors in and below the table are not new', 'v3.3.1 v3.6.10', [], []],
  ['pre-releases stand apart', 'v3.6.10-rc.0 v3.7.0-alpha.0', [], ['3.6.10-rc.0', '3.7.0-alpha.0']],
  ['a release hides its pre-releases', 'v3.5.0-alpha.0 v3.7.0-rc.0 v3.7.0', ['3.7.0'], []],
])('%s', (_, tags, newMinors, preReleases) => {
  expect(proposeVersions(table, tags.split(' '))).toMatchObject({ newMinors, preReleases });
  for (const version of [...newMinors, ...preReleases]) expect(linesFor(tags).join()).toContain(version);
});

test.each([
  ['v3.5.10', ['tools/go/etcd-3.5']],
  ['v3.6.10', ['tools/go/etcd-3.6', 'tools/writer']],
])('%s goes into the modules %j', (tag, folders) => {
  const commands = linesFor(`v3.5.9 v3.6.9 ${tag}`).filter((line) => line.includes('go get'));
  expect(commands).toEqual(folders.map((folder) => expect.stringMatching(`cd ${folder} .*/v3@${tag} `)));
});

test('without Go, the command says where to get it', () => {
  const ended = spawnSync(process.execPath, ['tools/commands/etcd-versions.ts'], {
    env: { PATH: '' },
    encoding: 'utf8',
  });
  expect(ended).toMatchObject({ status: 2, stdout: '', stderr: expect.stringContaining('https://go.dev/dl') });
});
