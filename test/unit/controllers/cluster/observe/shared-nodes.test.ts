import { describe, expect, test } from '@jest/globals';
import { ClusterMemory } from '../../../../../src/controllers/cluster/memory.ts';
import { NodeCache } from '../../../../../src/controllers/cluster/observe/node-cache.ts';
import type { Node } from '../../../../../src/kube/objects.ts';

/** Each read finds the next version of the node. */
function counting(isWatching = false) {
  const state = { now: 0, reads: 0, isWatching };
  const shared = new NodeCache(
    () => state.isWatching,
    () => state.now,
  );
  const read = (): Promise<Node> => Promise.resolve(version((state.reads += 1)));
  return { state, shared, ask: (name = 'a') => shared.getOrRead(name, read) };
}

const version = (number: number): Node => ({ metadata: { resourceVersion: String(number) } });

describe('the answer about a node', () => {
  test('counts for 2 s without a watch, and only for that node', async () => {
    const { state, ask } = counting();
    await ask();
    state.now = 1_999;
    expect([await ask(), await ask('b')]).toEqual([version(1), version(2)]);
    state.now = 2_000;
    expect(await ask()).toEqual(version(3));
  });

  test.each([
    ['counts for long while the watch is alive', true, true, 1],
    ['ends when the watch breaks', true, false, 2],
    ['is not prolonged by a watch that began after it', false, true, 2],
  ])('%s', async (_, before, after, expected) => {
    const { state, ask } = counting(before);
    await ask();
    Object.assign(state, { now: 59_999, isWatching: after });
    expect(await ask()).toEqual(version(expected));
  });

  test('ends with a gap in the watch', async () => {
    const memory = new ClusterMemory(() => true);
    const ask = (found: number) => memory.nodes.getOrRead('a', () => Promise.resolve(version(found)));
    await ask(1);
    expect(await ask(2)).toEqual(version(1));
    memory.recordGap();
    expect(await ask(3)).toEqual(version(3));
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
