/**
 * Pages of keys, between real members of the oldest and the newest minor.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.7
 */
import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { hasSamePage, PageCursor, type KeyPage, type RangeReader } from '../../../src/agent/standby/key-pages.ts';
import { SourceClient } from '../../../src/agent/standby/source-client.ts';
import { KV, RangeResponseSchema } from '../../../src/etcd/gen/rpc_pb.ts';
import { BulkClient } from '../../support/environments/bulk-client.ts';
import { Migration } from '../../support/environments/migration.ts';

const connect = ({ sourceSettings, env }: Migration) => new SourceClient(sourceSettings, env.folder).connect();

async function readAllPages(cursor: PageCursor, member: RangeReader): Promise<KeyPage[]> {
  const pages = [];
  while (!cursor.isAtEnd) {
    const page = await cursor.read(member, 0n);
    pages.push(page);
    cursor.advance(page);
  }
  return pages;
}

const anyKey = fc
  .array(fc.constantFrom(0, 1, 47, 127, 128, 255), { minLength: 1, maxLength: 4 })
  .map((bytes) => Buffer.from(bytes));
const anyPut = fc.record({ key: anyKey, value: fc.constantFrom(0, 1, 200, 900).map((size) => Buffer.alloc(size)) });
const anyPuts = fc.uniqueArray(anyPut, { selector: ({ key }) => key.toString('hex'), maxLength: 40, size: 'max' });

test('bounded pages have each key once, and exactly one shows a key that only one member has changed', async () => {
  await using newest = await Migration.open({ from: '3.7' });
  await using oldest = await Migration.open({ from: '3.4' });
  using standby = await connect(newest);
  using source = await connect(oldest);
  const limits = { keys: 4, bytes: 600, countedKeys: 6 };
  const differing = async (pages: readonly KeyPage[]) =>
    (await Promise.all(pages.map((page) => hasSamePage(source, page)))).filter((isSame) => !isSame).length;
  const property = fc.property(anyPuts, anyPut, async (puts, change) => {
    const write = (member: typeof source, all: typeof puts) =>
      member.call().sendUnary(KV.method.txn, { success: all.map((requestPut) => ({ requestPut })) });
    for (const move of [newest, oldest]) await move.callAsRoot('kv/deleterange', { key: 'AA==', range_end: 'AA==' });
    for (const member of [standby, source]) await write(member, puts);
    const pages = await readAllPages(new PageCursor(limits), standby);
    const before = await differing(pages);
    for (const member of [standby, source]) await write(member, [change]);
    expect([before, await differing(pages)]).toEqual([0, 1]);
    const keys = pages.flatMap(({ encoded }) => fromBinary(RangeResponseSchema, encoded).kvs.map(({ key }) => key));
    expect(keys.map((key) => Buffer.from(key))).toEqual(puts.map(({ key }) => key).sort((a, b) => a.compare(b)));
    expect(pages.filter((page) => page.keys > (page.encoded.length > limits.bytes ? 1 : limits.keys))).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});

test('etcd does not count all remaining keys for each page', async () => {
  await using move = await Migration.open({ from: '3.7' });
  using client = new BulkClient(move.source);
  const count = 4_000;
  await client.putMany({ prefix: '/registry/pods/', count, value: () => Buffer.alloc(0) });
  using connection = await connect(move);
  let counted = 0;
  const member: RangeReader = {
    async sendRaw(...request) {
      const response = await connection.sendRaw(...request);
      counted += Number(fromBinary(RangeResponseSchema, response.bytes).count);
      return response;
    },
  };
  await readAllPages(new PageCursor({ keys: 10, bytes: 2 ** 20, countedKeys: 100 }), member);
  expect(counted).toBeLessThan(2 * count * Math.log2(count));
});
