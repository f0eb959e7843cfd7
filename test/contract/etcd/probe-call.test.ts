/**
 * The calls of health probes, which use the socket of grpc-js directly, at a real member.
 *
 * @level full
 * @builds etcd-3.6
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, test } from '@jest/globals';
import { createEtcd } from '../../../src/etcd/client.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { startLocalEtcd } from '../../support/environments/local-etcd.ts';

test('a probe answers as other calls do, and fails at a wrong, hanging or killed member', async () => {
  const program = await ensureBinaries(['etcd-3.6'], () => undefined);
  await using cluster = await startLocalEtcd(program('etcd-3.6', 'etcd'), 1);
  const [member] = cluster.members;
  using cleanup = new DisposableStack();
  const etcd = cleanup.adopt(createEtcd(), (client) => client.close());
  const senders: string[] = [];
  const onStream = (event: unknown) => senders.push('user-agent' in Object(event).headers ? 'grpc-js' : 'raw');
  subscribe('http2.client.stream.created', onStream);
  cleanup.defer(() => unsubscribe('http2.client.stream.created', onStream));
  const at = { host: '127.0.0.1', port: Number(new URL(member?.clientURL ?? '').port), serverName: 'm0' };
  const probe = { ...at, isProbe: true };

  const { leader } = await etcd.status(probe);
  expect(await etcd.members(probe)).toEqual(await etcd.members(at));
  expect(senders).toEqual(['grpc-js', 'raw', 'grpc-js']);
  await expect(etcd.status({ ...probe, memberID: 1n })).rejects.toMatchObject({ code: 'WrongMember' });

  await member?.freeze();
  await expect(etcd.status(probe, 100)).rejects.toMatchObject({ code: 'DeadlineExceeded' });

  await member?.kill();
  await member?.start();
  expect([await etcd.status(probe), await etcd.status(probe)]).toMatchObject([{ leader }, { leader }]);
  expect(senders.slice(-2)).toEqual(['grpc-js', 'raw']);

  await member?.kill();
  await expect(etcd.status(probe)).rejects.toMatchObject({ name: 'EtcdError' });
}, 60_000);
