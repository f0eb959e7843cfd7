// The debug pages of the operator.
import { describe, expect, test } from '@jest/globals';
import { debugPages } from '../../../src/debug-pages.ts';
import { dumpOf, readDump } from '../../../src/explain/dump.ts';
import { explain } from '../../../src/explain/explain.ts';
import { observed } from '../../support/builders/observed.ts';

const clusters = {
  observed: (key: string) => (key === 'prod/shop' ? observed() : undefined),
  visit: (key: string) => Promise.resolve(key === 'elsewhere/shop' ? observed() : undefined),
};
const pages = debugPages(() => clusters, 'etcd-operator-system/etcd-operator');
const get = async (path: string, query: string) => pages[path]?.(new URLSearchParams(query));

test('/observed is a dump that explain understands', async () => {
  const page = await get('/observed', 'cluster=prod/shop');
  expect(page).toMatchObject({ status: 200, type: 'application/json' });
  expect(readDump(page?.body ?? '')).toEqual(dumpOf(observed()));
});

test('/explain shows the text of `explain`', async () => {
  const page = await get('/explain', 'cluster=prod/shop');
  expect(page).toEqual({ status: 200, type: 'text/plain; charset=utf-8', body: explain(dumpOf(observed())) });
});

test('/explain is brief on request, and /explain.json has the same as data', async () => {
  expect((await get('/explain', 'brief&cluster=prod/shop'))?.body).toBe(explain(dumpOf(observed()), 'brief'));
  const dataOf = async (query: string) => JSON.parse((await get('/explain.json', query))?.body ?? '');
  expect(await dataOf('brief&cluster=prod/shop')).toMatchObject({ name: 'shop', plan: { kind: 'Settled' }, rules: [] });
  expect((await dataOf('cluster=prod/shop')).rules).toContainEqual({
    name: 'services',
    answer: 'has nothing to do',
    isIdle: true,
  });
});

test('a replica also answers for a cluster of another one, and says so', async () => {
  expect(readDump((await get('/observed', 'cluster=elsewhere/shop'))?.body ?? '')).toEqual(dumpOf(observed()));
  const text = (await get('/explain', 'cluster=elsewhere/shop'))?.body;
  expect(text).toContain(`${explain(dumpOf(observed()))}\nThis replica does not work on the cluster`);
});

describe.each(['/observed', '/explain'])('%s says which replica knows the cluster', (path) => {
  test.each([
    ['cluster=prod/other', /^This replica has not observed a cluster prod\/other\. The replicas that share the Lease /],
    ['', /^Name a cluster: \?cluster=NAMESPACE\/NAME\./],
  ])('"%s"', async (query, sentence) => {
    const page = await get(path, query);
    expect(page?.status).toBe(404);
    expect(page?.body).toMatch(sentence);
    expect(page?.body).toContain('etcd-operator-system/etcd-operator');
  });
});
