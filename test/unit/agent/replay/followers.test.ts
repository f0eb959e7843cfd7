// What a feeder concludes from a message at the ports of its votes. The member is an HTTP server with the two paths
// that a feeder uses.
import { EventEmitter, once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { expect, test } from '@jest/globals';
import { FollowerGroup } from '../../../../src/agent/replay/followers.ts';
import { encodeRaftMessage, type OutgoingRaftMessage } from '../../../../src/agent/replay/raft-transport.ts';
import { MessageType } from '../../../../src/etcd/gen/raft_pb.ts';
import { freePorts } from '../../../support/environments/local-etcd.ts';

const memberID = 1n;
const voteID = 2n;
const clusterID = 'c1';
const firstTerm = (1n << 24n) + 1n;
const append = { type: MessageType.MSG_APP, term: firstTerm + 1n };
const preVote = { type: MessageType.MSG_PRE_VOTE, term: 2n };

/** A feeder in its first term, with one member. */
async function leading() {
  const [peerURL = '', ownURL = ''] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const requests = new EventEmitter<Record<string, [IncomingMessage, ServerResponse]>>();
  const member = createServer((request, response) => requests.emit(request.url ?? '', request, response));
  await once(member.listen(Number(new URL(peerURL).port), '127.0.0.1'), 'listening');
  const stopping = new AbortController().signal;
  const followers = new FollowerGroup(
    { peerURLs: [peerURL], ownURLs: [ownURL], number: 1, stopping, patienceMs: 2_000 },
    () => undefined,
  );
  await followers.port.listen();
  const listed = [
    { id: Number(memberID), peerURLs: [peerURL] },
    { id: Number(voteID), peerURLs: [ownURL] },
  ];
  const list = (response: ServerResponse, hasVote: boolean) =>
    response.writeHead(200, { 'x-etcd-cluster-id': clusterID }).end(JSON.stringify(listed.slice(0, hasVote ? 2 : 1)));
  const answerLists = (hasVote: boolean) =>
    requests.removeAllListeners('/members').on('/members', (_, response) => list(response, hasVote));
  answerLists(true);
  await followers.verifyMembership();
  followers.startNewTerm();
  return {
    followers,
    requests,
    list,
    answerLists,
    /** Resolves when the feeder has handled the message. */
    async post(message: OutgoingRaftMessage, headers = {}): Promise<void> {
      const body = Buffer.from(encodeRaftMessage({ from: memberID, to: voteID, ...message }));
      await fetch(`${ownURL}/raft`, { method: 'POST', body, headers: { 'x-etcd-cluster-id': clusterID, ...headers } });
    },
    [Symbol.dispose]() {
      followers[Symbol.dispose]();
      member.close().closeAllConnections();
    },
  };
}

test.each([
  ['an append', append],
  ['a heartbeat', { ...append, type: MessageType.MSG_HEARTBEAT }],
  ['an append in the term of a later feeder', { ...append, term: 1n << 40n }],
])('%s is a takeover only if the member has removed a vote', async (_, message) => {
  using copy = await leading();
  await copy.post(message);
  expect(await copy.followers.verifyMembership()).toBe(true);
  expect(copy.followers.fatalError).toBeUndefined();
  copy.answerLists(false);
  // A leader repeats its message.
  const ended = copy.followers.waitUntil(
    () => false,
    () =>
      void copy.post(message).then(
        () => copy.followers.wake(),
        () => undefined,
      ),
  );
  await expect(ended).rejects.toMatchObject({ why: 'TakenOver' });
});

test('a member list from before the message of a leader allows no new term', async () => {
  using copy = await leading();
  copy.requests.removeAllListeners('/members');
  const asked = once(copy.requests, '/members');
  const allowsTerm = copy.followers.verifyMembership();
  const [, response] = await asked;
  await copy.post(append);
  copy.list(response, true);
  expect(await allowsTerm).toBe(false);
});

test.each([
  ['another cluster', preVote, { 'x-etcd-cluster-id': 'other' }],
  ['a sender that is no member', { ...preVote, from: 9n }, {}],
  ['an unconfirmed leader', append, {}],
])('the feeder does not repeat the headers of %s', async (_, message, headers) => {
  using copy = await leading();
  await copy.post(preVote, { 'x-server-version': '3.6.18' });
  await copy.post(message, { 'x-server-version': '2.0.0', ...headers });
  const received = once(copy.requests, '/raft');
  const sent = copy.followers.all[0]?.send({});
  const [request, response] = await received;
  response.writeHead(204).end();
  await sent;
  expect(request.headers).toMatchObject({ 'x-etcd-cluster-id': clusterID, 'x-server-version': '3.6.18' });
});
