// Calls to one etcd member over its JSON gateway, from inside the local cluster, where Pods can be dialled.
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { secretFieldText } from '../../src/pki/secret-data.ts';
import type { Api } from '../../test/support/e2e/api.ts';
import { secretKind } from '../../test/support/e2e/kinds.ts';
import { clientURL } from './manifests.ts';

/** The timeout of one request to etcd's JSON gateway. */
const requestTimeoutMs = 1000;
/** The pause between two attempts of `retryUntilSuccess`. */
const retryIntervalMs = 50;
/** How long `retryUntilSuccess` tries before it gives up. */
const retryTimeoutMs = 180_000;

/** An entry of the member list, as etcd's JSON gateway returns it. */
export interface ListedMember {
  /** Decimal. */
  readonly ID: string;
  readonly name?: string;
  readonly isLearner?: boolean;
  readonly peerURLs: readonly string[];
}

/** A client of the members of one cluster, with mutual TLS. It keeps its connections. */
export class Gateway {
  readonly #api: Api;
  readonly #secret: { readonly namespace: string; readonly name: string };
  #agent: Agent | undefined;

  /** `secret` has the client certificate. It is read by the first call that finds it, because a new cluster has none. */
  constructor(api: Api, secret: { readonly namespace: string; readonly name: string }) {
    this.#api = api;
    this.#secret = secret;
  }

  /** Posts a request to a member, and resolves to the response text. Throws on an HTTP error or a timeout. */
  async call(address: string, method: string, body: object = {}): Promise<string> {
    this.#agent ??= await this.#createAgent();
    const options = { method: 'POST', agent: this.#agent, signal: AbortSignal.timeout(requestTimeoutMs) };
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      request(`https://${address}:2379/v3/${method}`, options, resolve).on('error', reject).end(JSON.stringify(body));
    });
    const answered = await text(answer);
    if (answer.statusCode !== 200) throw new Error(`${method}: ${answer.statusCode} ${answered}`);
    return answered;
  }

  /** Lists the members. Linearizable, so it needs a quorum. */
  async listMembers(address: string): Promise<readonly ListedMember[]> {
    const { members }: { members: readonly ListedMember[] } = JSON.parse(
      await this.call(address, 'cluster/member/list', { linearizable: true }),
    );
    return members;
  }

  /** A linearizable read of a key that need not exist. */
  async readKey(address: string): Promise<void> {
    await this.call(address, 'kv/range', { key: Buffer.from('a key that need not exist').toString('base64') });
  }

  /** Whether the etcd member at this address reports itself as the leader. */
  async isLeader(address: string): Promise<boolean> {
    const { header, leader }: { header: { member_id: string }; leader?: string } = JSON.parse(
      await retryUntilSuccess(`the status of ${address}`, () => this.call(address, 'maintenance/status')),
    );
    return header.member_id === leader;
  }

  async #createAgent(): Promise<Agent> {
    const { data } = await this.#api.get(secretKind, this.#secret);
    const [ca, cert, key] = ['ca.crt', 'tls.crt', 'tls.key'].map((file) => secretFieldText(data, file));
    const servername = new URL(clientURL(this.#secret.namespace)).hostname;
    return new Agent({ keepAlive: true, ca, cert, key, servername });
  }
}

/** Tries again until it works: a member can be starting, or an election can be running. */
export async function retryUntilSuccess<T>(what: string, attempt: () => Promise<T>): Promise<T> {
  const deadline = Date.now() + retryTimeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > deadline) throw new Error(`${what}: not within ${retryTimeoutMs / 1000} s`, { cause: error });
      await sleep(retryIntervalMs);
    }
  }
}
