// A spec as the operator reads it. test/contract/crd/crd-values.test.ts compares the defaults with those of a real API
// server.
import { expect, test } from '@jest/globals';
import { withDefaults } from '../../../src/crd/defaults.ts';

test('a field that an older CRD lacks gets its default, also inside a list, and given values stay', () => {
  const stored = { size: 0, integrity: { checkAtBoot: false }, auth: { users: [{ name: 'shop' }] } };
  expect(withDefaults(stored)).toMatchObject({
    size: 0,
    integrity: { checkAtBoot: false, onCorruption: 'Replace' },
    auth: { users: [{ name: 'shop', certificate: false }] },
  });
});

test('an optional part stays absent', () => {
  expect(withDefaults({})).not.toHaveProperty('tls');
});

test('quantities that are numbers become text', () => {
  const stored = {
    resources: { requests: { cpu: 0.5 }, limits: { cpu: 2 } },
    storage: { size: 8589934592 },
    etcd: { backendQuota: 4294967296, maxRequestSize: 1048576 },
  };
  expect(withDefaults(stored)).toMatchObject({
    resources: { requests: { cpu: '0.5' }, limits: { cpu: '2' } },
    storage: { size: '8589934592' },
    etcd: { backendQuota: '4294967296', maxRequestSize: '1048576' },
  });
});
