// The form of docs/integrations.md. test/contract/etcd/connect.test.ts runs its guides, and
// test/contract/plugin/plugin-connect.test.ts its first two, Go and Python.
import { expect, test } from '@jest/globals';
import { realApplications } from '../../support/connect/applications/catalog.ts';
import { karmadaContainer } from '../../support/connect/containers.ts';
import { guides } from '../../support/connect/guides.ts';
import { tokensOf } from '../../support/documents/commands.ts';

test('each guide of the page has a test', () => {
  const headings = tokensOf('docs/integrations.md').flatMap((token) =>
    token.type === 'heading' && token['depth'] === 2 ? [String(token['text'])] : [],
  );
  const tested = [...guides.map(({ title }) => title), ...realApplications.map(({ guide }) => guide)];
  expect(new Set(headings.slice(headings.indexOf('etcd3 for Node')))).toEqual(new Set(tested));
});

test('the aggregated server of Karmada has the flags of the one that tests run', () => {
  const site = { secret: () => Promise.resolve({}) };
  expect(karmadaContainer(site, 'karmadaAggregatedAPIServer').flags).toEqual(karmadaContainer(site).flags);
});
