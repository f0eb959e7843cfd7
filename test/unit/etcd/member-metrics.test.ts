import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { expect, test } from '@jest/globals';
import { createEtcd } from '../../../src/etcd/client.ts';
import {
  fetchJoinProgress,
  parseClusterVersion,
  parseMemberMetrics,
  parseJoinProgress,
} from '../../../src/etcd/member-metrics.ts';

const page = `# HELP etcd_network_active_peers The current number of active peer connections.
# TYPE etcd_network_active_peers gauge
etcd_network_active_peers{Local="8e9e05c52164694d",Remote="fd422379fda50e48"} 1
etcd_network_active_peers{Local="8e9e05c52164694d",Remote="91bc3c398fb3c146"} 0
etcd_network_active_peers{Local="8e9e05c52164694d",Remote="1"} 2
# TYPE etcd_network_client_grpc_received_bytes_total counter
etcd_network_client_grpc_received_bytes_total 139
# TYPE etcd_network_peer_round_trip_time_seconds histogram
etcd_network_peer_round_trip_time_seconds_bucket{To="91bc3c398fb3c146",le="0.0001"} 4
etcd_network_peer_round_trip_time_seconds_sum{To="91bc3c398fb3c146"} 0.001
etcd_network_peer_round_trip_time_seconds_count{To="91bc3c398fb3c146"} 4
`;

test('only peers with a live connection are active, and no digit of an ID is lost', () => {
  expect(parseMemberMetrics(page)).toMatchObject({ local: 0x8e9e05c52164694dn, active: [0xfd422379fda50e48n, 1n] });
});

test('its probes of each peer are counted', () => {
  expect(parseMemberMetrics(page).probes).toEqual([{ peer: 0x91bc3c398fb3c146n, count: 4 }]);
});

test('a member alone has no such lines', () => {
  expect(parseMemberMetrics('etcd_server_has_leader 1\n')).toEqual({ active: [], probes: [] });
});

test('how many raft snapshots were written', () => {
  const told = parseMemberMetrics('etcd_debugging_snap_save_total_duration_seconds_count 3\n');
  expect(told.raftSnapshots).toBe(3);
});

test('the most memory that Go has needed', () => {
  expect(parseMemberMetrics('go_memstats_sys_bytes 2.9e+07\n').peakMemory).toBe(29_000_000);
});

test('its latest revision, and up to which one old values are deleted', () => {
  const told = parseMemberMetrics(
    'etcd_debugging_mvcc_compact_revision 1.2345678e+07\netcd_debugging_mvcc_current_revision 1.2345679e+07\n',
  );
  expect(told).toMatchObject({ compactRevision: 12_345_678, revision: 12_345_679 });
});

test('a member without any committed entry has an empty log', () => {
  expect(parseMemberMetrics('etcd_server_proposals_committed_total 0\n').hasEmptyLog).toBe(true);
  expect(parseMemberMetrics('etcd_server_proposals_committed_total 4\n')).not.toHaveProperty('hasEmptyLog');
});

test('the cluster version, by its minor, once it is decided', () => {
  expect(parseClusterVersion('{"etcdserver":"3.7.3","etcdcluster":"3.6.0","storage":"3.6.0"}')).toBe('3.6');
  expect(parseClusterVersion('{"etcdserver":"3.4.31","etcdcluster":"3.4.0"}')).toBe('3.4');
  expect(
    parseClusterVersion('{"etcdserver":"3.6.16","etcdcluster":"not_decided","storage":"unknown"}'),
  ).toBeUndefined();
});

test('a new member has data, and waits for its requests in the raft log', () => {
  const applied = 'etcd_server_proposals_applied_total 1.2345678e+07\n';
  const pending = (count: number) => `etcd_server_proposals_pending ${String(count)}\n`;
  expect(parseJoinProgress(`etcd_server_proposals_applied_total 0\n${pending(1)}`)).toEqual({
    applied: 0,
    isWaiting: true,
    isCopying: false,
  });
  const later = { applied: 12_345_678, isCopying: false };
  expect(parseJoinProgress(applied + pending(1))).toEqual({ ...later, isWaiting: true });
  expect(parseJoinProgress(applied + pending(0))).toEqual({ ...later, isWaiting: false });
});

test.each([
  ['etcd_network_snapshot_receive_inflights_total{From="8e9e05c52164694d"} 1', true],
  ['etcd_server_snapshot_apply_in_progress_total 1', true],
  ['etcd_network_snapshot_receive_inflights_total{From="8e9e05c52164694d"} 0', false],
])('a new member copies the data of the leader: %s', (line, isCopying) => {
  expect(parseJoinProgress(`etcd_server_proposals_applied_total 0\n${line}\n`)).toMatchObject({
    applied: 0,
    isCopying,
  });
});

async function metricsServer(answer: RequestListener) {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const metricsPort = typeof address === 'object' && address !== null ? address.port : 0;
  return { server, at: { host: '127.0.0.1', serverName: 'a', port: 1, metricsPort } };
}

test('an endless answer of a member is refused', async () => {
  const more = Buffer.alloc(65_536, '#');
  const { server, at } = await metricsServer((_, answer) => answer.on('drain', () => answer.write(more)).write(more));
  await expect(fetchJoinProgress(at, 20_000)).rejects.toThrow('the answer has more than 4 MiB');
  server.close().closeAllConnections();
});

test('only the metrics listener says why a member answers no client', async () => {
  let page = 'etcd_disk_defrag_inflight 1\netcd_server_has_leader 0\n';
  const { server, at } = await metricsServer((_, answer) => answer.end(page));
  const etcd = createEtcd();
  expect((await etcd.whySilent(at)).cause).toBe('Defragmenting');
  page = 'etcd_disk_defrag_inflight 0\netcd_server_has_leader 0\n';
  expect((await etcd.whySilent(at)).cause).toBe('NoLeader');
  page = 'etcd_disk_defrag_inflight 0\netcd_server_has_leader 1\n';
  expect((await etcd.whySilent(at)).cause).toBeUndefined();
  server.close();
  await once(server, 'close');
  expect((await etcd.whySilent(at)).cause).toBeUndefined();
  etcd.close();
});

test('before 3.4.18, a member defragments while such a call has not ended', async () => {
  const labels = 'grpc_method="Defragment",grpc_service="etcdserverpb.Maintenance",grpc_type="unary"';
  const after = (started: number) => `grpc_server_handled_total{grpc_code="OK",${labels}} 2
grpc_server_handled_total{grpc_code="Unknown",${labels}} 1
grpc_server_started_total{${labels}} ${String(started)}
grpc_server_started_total{grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"} 7
`;
  let page = after(4);
  const { server, at } = await metricsServer((_, answer) => answer.end(page));
  const etcd = createEtcd();
  expect((await etcd.whySilent(at)).cause).toBe('Defragmenting');
  page = after(3);
  expect((await etcd.whySilent(at)).cause).toBeUndefined();
  server.close();
  etcd.close();
});

test('a member whose metrics listener refuses connections is about to start, and one without metrics says nothing', async () => {
  const { server, at } = await metricsServer((_, answer) => answer.writeHead(500).end());
  const etcd = createEtcd();
  expect(await etcd.progress(at)).toBeUndefined();
  server.close();
  await once(server, 'close');
  expect(await etcd.progress(at)).toEqual({ applied: 0, isWaiting: false, isCopying: false });
  etcd.close();
});
