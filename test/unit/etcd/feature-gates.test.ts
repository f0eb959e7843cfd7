// Arguments that 3.7 has as feature gates keep their effect, and share one variable with the check at boot.
import { expect, test } from '@jest/globals';
import { etcdArguments, hasInitialCorruptCheck, withoutInitialCorruptCheck } from '../../../src/etcd/arguments.ts';

function start(version: string, extraArgs: Record<string, string>, checkAtBoot = false) {
  const options = { autoCompaction: { mode: 'Periodic', period: '5m' }, checkAtBoot, extraArgs } as const;
  return etcdArguments({ version, name: 'a', peerURL: 'http://a', clientURL: 'http://a', dataDir: '/a', options });
}

const all = {
  'experimental-enable-lease-checkpoint': 'true',
  'enable-lease-checkpoint-persist': '1',
  'stop-grpc-service-on-defrag': 'True',
  'txn-mode-write-with-shared-buffer': 'f',
};

test('3.7 gets each of them as a gate, and 3.6 by its earlier name', () => {
  expect(start('3.7.3', all)).toMatchObject({ unsupported: [] });
  expect(start('3.7.3', all).variables).toEqual({
    ETCD_FEATURE_GATES:
      'LeaseCheckpoint=true,LeaseCheckpointPersist=true,StopGRPCServiceOnDefrag=true,TxnModeWriteWithSharedBuffer=false',
  });
  expect(start('3.6.16', all, true).variables).toEqual({
    ETCD_FEATURE_GATES: 'InitialCorruptCheck=true',
    ETCD_EXPERIMENTAL_ENABLE_LEASE_CHECKPOINT: 'true',
    ETCD_EXPERIMENTAL_ENABLE_LEASE_CHECKPOINT_PERSIST: '1',
    ETCD_EXPERIMENTAL_STOP_GRPC_SERVICE_ON_DEFRAG: 'True',
    ETCD_EXPERIMENTAL_TXN_MODE_WRITE_WITH_SHARED_BUFFER: 'f',
  });
});

test('gates change no argument, so a member keeps its Pod on the way up and down', () => {
  expect(start('3.7.3', all).args).toEqual(start('3.6.16', {}).args);
});

test('other gates are no check at boot, and stay when a member starts without that check', () => {
  const lease = { 'enable-lease-checkpoint': 'true' };
  const checked = start('3.7.3', lease, true).variables;
  const unchecked = start('3.7.3', lease).variables;
  expect(checked).toEqual({ ETCD_FEATURE_GATES: 'InitialCorruptCheck=true,LeaseCheckpoint=true' });
  expect([checked, unchecked].map(hasInitialCorruptCheck)).toEqual([true, false]);
  expect(withoutInitialCorruptCheck(checked)).toEqual(unchecked);
});

test.each([
  ['enable-lease-checkpoint', 'yes'],
  ['enable-lease-checkpoint', ''],
  ['enable-lease-checkpoint', 'true,InitialCorruptCheck=false'],
  ['enable-lease-checkpoint-persist', 'true'],
])('%s: "%s" alone is left out and named, so that the member starts', (name, value) => {
  const { variables, unsupported } = start('3.7.3', { [name]: value });
  expect(variables).toEqual({});
  expect(unsupported).toEqual([expect.stringContaining(`"${name}" in etcd.extraArgs`)]);
});
