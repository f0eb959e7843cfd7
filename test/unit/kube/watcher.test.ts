// The watcher on the fake apiserver and a clock that stands still.
import { once } from 'node:events';
import { afterEach, describe, expect, test } from '@jest/globals';
import { KubeError } from '../../../src/errors.ts';
import { Watcher } from '../../../src/kube/watcher.ts';
import { configMapKind, podKind } from '../../../src/kube/objects.ts';
import { FakeClock, flushTasks } from '../../support/fakes/clock.ts';
import { FakeKube } from '../../support/fakes/kube.ts';

const namespace = 'n';
let stop = new AbortController();
let running: Promise<void> | undefined;

afterEach(async () => {
  stop.abort();
  await running;
  stop = new AbortController();
});

async function start(
  kinds: readonly (typeof podKind | typeof configMapKind)[] = [configMapKind],
  more: { optional?: true } = {},
) {
  const clock = new FakeClock();
  const kube = new FakeKube();
  const told: string[] = [];
  await kube.asOther().create(configMapKind, { metadata: { namespace, name: 'there' } });
  const watcher = new Watcher({
    kube,
    clock,
    watches: kinds.map((kind) => ({ kind, scope: { namespace }, ...more })),
    onChange: (kind, object) => told.push(`${kind.kind} ${object.metadata?.name}`),
    onGap: (kind) => told.push(`gap ${kind.kind}`),
    onError: (_, error) => told.push(error instanceof KubeError ? error.code : 'another error'),
    random: () => 1,
  });
  running = watcher.run(stop.signal);
  await flushTasks();
  const make = (name: string) => kube.asOther().create(configMapKind, { metadata: { namespace, name } });
  return { clock, kube, told, watcher, make };
}

const broken = new KubeError('Unavailable', 'broken');

