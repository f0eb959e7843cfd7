// What bounds the memory and the workers that one namespace can take.
import { describe, expect, test } from '@jest/globals';
import { CacheBudget } from '../../../src/kube/cache-budget.ts';
import type { ListOptions } from '../../../src/kube/kube.ts';
import { PriorityQueues } from '../../../src/kube/queue/priority-queues.ts';
import { namespaceLimitsFor } from '../../../src/kube/limits.ts';
import { ListReader } from '../../../src/kube/list-reader.ts';
import { configMapKind, type ConfigMap } from '../../../src/kube/objects.ts';
import { ReconcileMemoryBudget } from '../../../src/kube/reconcile-budget.ts';
import { newRequestCounts, runWithRequestCounts } from '../../../src/kube/request-counts.ts';
import { WatchedSizes } from '../../../src/kube/watched-sizes.ts';
import { MiB } from '../../../src/values/size-of.ts';
import { FakeClock, flushTasks } from '../../support/fakes/clock.ts';

describe('a list', () => {
  const limits = { ...namespaceLimitsFor(256 * MiB), listReceivedBytes: 8 * MiB, coreListKeptBytes: 2 * MiB };
  const item = Buffer.from(`${JSON.stringify({ data: { a: 'x'.repeat(MiB / 4) } })},`);

  function listing() {
    const clock = new FakeClock();
    const sent = { items: 0 };
    const reader = new ListReader(limits, clock, (object) => object, new WatchedSizes());
    async function* answer(count: number): AsyncGenerator<Buffer> {
      yield Buffer.from('{"metadata":{"resourceVersion":"1"},"items":[');
      for (sent.items = 0; sent.items < count; sent.items += 1) yield await Promise.resolve(item);
      yield Buffer.from('{}]}');
    }
    async function list(count: number, options: ListOptions<ConfigMap> = {}) {
      const { items, page } = await reader.begin(configMapKind, { namespace: 'a', ...options });
      return page(answer(count)).then(() => items);
    }
    return { clock, sent, list, reader };
  }

  test('ends as soon as its kept items exceed the limit, and says which objects these are', async () => {
    const { sent, list } = listing();
    await expect(list(1_000, { labels: { team: 'x' } })).rejects.toMatchObject({
      code: 'TooLarge',
      message: 'the configmaps with the label team=x in namespace a take more than 2 MiB',
    });
    expect(sent.items).toBeLessThan(10);
  });

  test('counts items that it does not keep only against the larger limit', async () => {
    const { list } = listing();
    expect(await list(20, { where: ({ data }) => data === undefined })).toHaveLength(1);
    expect(await list(20, { brief: () => ({}) })).toHaveLength(21);
    await expect(list(40, { where: () => false })).rejects.toThrow('more than 8 MiB');
  });

  test('is refused without a request while a watch shows that it is too large', async () => {
    const { list, reader } = listing();
    const watch = (options = {}) => reader.trackWatchSizes(configMapKind, { signal: AbortSignal.abort(), ...options });
    const large = { metadata: { namespace: 'a', name: 'large' } };
    for (const shrink of [() => watch({ resourceVersion: '1' })(large, 0), watch]) {
      watch()(large, 9 * MiB);
      watch({ labels: { team: 'x' } })(large, 0);
      await expect(list(0)).rejects.toThrow('more than 8 MiB');
      expect([await list(0, { namespace: 'b' }), await list(0, { labels: { team: 'x' } })].flat()).toHaveLength(2);
      shrink();
      expect(await list(0)).toHaveLength(1);
    }
  });

  test('that was too large for the reconciles of one namespace is not refused for those of another', async () => {
    const { clock, list } = listing();
    const budget = new ReconcileMemoryBudget(Infinity, clock);
    const listFor = (namespace: string, count: number) =>
      runWithRequestCounts({ ...newRequestCounts(), memory: budget.begin(namespace) }, () => list(count));
    await expect(listFor('flooded', 20)).rejects.toMatchObject({ code: 'TooLarge' });
    await expect(listFor('other', 0)).resolves.toHaveLength(1);
  });

  test('that was too large is refused for 30 s without a request, only in its namespace', async () => {
    const { clock, list } = listing();
    await expect(list(20)).rejects.toMatchObject({ code: 'TooLarge' });
    await expect(list(0)).rejects.toMatchObject({ code: 'TooLarge' });
    expect(await list(0, { namespace: 'b' })).toHaveLength(1);
    await clock.advance(30_000);
    expect(await list(0)).toHaveLength(1);
  });
});

describe('the passes of a namespace above its budget', () => {
  async function above() {
    const clock = new FakeClock();
    const done = Array.of<string>();
    const budget = new ReconcileMemoryBudget(MiB, clock);
    const first = budget.begin('a');
    const second = budget.begin('a');
    await first.add(2 * MiB);
    const waiting = second.add(2 * MiB).then(() => done.push('second'));
    await flushTasks();
    return { clock, budget, first, waiting, done };
  }

  test('read on one at a time', async () => {
    const { first, waiting, done } = await above();
    await first.add(10 * MiB);
    expect(done).toEqual([]);
    first.release();
    await waiting;
    expect(done).toEqual(['second']);
  });

  test('hold up no small pass, and no other namespace', async () => {
    const { budget, done } = await above();
    await Promise.all([budget.begin('a').add(100_000), budget.begin('b').add(2 * MiB)]);
    expect(done).toEqual([]);
  });

  test('give up their memory after a long wait', async () => {
    const { clock, waiting } = await above();
    const ended = waiting.catch((error: unknown) => error);
    await clock.advance(8_000);
    expect(await ended).toMatchObject({ code: 'Timeout' });
  });
});

test('the caches of a namespace share one budget, and drop a value that no longer fits', () => {
  const budget = new CacheBudget(1_000);
  const one = budget.createCache<string>();
  const two = budget.createCache<string>();
  const text = 'x'.repeat(600);
  one.set('a/1', text);
  two.set('a/2', 'small');
  for (const key of ['a/2', 'b/1']) two.set(key, text);
  expect([one.get('a/1'), two.get('a/2'), two.get('b/1')]).toEqual([text, undefined, text]);
  one.delete('a/1');
  two.set('a/2', text);
  expect(two.get('a/2')).toBe(text);
});

describe('the workers', () => {
  const take = (queues: PriorityQueues, workers: number) =>
    queues.take(
      () => workers,
      () => false,
    );

  function flooded(): PriorityQueues {
    const queues = new PriorityQueues();
    for (let n = 0; n < 100; n += 1) queues.add(`a/${String(n)}`, 'usual');
    return queues;
  }

  test('go to the namespaces in turn', () => {
    const queues = flooded();
    for (const key of ['b/0', 'b/1']) queues.add(key, 'usual');
    expect([1, 2, 3, 4].map(() => take(queues, 4))).toEqual(['a/0', 'b/0', 'a/1', 'b/1']);
  });

  test('are one more for the others while one namespace has all', () => {
    const queues = flooded();
    expect([1, 2, 3].map(() => take(queues, 2))).toEqual(['a/0', 'a/1', undefined]);
    for (const key of ['b/0', 'c/0']) queues.add(key, 'usual');
    expect([1, 2].map(() => take(queues, 2))).toEqual(['b/0', undefined]);
  });
});
