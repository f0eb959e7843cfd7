// The first cluster that people create is a sample, and they keep it. So each sample encrypts.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse, parseAllDocuments } from 'yaml';
import { blocksOf } from '../../support/documents/commands.ts';

interface Sample {
  readonly kind: string;
  readonly metadata: { readonly name?: string };
  readonly spec?: { readonly tls?: object };
}

test('members of each sample speak only https', () => {
  const samples = globSync('manifests/samples/**/*.yaml').flatMap((file): readonly Sample[] =>
    parseAllDocuments(readFileSync(file, 'utf8')).map((one) => one.toJS()),
  );
  const clusters = samples.filter(({ kind }) => kind === 'EtcdCluster');
  const encrypted = { peer: { mode: 'Require' }, client: { mode: 'Require' } };
  expect(clusters.length).toBeGreaterThan(5);
  expect(clusters.map(({ metadata, spec }) => [metadata.name, spec?.tls])).toMatchObject(
    clusters.map(({ metadata }) => [metadata.name, encrypted]),
  );
});

test('the manifest in the README is the sample that its commands apply', () => {
  const [, sample = ''] = /^kubectl apply -f (manifests\/samples\/\S+)/m.exec(readFileSync('README.md', 'utf8')) ?? [];
  const shown = blocksOf('README.md').filter(({ language }) => language === 'yaml');
  expect(shown.map(({ text }) => parse(text))).toEqual([parse(readFileSync(sample, 'utf8'))]);
});

test('each example with authentication has TLS between members', () => {
  const examples = globSync(['README.md', 'docs/**/*.md']).flatMap((page) =>
    [...readFileSync(page, 'utf8').matchAll(/^```yaml\n([^]*?)^```/gm)]
      .flatMap(([, text = '']) => parseAllDocuments(text).map((one) => Object(one.toJS())))
      .map(({ spec }) => ({ page, ...spec })),
  );
  const withUsers = examples.filter(({ auth }) => auth?.enabled === true);
  expect(withUsers.length).toBeGreaterThan(3);
  expect(withUsers.filter(({ tls }) => tls?.peer?.mode !== 'Require').map(({ page }) => page)).toEqual([]);
});

test.each([
  ['backups', 'backup'],
  ['restore', 'restore'],
  ['quickstart', 'cluster'],
  ['maintenance', 'restart'],
])('docs/%s.md shows the sample %s.yaml, which its commands apply', (page, sample) => {
  const shown = blocksOf(`docs/${page}.md`).map(({ text }) => `${text}\n`);
  expect(shown).toContain(readFileSync(`manifests/samples/${sample}.yaml`, 'utf8'));
});

test('the GitOps page shows the example for Argo CD as it is, except for the application', () => {
  const objectsIn = (text: string): readonly Sample[] => parseAllDocuments(text).map((one) => one.toJS());
  const example = globSync('manifests/argo-cd/example/**/*.yaml').flatMap((file) =>
    objectsIn(readFileSync(file, 'utf8')),
  );
  const shown = blocksOf('docs/gitops.md').flatMap(({ language, text }) =>
    language === 'yaml' ? objectsIn(text) : [],
  );
  expect(example.length).toBeGreaterThan(5);
  expect(shown).toEqual(expect.arrayContaining(example.filter(({ kind }) => kind !== 'Deployment')));
});
