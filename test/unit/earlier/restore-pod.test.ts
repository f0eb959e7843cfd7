// A restore that version 0.1.0 has begun goes on after an upgrade of the operator: its Pod has the hash that this
// version expects.
import { expect, test } from '@jest/globals';
import { annotations } from '../../../src/crd/labels.ts';
import { podFor, type PodKind } from '../../support/builders/agent-pods.ts';

const spec = {
  inheritedMetadata: { labels: { team: 'db' } },
  image: { pullPolicy: 'Always' as const, pullSecrets: [{ name: 'for-etcd' }] },
  pod: { tolerations: [{ operator: 'Exists' }], priorityClassName: 'high', securityContext: { runAsUser: 1000 } },
  backup: {
    agent: {
      serviceAccountName: 'backup',
      labels: { a: 'b' },
      nodeSelector: { a: 'b' },
      resources: { limits: { cpu: '1' } },
    },
  },
};

// Version 0.1.0 has computed these hashes.
test.each<[PodKind, string, string]>([
  ['restore', '6eff4f07c250ae30', '61319aec897906a6'],
  ['recovery', 'f57a60683f1dac1b', '902875d47d6d1861'],
  ['reading of a log', '646acb54ae72196b', '1dd2b95fac360671'],
])('%s', async (kind, ...hashes) => {
  const made = [await podFor(kind, {}, ['own']), await podFor(kind, spec, ['own'])];
  expect(made.map(({ metadata }) => metadata?.annotations?.[annotations.podHash])).toEqual(hashes);
});
