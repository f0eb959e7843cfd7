/**
 * The EtcdOperations CheckPerformance and AnalyzeUsage on a real kube-apiserver.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { apiVersion } from '../../../src/crd/kinds.ts';
import { messages } from '../../../src/crd/schema/messages.ts';
import {
  pathsByKind,
  startCrdTestEnv,
  strictValidation,
  validationMessages,
  type CrdTestEnv,
} from '../../support/environments/crd.ts';

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
}, 600_000);
afterAll(() => env.stop());

const operations = pathsByKind['EtcdOperation'] ?? '';

function create(more: object, metadata: object = { generateName: 'check-' }) {
  const spec = { clusterName: 'etcd', type: 'CheckPerformance', ...more };
  return env.api.create(`${operations}?${strictValidation}`, { apiVersion, kind: 'EtcdOperation', metadata, spec });
}

const both = ['StopLeader', 'KillLeader'];

test.each([
  [{}, []],
  [{ check: {} }, []],
  [{ check: { faults: both } }, []],
  [{ check: { writesPerSecond: 1000, duration: '10m' } }, []],
  [{ check: { duration: '40s', faults: both } }, []],
  [{ check: { duration: '39s', faults: both } }, [messages.checkFaults]],
  [{ check: { writesPerSecond: 0 } }, [messages.checkRate]],
  [{ check: { writesPerSecond: 1001 } }, [messages.checkRate]],
  [{ check: { duration: '9s' } }, [messages.checkDuration]],
  [{ check: { duration: '60', faults: both } }, [messages.checkDuration]],
  [{ type: 'Restart', check: {} }, [messages.operationCheck]],
  [{ type: 'AnalyzeUsage' }, []],
  [{ type: 'AnalyzeUsage', usage: { prefix: '/a/', depth: 8 } }, []],
  [{ usage: {} }, [messages.operationUsage]],
])('%j', async (spec, sentences) => {
  expect(validationMessages(await create(spec))).toEqual(sentences);
});

test('a test that runs gets no other fault, and loses none', async () => {
  await create({ check: { faults: ['StopLeader'] } }, { name: 'kept' });
  for (const check of [{ faults: both }, null])
    expect(validationMessages(await env.api.patch(`${operations}/kept`, { spec: { check } }))).toEqual([
      messages.operationTaskKept,
    ]);
});

test('an analysis keeps its prefix', async () => {
  await create({ type: 'AnalyzeUsage', usage: { prefix: '/a/' } }, { name: 'usage' });
  const answer = await env.api.patch(`${operations}/usage`, { spec: { usage: { prefix: '/b/' } } });
  expect(validationMessages(answer)).toEqual([messages.operationTaskKept]);
});
