import { describe, expect, test } from '@jest/globals';
import { NodeCache } from '../../../../../src/controllers/cluster/observe/node-cache.ts';
import type { Node } from '../../../../../src/kube/objects.ts';

/** Each read finds the next version of the node. */
function counting() {
  const state = { now: 0, reads: 0 };
  const shared = new NodeCache(() => state.now);
  const read = (): Promise<Node> => Promise.resolve(version((state.reads += 1)));
  return { state, shared, ask: (name = 'a') => shared.getOrRead(name, read) };
}

const version = (number: number): Node => ({ metadata: { resourceVersion: String(number) } });

describe('the answer about a node', () => {
  test('counts for 2 s, and only for that node', async () => {
    const { state, ask } = counting();
    await ask();
    state.now = 1_999;
    expect([await ask(), await ask('b')]).toEqual([version(1), version(2)]);
    state.now = 2_000;
    expect(await ask()).toEqual(version(3));
  });

  test('ends with a change', async () => {
    const { shared, ask } = counting();
    await ask();
    shared.invalidate('a');
    expect(await ask()).toEqual(version(2));
  });

  test('is not shared if a change came while it was on its way', async () => {
    const { shared, ask } = counting();
    const first = ask();
    shared.invalidate('a');
    expect([await first, await ask()]).toEqual([version(1), version(2)]);
  });

  test('is not shared if the node is gone', async () => {
    const { shared, ask } = counting();
    expect([await shared.getOrRead('a', () => Promise.resolve('gone')), await ask()]).toEqual(['gone', version(1)]);
  });
});
