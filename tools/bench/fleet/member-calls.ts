// A fake member's handlers for the etcd API calls that creation, repair and observation need.
import {
  create,
  fromBinary,
  toBinary,
  type DescMessage,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf';
import type { Endpoint, Etcd, EtcdResponseHeader, MemberListEntry } from '../../../src/etcd/etcd.ts';
import { Cluster, KV, Maintenance } from '../../../src/etcd/gen/rpc_pb.ts';

/** A fake member's handler for one gRPC method of etcd, and whether that method changes the cluster. */
interface RpcHandler {
  readonly isChange: boolean;
  readonly answer: (etcd: Etcd, at: Endpoint, request: Uint8Array) => Promise<Uint8Array>;
}

/**
 * Builds the method path and the handler for a read-only gRPC call to a fake member, with protobuf decoding and
 * encoding.
 */
function readHandler<I extends DescMessage, O extends DescMessage>(
  { name, parent, input, output }: DescMethodUnary<I, O>,
  answerTo: (etcd: Etcd, at: Endpoint, request: MessageShape<I>) => Promise<MessageInitShape<O>>,
): [string, RpcHandler] {
  const answer: RpcHandler['answer'] = async (etcd, at, request) =>
    toBinary(output, create(output, await answerTo(etcd, at, fromBinary(input, request))));
  return [`/${parent.typeName}/${name}`, { isChange: false, answer }];
}

/** Like `readHandler`, for an RPC that changes the membership or the leader: the server then calls `onChange`. */
const writeHandler: typeof readHandler = (method, answerTo) => {
  const [path, call] = readHandler(method, answerTo);
  return [path, { ...call, isChange: true }];
};

/** Converts the fake etcd's response header to the fields of the protobuf message. */
const headerOf = ({ clusterID, memberID, revision, raftTerm }: EtcdResponseHeader) => ({
  clusterId: clusterID,
  memberId: memberID,
  revision,
  raftTerm,
});

/** Converts an entry of the fake etcd's member list to the fields of the protobuf message. */
const memberOf = ({ id, peerURLs, clientURLs, ...others }: MemberListEntry) => ({
  ...others,
  ID: id,
  peerURLs: [...peerURLs],
  clientURLs: [...clientURLs],
});

/** Builds a gRPC response with only the fake member's current header. */
const responseWithHeader = async (etcd: Etcd, at: Endpoint) => ({ header: headerOf((await etcd.status(at)).header) });

/** Builds a gRPC response with the fake member's current header and this member list. */
const responseWithMembers = async (etcd: Etcd, at: Endpoint, members: readonly MemberListEntry[]) => ({
  ...(await responseWithHeader(etcd, at)),
  members: members.map(memberOf),
});

/** A fake member's handlers for the etcd API, by gRPC method path. */
export const rpcHandlers: ReadonlyMap<string, RpcHandler> = new Map([
  readHandler(KV.method.range, async (etcd, at) => etcd.members(at).then(() => responseWithHeader(etcd, at))),
  readHandler(Maintenance.method.status, async (etcd, at) => {
    const { header, alarms: _, ...others } = await etcd.status(at);
    return { ...others, header: headerOf(header), raftTerm: header.raftTerm };
  }),
  readHandler(Maintenance.method.hashKV, async (etcd, at, { revision }) => {
    const { hash, compactRevision } = await etcd.hashKV(at, revision);
    return { ...(await responseWithHeader(etcd, at)), hash, compactRevision };
  }),
  readHandler(Cluster.method.memberList, async (etcd, at) => responseWithMembers(etcd, at, await etcd.members(at))),
  writeHandler(Cluster.method.memberAdd, async (etcd, at, { peerURLs: [peerURL = ''] }) => {
    const { member, members } = await etcd.addLearner(at, peerURL);
    return { ...(await responseWithMembers(etcd, at, members)), member: memberOf(member) };
  }),
  writeHandler(Cluster.method.memberPromote, async (etcd, at, { ID }) =>
    responseWithMembers(etcd, at, await etcd.promote(at, ID)),
  ),
  writeHandler(Cluster.method.memberRemove, async (etcd, at, { ID }) =>
    responseWithMembers(etcd, at, await etcd.removeMember(at, ID)),
  ),
  writeHandler(Maintenance.method.moveLeader, async (etcd, at, { targetID }) =>
    etcd.moveLeader(at, targetID).then(() => responseWithHeader(etcd, at)),
  ),
]);

/** Pads the metrics page to about a real member's size, because the operator searches all of it. */
const paddingMetrics = 'grpc_server_handled_total{grpc_code="OK",grpc_method="Range",grpc_type="unary"} 0\n'.repeat(
  1500,
);

/** Renders a fake member's Prometheus metrics page: active peers, leader and proposals, padded to a realistic size. */
export async function metricsPage(etcd: Etcd, at: Endpoint, memberID: bigint): Promise<string> {
  const [{ active }, progress, { cause: silence }] = await Promise.all([
    etcd.metrics(at),
    etcd.progress(at),
    etcd.whySilent(at),
  ]);
  const lines = [
    ...active.map(
      (peer) => `etcd_network_active_peers{Local="${memberID.toString(16)}",Remote="${peer.toString(16)}"} 1`,
    ),
    `etcd_server_has_leader ${silence === 'NoLeader' ? 0 : 1}`,
    `etcd_server_proposals_applied_total ${progress?.applied ?? 0}`,
    `etcd_server_proposals_pending ${progress?.isWaiting === true ? 1 : 0}`,
  ];
  return `${lines.join('\n')}\n${paddingMetrics}`;
}
