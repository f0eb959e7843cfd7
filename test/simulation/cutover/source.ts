// The model of the source: a revision, alarms and roles. test/contract/standby/etcd-fence.contract.ts tests the fence
// against real etcd.
import { create, fromJson, toJsonString, type JsonObject } from '@bufbuild/protobuf';
import type { FenceTarget } from '../../../src/agent/history/fence.ts';
import { EtcdError } from '../../../src/errors.ts';
import { KV } from '../../../src/etcd/gen/rpc_pb.ts';

/** The name of a gRPC method, and the fields of its request as JSON. */
export interface SourceRequest {
  readonly method: string;
  readonly action?: 'ACTIVATE' | 'DEACTIVATE';
  readonly memberID?: string;
  readonly name?: string;
  readonly role?: string;
}

export class SimulatedSource {
  /** Of the last acknowledged write. */
  revision = 100n;
  isStopped = false;
  /** The decimal IDs in the alarms CORRUPT. */
  readonly alarms = new Set<string>();
  readonly roles = new Set<string>();

  get isWritable(): boolean {
    return !this.isStopped && this.alarms.size === 0;
  }

  handle(request: SourceRequest): JsonObject {
    const handler = this.#handlers[request.method];
    if (handler === undefined) throw new Error(`${request.method} is not simulated`);
    return handler(request);
  }

  readonly #handlers: Readonly<Record<string, (request: SourceRequest) => JsonObject>> = {
    Range: () => ({ header: { revision: String(this.revision) } }),
    DeleteRange: () => (this.isWritable ? {} : refuse('corrupt cluster')),
    Alarm: ({ action, memberID = '0' }) => {
      if (action === 'ACTIVATE') this.alarms.add(memberID);
      if (action === 'DEACTIVATE') this.alarms.delete(memberID);
      return { alarms: [...this.alarms].map((id) => ({ memberID: id, alarm: 'CORRUPT' })) };
    },
    RoleList: () => ({ roles: [...this.roles] }),
    RoleAdd: ({ name = '' }) => {
      if (this.roles.has(name)) refuse('role name already exists');
      this.roles.add(name);
      return {};
    },
    RoleDelete: ({ role = '' }) => (this.roles.delete(role) ? {} : refuse('role name not found')),
  };
}

function refuse(message: string): never {
  throw new EtcdError('Refused', message);
}

/** A connection for the real code of the fence, which passes each request to `send`. */
export function sourceConnection(send: (request: SourceRequest) => Promise<JsonObject>): FenceTarget & Disposable {
  const call: ReturnType<FenceTarget['call']> = {
    async sendUnary({ name: method, input, output }, request) {
      return fromJson(output, await send({ method, ...JSON.parse(toJsonString(input, create(input, request))) }));
    },
    linearizableRead: async () => (await call.sendUnary(KV.method.range, {})).header?.revision ?? 0n,
  };
  return { call: () => call, [Symbol.dispose]: () => undefined };
}
