// The calls of a login. src/etcd/login.ts decides when they are made.
import { Metadata, type Client } from '@grpc/grpc-js';
import { EtcdError } from '../errors.ts';
import type { EtcdCredentials } from './credentials.ts';
import { Auth } from './gen/rpc_pb.ts';
import { toEtcdError } from './grpc-errors.ts';
import { unaryCall } from './wire.ts';

/**
 * The gRPC metadata of a request, with its auth token. `needsLeader`: the request fails at once if the member knows no
 * leader.
 */
export function grpcMetadataOf(token: string | undefined, needsLeader: boolean): Metadata {
  const metadata = new Metadata();
  if (token !== undefined) metadata.set('token', token);
  if (needsLeader) metadata.set('hasleader', 'true');
  return metadata;
}

/**
 * Logs in and returns the token. Undefined for a wrong password or a user without the role root. A learner accepts no
 * login, but a token from a voter.
 */
export async function logIn(
  member: Client,
  voter: Client | undefined,
  login: EtcdCredentials,
  deadline: number,
): Promise<string | undefined> {
  try {
    return await logInAt(member, login, deadline);
  } catch (error) {
    if (!toEtcdError('login', error).message.endsWith('rpc not supported for learner')) throw error;
    if (voter === undefined)
      throw new EtcdError('Unavailable', 'a learner accepts no login, and no voter has answered');
    return logInAt(voter, login, deadline);
  }
}

/** Authenticates at one member, and returns the token if the user has the role root. */
async function logInAt(
  client: Client,
  { user: name, password }: EtcdCredentials,
  deadline: number,
): Promise<string | undefined> {
  const options = (token?: string) => ({ deadline, metadata: grpcMetadataOf(token, true) });
  try {
    const { token } = await unaryCall(client, Auth.method.authenticate, { name, password }, options());
    const { roles } = await unaryCall(client, Auth.method.userGet, { name }, options(token));
    return roles.includes('root') ? token : undefined;
  } catch (error) {
    if (/authentication failed/.test(toEtcdError('login', error).message)) return undefined;
    throw error;
  }
}