describe('the watcher', () => {
  test('tells of what exists and for each change', async () => {
    const { told, make } = await start();
    await make('new');
    await flushTasks();
    expect(told).toEqual(['ConfigMap there', 'ConfigMap new']);
  });

  test('does not tell of a Pod that is deleted within milliseconds, but of its deletion', async () => {
    const { kube, told } = await start([podKind]);
    const others = kube.asOther();
    const ending = { namespace, deletionGracePeriodSeconds: 0 };
    for (const name of ['held', 'free']) await others.create(podKind, { metadata: { namespace, name } });
    await flushTasks();
    told.length = 0;
    await others.patch(
      podKind,
      { namespace, name: 'held' },
      { metadata: { ...ending, finalizers: ['example.com/wait'] } },
    );
    await others.patch(podKind, { namespace, name: 'free' }, { metadata: ending });
    await flushTasks();
    expect(told).toEqual(['Pod held']);
    others.remove(podKind, { namespace, name: 'free' });
    await flushTasks();
    expect(told).toEqual(['Pod held', 'Pod free']);
  });

  test('goes on where it was when the server ends a watch, at once and without a gap', async () => {
    const { clock, kube, told, make } = await start();
    kube.bookmark();
    await clock.advance(240_000);
    kube.endWatches();
    await flushTasks();
    await make('new');
    await flushTasks();
    expect(told).toEqual(['ConfigMap there', 'ConfigMap new']);
    expect(kube.calls.watch).toBe(2);
  });

  test('a watch that breaks is tried again after a while, and tells of what it missed and of the gap', async () => {
    const { clock, kube, told, make } = await start();
    kube.bookmark();
    await flushTasks();
    kube.endWatches(broken);
    await flushTasks();
    await make('meanwhile');
    await clock.advance(249);
    expect(told).toEqual(['ConfigMap there', 'Unavailable']);
    await clock.advance(1);
    expect(told).toEqual(['ConfigMap there', 'Unavailable', 'gap ConfigMap', 'ConfigMap meanwhile']);
  });

  test.each([
    ['breaks', broken, ['Unavailable']],
    ['is ended by the server', undefined, []],
  ])('begins anew if a watch %s that has possibly not told of all that exists', async (_, error, errors) => {
    const { clock, kube, told } = await start();
    kube.endWatches(error);
    await clock.advance(10_000);
    expect(told).toEqual(['ConfigMap there', ...errors, 'gap ConfigMap', 'ConfigMap there']);
  });

  test('begins anew when its resourceVersion has expired', async () => {
    const { clock, kube, told } = await start();
    kube.bookmark();
    await flushTasks();
    kube.endWatches(broken);
    kube.compact();
    await clock.advance(10_000);
    expect(told).toEqual(['ConfigMap there', 'Unavailable', 'Expired', 'gap ConfigMap', 'ConfigMap there']);
  });

  test('a bookmark moves it on, so that a quiet kind does not expire', async () => {
    const { clock, kube, told } = await start();
    kube.compact();
    kube.bookmark();
    await clock.advance(240_000);
    kube.endWatches();
    await flushTasks();
    expect(told).toEqual(['ConfigMap there']);
  });

  test('backs off up to 10 s while nothing goes', async () => {
    const { clock, kube } = await start();
    for (let n = 0; n < 50; n += 1) kube.fail({ verb: 'watch', error: broken });
    kube.endWatches(broken);
    await clock.advance(15_000);
    expect(kube.calls.watch).toBe(6);
    await clock.advance(30_000);
    expect(kube.calls.watch).toBe(9);
  });

  test('begins with a short back-off again once it has heard something', async () => {
    const { clock, kube } = await start();
    for (let n = 0; n < 3; n += 1) kube.fail({ verb: 'watch', error: broken });
    kube.endWatches(broken);
    await clock.advance(10_000);
    kube.bookmark();
    await flushTasks();
    const before = kube.calls.watch ?? 0;
    kube.endWatches(broken);
    await clock.advance(250);
    expect(kube.calls.watch).toBe(before + 1);
  });

  test('an optional watch is open a second after one refusal, also at the end of a long outage', async () => {
    const { clock, kube, told } = await start([configMapKind], { optional: true });
    for (let n = 0; n < 12; n += 1) kube.fail({ verb: 'watch', error: broken });
    kube.fail({ verb: 'watch', error: new KubeError('Forbidden', 'no roles yet') });
    kube.endWatches(broken);
    while (!told.includes('Forbidden')) await clock.advance(250);
    await clock.advance(1_000);
    expect(told.slice(-2)).toEqual(['gap ConfigMap', 'ConfigMap there']);
  });

  test('an optional watch that stays forbidden is tried every ten minutes in the end', async () => {
    const { clock, kube } = await start([configMapKind], { optional: true });
    kube.forbid('watch', 'ConfigMap');
    kube.endWatches(broken);
    await clock.advance(3_600_000);
    const before = kube.calls.watch ?? 0;
    await clock.advance(3_600_000);
    expect(kube.calls.watch).toBe(before + 6);
  });

  test('watches that the server ends at once make no hot loop', async () => {
    const { clock, kube } = await start();
    for (let ms = 0; ms < 60_000; ms += 50) {
      kube.endWatches();
      await clock.advance(50);
    }
    expect(kube.calls.watch).toBeLessThan(15);
  });

  test('is alive only while every watch is open and was heard in the last 90 s', async () => {
    const { clock, kube, watcher } = await start([configMapKind, podKind]);
    expect(watcher.alive()).toBe(true);
    await clock.advance(90_000);
    expect(watcher.alive()).toBe(true);
    await clock.advance(1);
    expect(watcher.alive()).toBe(false);
    expect(watcher.lastHeard(configMapKind)).toBe(clock.now() - 90_001);
    kube.bookmark();
    await flushTasks();
    expect(watcher.alive()).toBe(true);
    kube.fail({ verb: 'watch', kind: 'Pod', error: broken });
    kube.endWatches();
    await flushTasks();
    expect(watcher.alive()).toBe(false);
    await clock.advance(500);
    expect(watcher.alive()).toBe(true);
  });

  test.each([
    ['stays alive for 2 s while a watch resumes', true],
    ['is not alive while a watch that has only listed begins again', false],
  ])('%s', async (_, hasVersion) => {
    const { clock, kube, watcher } = await start();
    if (hasVersion) kube.bookmark();
    await clock.advance(60_000);
    // The server does not answer the next watch.
    kube.watch = async function* (__, { signal }) {
      await once(signal, 'abort');
      yield* [];
    };
    kube.endWatches();
    await flushTasks();
    await clock.advance(2_000);
    expect(watcher.alive()).toBe(hasVersion);
    await clock.advance(1);
    expect(watcher.alive()).toBe(false);
  });

  test('reports no changes of a kind that is forbidden or not watched', async () => {
    const { kube, watcher } = await start([configMapKind], { optional: true });
    expect([watcher.reports(configMapKind), watcher.reports(podKind)]).toEqual([true, false]);
    kube.endWatches(new KubeError('Forbidden', 'no role'));
    await flushTasks();
    expect([watcher.alive(), watcher.reports(configMapKind)]).toEqual([true, false]);
  });

  test('is not alive before its watches are open', () => {
    const watches = [{ kind: podKind, scope: {} }];
    const none = { kube: new FakeKube(), clock: new FakeClock(), watches, onChange() {}, onGap() {} };
    expect(new Watcher(none).alive()).toBe(false);
    expect(new Watcher(none).lastHeard(podKind)).toBeUndefined();
  });

  test('stops on its signal, also between two tries', async () => {
    const { clock, kube } = await start([configMapKind, podKind]);
    kube.fail({ verb: 'watch', error: broken });
    kube.endWatches(broken);
    await flushTasks();
    stop.abort();
    await running;
    expect(kube.openWatches).toBe(0);
    expect(clock.timers).toBe(0);
  });
});
