// A priority that gives way, in the loop of a controller.
import { expect, test } from '@jest/globals';
import { startLoop } from '../../src/controllers/loop.ts';
import { createLog } from '../../src/process/log.ts';
import { createMetrics } from '../../src/process/metrics.ts';
import { settle } from '../support/fake-clock.ts';
import { FakeKube } from '../support/fake-kube.ts';

test.each([
  { givesWay: false, low: 8 },
  { givesWay: true, low: 1 },
])('the low priority has $low of its workers, and the usual one has all', async ({ givesWay, low }) => {
  const kube = new FakeKube();
  const released = Promise.withResolvers<void>();
  const begun: string[] = [];
  const loop = startLoop(
    {
      kube,
      writer: kube,
      namespaces: [],
      worksIn: () => Promise.resolve(true),
      mayWrite: () => undefined,
      events: { record: () => undefined, flush: () => Promise.resolve() },
      log: createLog('silent'),
      metrics: createMetrics(),
    },
    {
      subject: 'cluster',
      watches: [],
      onChange: () => undefined,
      workers: 16,
      priorityOf: (key) => (key.startsWith('low') ? 'low' : 'usual'),
      givesWay: (priority) => givesWay && priority === 'low',
      pass(key) {
        begun.push(key);
        return released.promise;
      },
    },
  );
  const namespaces = ['low', 'usual'];
  for (const namespace of namespaces) for (let n = 0; n < 20; n += 1) loop.enqueue(`${namespace}/${String(n)}`);
  await settle();
  const counts = namespaces.map((namespace) => begun.filter((key) => key.startsWith(namespace)).length);
  released.resolve();
  await loop.stop();
  expect(counts).toEqual([low, 16]);
});
