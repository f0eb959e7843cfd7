/**
 * A backlog above the 2 GiB of a gRPC message. The member needs about 8 GB of memory for it.
 *
 * @level full
 * @builds etcd-3.6
 */
import { expect, test } from '@jest/globals';
import { MemberConnection } from '../../../src/agent/history/follow/member-connection.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import { Recording } from '../../support/environments/recording.ts';

test('a watch gets each revision of a backlog that fits into no message once, and goes on', async () => {
  await using recording = await Recording.open('3.6');
  const { env, first, members } = recording;
  env.start(first, { state: 'new', members, token: 'source' }, { quotaBytes: 2 ** 33, maxRequestSize: 11e6 });
  await recording.until(() => recording.put('key', 'x'.repeat(1e7)));
  // A put that keeps its value takes no room in the raft log.
  for (let n = 0; n < 220; n += 1) await recording.put('key', '', { ignore_value: true });
  const { clusterID, memberID } = (await env.etcd.status(first)).header;
  const window = { 'grpc-node.flow_control_window': 2 ** 20 };
  using connection = new MemberConnection(
    { ...first, clusterID },
    memberID,
    new EtcdConnection(first, undefined, window),
  );
  const last = await connection.call().linearizableRead();
  const revisions: bigint[] = [];
  for await (const batch of connection.watch(2n)) {
    revisions.push(...batch.map(({ revision }) => revision));
    if (batch.at(-1)?.revision === last) await recording.put('later');
    if (revisions.includes(last + 1n)) break;
  }
  expect(revisions).toEqual(Array.from({ length: Number(last) }, (_, n) => BigInt(n + 2)));
}, 600_000);
