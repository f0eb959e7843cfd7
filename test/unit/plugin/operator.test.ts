// Which Pod of the operator the plugin asks.
import { expect, test } from '@jest/globals';
import { allShards, shardOf, shardTableAnnotations } from '../../../src/kube/sharding/shard-table.ts';
import { Kubectl } from '../../../src/plugin/kubectl.ts';
import { findOwningReplica, readOperatorHeartbeats } from '../../../src/plugin/operator.ts';
import { operatorAbsentMessage } from '../../../src/plugin/freshness.ts';

const leader = 'operator-a-0123abcd';
const other = 'operator-b-4567abcd';
const owners = allShards.map((share) => (share === shardOf('prod') ? other : leader));

class WithLeases extends Kubectl {
  readonly #holder: string;

  constructor(holder: string) {
    super([]);
    this.#holder = holder;
  }

  override read(words: readonly string[]): Promise<string> {
    const shared = {
      metadata: { annotations: shardTableAnnotations({ leader, owners, handoverState: {} }) },
      spec: { holderIdentity: this.#holder, renewTime: new Date().toISOString() },
    };
    const ofNamespace = { spec: { holderIdentity: 'home/operator' } };
    return Promise.resolve(JSON.stringify(words.includes('--namespace=home') ? shared : ofNamespace));
  }
}

test.each([
  ['the one that has the share of the namespace', leader, 'operator-b'],
  ['the holder, if it has written no table', 'older-89abcdef', 'older'],
])('%s', async (_, holder, pod) => {
  expect(await findOwningReplica(new WithLeases(holder), 'prod')).toEqual({ namespace: 'home', pod });
});

test('the holder of a namespace that is no installation counts as absent soon, whatever duration it claims', async () => {
  const spec = { holderIdentity: 'a/b', leaseDurationSeconds: 2e9, renewTime: '2026-01-01T00:00:00Z' };
  class WithForeignLease extends Kubectl {
    override read(words: readonly string[]): Promise<string> {
      const isList = words.some((word) => word.startsWith('--field-selector'));
      return Promise.resolve(isList ? JSON.stringify({ items: [{ metadata: { namespace: 'prod' }, spec }] }) : '');
    }
  }
  const heartbeats = await readOperatorHeartbeats(new WithForeignLease([]), {});
  expect(heartbeats?.get('prod')).toMatchObject({ at: Date.parse(spec.renewTime), patienceMs: 45_000 });
});

/** A Kubernetes whose clock is an hour behind that of the user. */
class WithEarlierClock extends Kubectl {
  silentMs = 0;

  override read(words: readonly string[]): Promise<string> {
    const now = Date.now() - 3_600_000;
    if (words.includes('whoami'))
      return Promise.resolve(JSON.stringify({ metadata: { creationTimestamp: new Date(now) } }));
    const holderIdentity = words.includes('--namespace=home') ? leader : 'home/operator';
    const lease = {
      metadata: { namespace: 'prod' },
      spec: { holderIdentity, renewTime: new Date(now - this.silentMs) },
    };
    return Promise.resolve(JSON.stringify({ ...lease, items: [lease] }));
  }
}

test('the clock of the API server decides whether the operator has stopped', async () => {
  const kubectl = new WithEarlierClock([]);
  const message = async () => {
    const operator = (await readOperatorHeartbeats(kubectl, {}))?.get('prod');
    return operatorAbsentMessage({ now: Date.now(), operator });
  };
  expect(await message()).toBeUndefined();
  expect(await findOwningReplica(kubectl, 'prod')).toMatchObject({ pod: 'operator-a' });
  kubectl.silentMs = 610_000;
  expect(await message()).toContain('10m');
  await expect(findOwningReplica(kubectl, 'prod')).rejects.toThrow('10m');
});
