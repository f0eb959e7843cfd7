import { describe, expect, test } from '@jest/globals';
import { Client, credentials, Metadata, status } from '@grpc/grpc-js';
import { dispositionOf, EtcdError } from '../../../src/errors.ts';
import { toEtcdError } from '../../../src/etcd/grpc-errors.ts';

function said(details: string, code = status.FAILED_PRECONDITION): Error {
  return Object.assign(new Error(`${code} ${details}`), { code, details, metadata: new Metadata() });
}

describe('what etcd says decides, whatever its gRPC code', () => {
  test.each([
    ['can only promote a learner member which is in sync with leader', 'LearnerNotReady'],
    ['too many learner members in cluster', 'TooManyLearners'],
    ['member not found', 'MemberNotFound'],
    ['member ID already exist', 'PeerURLExists'],
    ['Peer URLs already exists', 'PeerURLExists'],
    ['re-configuration failed due to not enough started members', 'NotEnoughStarted'],
    ['unhealthy cluster', 'UnhealthyCluster'],
    ['no leader', 'NoLeader'],
    ['leader changed', 'NoLeader'],
    ['cluster ID mismatch', 'WrongMember'],
    ['user name is empty', 'UserRequired'],
    ['request timed out', 'DeadlineExceeded'],
    ['request timed out, possibly due to previous leader failure', 'DeadlineExceeded'],
    ['request timed out, leader transfer took too long', 'DeadlineExceeded'],
    ['rpc not supported for learner', 'Refused'],
  ])('%s: %s', (words, code) => {
    for (const grpc of [status.UNKNOWN, status.FAILED_PRECONDITION, status.UNAVAILABLE]) {
      expect(toEtcdError('promote at 10.0.0.1', said(`etcdserver: ${words}`, grpc))).toMatchObject({
        code,
        message: `promote at 10.0.0.1: ${words}`,
      });
    }
  });
});

test.each([
  [status.UNAVAILABLE, 'Unavailable'],
  [status.CANCELLED, 'Unavailable'],
  [status.DEADLINE_EXCEEDED, 'DeadlineExceeded'],
  [status.UNIMPLEMENTED, 'Refused'],
  [status.PERMISSION_DENIED, 'Refused'],
])('where the words are not known, gRPC code %d is %s', (grpc, code) => {
  expect(toEtcdError('read', said('something new', grpc)).code).toBe(code);
});

test.each([
  'etcdserver: not leader',
  'etcdserver: bad leader transferee',
  'etcdserver: too many requests',
  'etcdserver: not capable',
  'etcdserver: can only promote a learner member',
  'etcdserver: cluster version not found during downgrade',
  'etcdserver: revision of auth store is old',
  'raft proposal dropped',
  'context deadline exceeded',
])('"%s" passes by itself, so it is no lasting refusal', (words) => {
  for (const grpc of [status.UNKNOWN, status.FAILED_PRECONDITION, status.RESOURCE_EXHAUSTED])
    expect(['retry', 'observeAgain']).toContain(dispositionOf(toEtcdError('moveLeader', said(words, grpc))));
});

test('an error of ours is kept, and any other throw is adopted with its cause', () => {
  const ours = new EtcdError('WrongMember', 'x');
  expect(toEtcdError('read', ours)).toBe(ours);
  const hangUp = new Error('socket hang up');
  expect(toEtcdError('activePeers at a', hangUp)).toMatchObject({
    code: 'Unavailable',
    message: 'activePeers at a: socket hang up',
    cause: hangUp,
  });
});

test.each([
  [
    status.DEADLINE_EXCEEDED,
    'Deadline exceeded after 2.999s,name resolution: 0.003s,Waiting for LB pick',
    'no answer within the deadline',
  ],
  [
    status.UNAVAILABLE,
    'No connection established. Last error: Failed to connect (2026-11-21T08:00:00.123Z). Resolution note: ',
    'Failed to connect',
  ],
])('times in the words are left out, so that the same trouble is no news: gRPC code %d', (code, details, words) => {
  expect(toEtcdError('status at 10.0.0.1', said(details, code)).message).toBe(`status at 10.0.0.1: ${words}`);
});

describe('a host that answers that nothing listens there', () => {
  test.each([
    [
      'by gRPC',
      said(
        'No connection established. Last error: Error: connect ECONNREFUSED 10.0.0.1:2379. Resolution note: ',
        status.UNAVAILABLE,
      ),
    ],
    ['by HTTP', new Error('connect ECONNREFUSED 10.0.0.1:2381')],
  ])('is told from one that says nothing: %s', (_, error) => {
    expect(toEtcdError('status at 10.0.0.1', error)).toMatchObject({
      code: 'ConnectionRefused',
      message: expect.stringMatching(/^status at 10\.0\.0\.1: connect ECONNREFUSED /),
    });
  });
});

describe('a connection that the host accepted, and that failed because of TLS', () => {
  test.each([
    ['Failed to connect', 'Failed to connect'],
    ['Error: read ECONNRESET', 'read ECONNRESET'],
    ['Error: certificate has expired', 'certificate has expired'],
    [
      'Error: unable to verify the first certificate; if the root CA is installed locally, try running Node.js with --use-system-ca',
      'unable to verify the first certificate',
    ],
    [
      "Error [ERR_TLS_CERT_ALTNAME_INVALID]: Hostname/IP does not match certificate's altnames: Host: a",
      "Hostname/IP does not match certificate's altnames: Host: a",
    ],
    [
      'Error: Client network socket disconnected before secure TLS connection was established',
      'Client network socket disconnected before secure TLS connection was established',
    ],
  ])('%s', (cause, words) => {
    const details = `No connection established. Last error: ${cause}. Resolution note: `;
    expect(toEtcdError('status at 10.0.0.1', said(details, status.UNAVAILABLE))).toMatchObject({
      code: 'ConnectionEnded',
      message: `status at 10.0.0.1: ${words}`,
    });
  });
});

test('of an error of OpenSSL, only the reason is left', () => {
  const text =
    '40A4:error:0A000438:SSL routines:ssl3_read_bytes:tlsv1 alert internal error:ssl/record/rec.c:918:SSL alert number 80\n';
  const details = `No connection established. Last error: ${text}. Resolution note: `;
  expect(toEtcdError('status', said(details, status.UNAVAILABLE))).toMatchObject({
    code: 'ConnectionEnded',
    message: 'status: tlsv1 alert internal error',
  });
});

test.each(['before', 'after'])('a connection that closes %s the start of a call is named as such', async (when) => {
  const client = new Client('127.0.0.1:1', credentials.createInsecure());
  const same = (bytes: Buffer) => bytes;
  if (when === 'before') client.close();
  const call = new Promise((_, reject) => client.makeUnaryRequest('/a/b', same, same, Buffer.alloc(0), reject));
  client.close();
  expect(await call.catch((error: unknown) => toEtcdError('status', error))).toMatchObject({
    code: 'Unavailable',
    message: 'status: the connection has ended',
  });
});
