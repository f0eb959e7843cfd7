// While Kubernetes refuses the Lease of a namespace, each controller tries again for its objects there.
import { expect, test } from '@jest/globals';
import { budgetsWithin } from '../../../../src/controllers/runtime/budgets.ts';
import { keyOf, startLoop, type Loop } from '../../../../src/controllers/runtime/loop.ts';
import { KubeError } from '../../../../src/errors.ts';
import { pods } from '../../../../src/kube/objects.ts';
import { createLog } from '../../../../src/process/log.ts';
import { createMetrics } from '../../../../src/process/metrics.ts';
import { settle } from '../../../support/fakes/clock.ts';
import { FakeKube } from '../../../support/fakes/kube.ts';

test('but not for one that was deleted', async () => {
  const kube = new FakeKube();
  for (const namespace of ['kept', 'deleted'])
    await kube.asOther().create(pods, { metadata: { namespace, name: 'a' } });
  const left: string[] = [];
  let tried = Promise.withResolvers<void>();
  const loop: Loop = startLoop(
    {
      kube,
      writer: kube,
      namespaces: [],
      budgets: budgetsWithin(),
      worksIn(namespace) {
        if (namespace === 'deleted') tried.resolve();
        return Promise.reject(new KubeError('Forbidden', 'leases is forbidden: exceeded quota'));
      },
      mayWrite: () => undefined,
      events: { record: () => undefined, flush: () => Promise.resolve() },
      log: createLog('silent'),
      metrics: createMetrics(),
    },
    {
      subject: 'snapshot',
      watches: [{ kind: pods, scope: {} }],
      onChange: (_, object) => loop.enqueue(keyOf(object)),
      onLeft: (key) => left.push(key),
      pass: () => Promise.reject(new Error('a pass without the Lease')),
    },
  );
  await tried.promise;
  await settle();
  const before = loop.size();
  kube.asOther().remove(pods, { namespace: 'deleted', name: 'a' });
  tried = Promise.withResolvers();
  await tried.promise;
  await settle();
  const after = loop.size();
  await loop.stop();
  expect([before, after, left]).toEqual([2, 1, ['deleted/a']]);
});
