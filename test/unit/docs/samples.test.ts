// The first cluster that people create is a sample, and they keep it. So each sample encrypts.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse, parseAllDocuments } from 'yaml';
import { blocksOf } from '../../support/documents/commands.ts';

interface Sample {
  readonly kind: string;
  readonly metadata: { readonly name?: string };
  readonly spec?: { readonly tls?: Partial<Record<'peer' | 'client', { readonly mode?: string }>> };
}

test('the samples take the default of mutual TLS, and the one for production writes it out', () => {
  const samples = globSync('manifests/{samples,argo-cd/example}/**/*.yaml').flatMap((file): readonly Sample[] =>
    parseAllDocuments(readFileSync(file, 'utf8')).map((one) => one.toJS()),
  );
  const clusters = samples.filter(({ kind }) => kind === 'EtcdCluster');
  const modes = clusters.map(({ metadata, spec }) => [metadata.name, spec?.tls?.peer?.mode, spec?.tls?.client?.mode]);
  expect(clusters.length).toBeGreaterThan(5);
  expect(modes.filter(([, peer, client]) => (peer ?? client) !== undefined)).toEqual([
    ['production', 'Require', 'Require'],
  ]);
});

test('the manifest in the README is the sample that its commands apply', () => {
  const [, sample = ''] = /^kubectl apply -f (manifests\/samples\/\S+)/m.exec(readFileSync('README.md', 'utf8')) ?? [];
  const shown = blocksOf('README.md').filter(({ language }) => language === 'yaml');
  expect(shown.map(({ text }) => parse(text))).toEqual([parse(readFileSync(sample, 'utf8'))]);
  expect(parse(readFileSync(sample, 'utf8')).spec).toEqual({ size: 3 });
});

test('each example with authentication has TLS between members', () => {
  const examples = globSync(['README.md', 'docs/**/*.md']).flatMap((page) =>
    [...readFileSync(page, 'utf8').matchAll(/^```yaml\n([^]*?)^```/gm)]
      .flatMap(([, text = '']) => parseAllDocuments(text).map((one) => Object(one.toJS())))
      .map(({ spec }) => ({ page, ...spec })),
  );
  const withUsers = examples.filter(({ auth }) => auth?.enabled === true);
  expect(withUsers.length).toBeGreaterThan(3);
  expect(withUsers.filter(({ tls }) => tls?.peer?.mode === 'Disabled').map(({ page }) => page)).toEqual([]);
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

test('each cluster of the guide on connecting is the one before it, with more, and keeps the access of `client`', () => {
  const specs = blocksOf('docs/connect.md')
    .flatMap(({ language, text }) => (language === 'yaml' ? parseAllDocuments(text).map((one) => one.toJS()) : []))
    .flatMap(({ kind, spec }) => (kind === 'EtcdCluster' ? [spec] : []));
  const [first, second, third] = specs;
  expect(specs).toHaveLength(3);
  expect(second).toEqual({ ...first, auth: { enabled: true, users: [{ name: 'client', roles: ['root'] }] } });
  expect(third).toMatchObject(second);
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
