// The contract of lists from the cache of the API server.
import { expect, test } from '@jest/globals';
import { configMapKind } from '../../../../src/kube/objects.ts';
import { identity, namespace, uidOf, wide, type Tools } from './environment.ts';

export function cachedListCases(tools: Tools): void {
  test.each([false, true])('a list keeps what `brief` gives of each item: cached %s', async (cached) => {
    const labels = { team: tools.fresh('brief').name };
    await tools.makeMap({ a: 'long' }, labels);
    const { items } = await tools.kube.list(configMapKind, {
      namespace,
      labels,
      cached,
      brief: (map) => ({ ...map, data: {} }),
    });
    expect(items.map(({ kind, data }) => [kind, data])).toEqual([['ConfigMap', {}]]);
  });

  test('a cached list has all that this client has just written', async () => {
    const labels = { team: tools.fresh('cached').name };
    const listed = async () => {
      const { items } = await tools.kube.list(configMapKind, { namespace, labels, cached: true });
      return items.map(({ kind, data }) => [kind, data?.['a']]);
    };
    expect(await listed()).toEqual([]);
    for (let round = 0; round < 10; round += 1) {
      const map = await tools.makeMap({ a: 'old' }, labels);
      expect(await listed()).toEqual([['ConfigMap', 'old']]);
      await tools.kube.patch(configMapKind, identity(map), wide({ data: { a: 'new' } }));
      expect(await listed()).toEqual([['ConfigMap', 'new']]);
      await tools.kube.delete(configMapKind, identity(map), uidOf(map));
      expect(await listed()).toEqual([]);
    }
  });
}
