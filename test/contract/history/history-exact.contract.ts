// A copy that real etcd makes from a snapshot and the history has the same revisions, versions, leases and hash as the
// source.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { RecoveryTarget } from '../../../src/agent/history/restore-plan.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { base64, gateway } from '../../support/environments/gateway.ts';
import { keysAt, Recording } from '../../support/environments/recording.ts';

const put = (key: string, value = key) => ({ request_put: { key: base64(key), value: base64(value) } });
const remove = (key: string) => ({ request_delete_range: { key: base64(key) } });
const nested = (...success: readonly object[]) => ({ request_txn: { success } });
const many = (count: number, prefix: string) => Array.from({ length: count }, (_, n) => put(`${prefix}${n}`));
const sorted = (leases: readonly bigint[]) => leases.map(String).sort();

/** What the source has, in the form of `replayed`. */
export async function sourceOf(recording: Recording, at = recording.first) {
  const { hash, revision, compactRevision } = await recording.env.etcd.hashKV(at, 0n);
  const { leases = [] }: { leases?: readonly { ID: string }[] } = await gateway(at, 'lease/leases');
  return {
    hash: { hash, revision, compactRevision: compactRevision < 0n ? 0n : compactRevision },
    leases: leases.map(({ ID }) => ID).sort(),
    ...(await keysAt(at)),
  };
}

export async function copyOf(recording: Recording, moment?: RecoveryTarget, identities?: string) {
  const { hash, leases, keys } = await recording.replay(moment, identities);
  return { hash, leases: sorted(leases), keys };
}

/** Stops the recorder, and compares. */
export async function expectExact(recording: Recording, at = recording.first): Promise<void> {
  await recording.waitUntilStored();
  await recording.stop();
  expect(await copyOf(recording)).toEqual(await sourceOf(recording, at));
}

export function exactContract(minor: Minor): void {
  describe(`a replayed history is exact, ${minor}`, () => {
    let recording: Recording;
    const call = (path: string, body: object = {}) => gateway(recording.first, path, body);
    const txn = (...success: readonly object[]) => call('kv/txn', { success });
    const grant = (ID: string, TTL = 600) => call('lease/grant', { ID, TTL });

    beforeAll(async () => void (recording = await Recording.startWithBase(minor)));
    afterAll(() => recording[Symbol.asyncDispose]());

    /** Each case has a base of its own, so it replays only its own writes. */
    const exact = (name: string, write: () => Promise<unknown>) =>
      test(name, async () => {
        await recording.snapshot();
        await write();
        await expectExact(recording).finally(() => recording.record());
      });

    exact('large transactions, large values, binary keys and empty values', async () => {
      await txn(...[0, 1, 2, 3, 4].map((n) => nested(...many(100, `wide/${n}/`))));
      await txn(...['a', 'b', 'c'].map((key) => put(key, key.repeat(450_000))));
      await recording.put('large', 'x'.repeat(1_400_000));
      for (const key of ['AA==', 'AAA=', '/w==']) await call('kv/put', { key, value: key });
      await recording.put('empty', '');
    });

    exact('one key twice in one revision', async () => {
      await expect(txn(put('twice'), remove('twice'))).rejects.toThrow('duplicate key');
      await txn(nested(put('twice')), nested(remove('twice')));
      await recording.put('twice');
    });

    exact('requests that make no revision', async () => {
      await txn();
      await call('kv/deleterange', { key: base64('missing') });
      await call('kv/txn', {
        compare: [{ key: base64('missing'), target: 'VERSION', version: 5 }],
        success: [put('no')],
      });
    });

    exact('leases that expire, are revoked, or have no keys', async () => {
      await Promise.all([grant('1', 1), grant('2'), grant('3'), grant('-4')]);
      for (const lease of ['1', '2', '-4'])
        for (const n of [1, 2]) await recording.put(`${lease}/${n}`, 'v', { lease });
      await call('lease/revoke', { ID: '2' });
      await recording.until(async () => (await call('kv/range', { key: base64('1/1') })).kvs === undefined);
      await recording.waitUntilStored();
      const { entries } = await recording.entries();
      expect(entries).toContainEqual(expect.objectContaining({ kind: 'Grant', lease: -4n, ttl: 600n }));
    });

    exact('a value that is kept, and a lease that moves or is taken off', async () => {
      await Promise.all([grant('5'), grant('6')]);
      await recording.put('moving', 'kept', { lease: '5' });
      await recording.put('moving', '', { lease: '6', ignore_value: true });
      await recording.put('other', 'v', { lease: '5' });
      await recording.put('other', 'without');
      await call('lease/revoke', { ID: '5' });
    });

    exact('compactions, also of the last revision', async () => {
      await recording.env.compact(recording.first, (await recording.put('compacted')) - 2n);
      const last = await recording.put('compacted');
      await recording.waitUntilStored();
      await recording.env.compact(recording.first, last);
    });

    exact('leases and compactions around a snapshot, while no recorder runs', async () => {
      await recording.waitUntilStored();
      await recording.stop();
      const { revision } = (await sourceOf(recording)).hash;
      await Promise.all([grant('7'), grant('8')]);
      await recording.put('before', 'v', { lease: '7' });
      await call('lease/revoke', { ID: '7' });
      await recording.snapshot();
      await Promise.all([grant('7'), grant('9'), call('lease/revoke', { ID: '8' })]);
      await recording.put('after', 'v', { lease: '7' });
      expect(await recording.put('after')).toBe(revision + 4n);
      recording.record();
    });

    exact('30,000 keys that one request deletes', async () => {
      for (let n = 0; n < 30; n += 1) {
        await txn(...Array.from({ length: 10 }, (_, m) => nested(...many(100, `many/${n}/${m}/`))));
      }
      expect(await call('kv/deleterange', { key: base64('many/'), range_end: base64('many0') })).toMatchObject({
        deleted: '30000',
      });
    });

    test('a moment in the middle, by its time and by its revision', async () => {
      await recording.snapshot();
      const revision = await recording.put('middle');
      await recording.waitUntilStored();
      const source = await sourceOf(recording);
      const time = Date.now();
      await recording.waitUntilStored();
      await recording.put('middle', 'too late');
      await recording.until(() => Date.parse(recording.state?.until ?? '') > time);
      expect(await copyOf(recording, { target: 'Time', time })).toEqual(source);
      expect(await copyOf(recording, { target: 'Revision', revision })).toEqual(source);
    });
  });
}
