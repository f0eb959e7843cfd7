// The operator's client for the feeder: reads its state, and sends it orders.
import { EtcdError } from '../../errors.ts';
import { readBoundedText } from '../../etcd/bounded-text.ts';
import type { AddressedOrder, FeederState } from './feed-task.ts';
import { pskRequest, type FeederEndpoint } from './psk-tls.ts';

export type { FeederEndpoint };

/** Reads a feeder's state, or sends it an order. Both throw an EtcdError with the code Unavailable. An order has possibly arrived all the same. */
export interface FeederClient {
  state(at: FeederEndpoint): Promise<FeederState>;
  order(at: FeederEndpoint, order: AddressedOrder): Promise<FeederState>;
}

/** The operator's client for the feeder, the replication agent: reads its state and sends it orders over HTTPS. */
export const feederClient: FeederClient = {
  state: (at) => callFeeder(at, '/state', 2_000),
  order: (at, order) => callFeeder(at, '/order', 4_000, JSON.stringify(order)),
};

/** Sends one HTTPS request to the feeder, and parses the state in its response. */
async function callFeeder(at: FeederEndpoint, path: string, milliseconds: number, body?: string): Promise<FeederState> {
  const signal = AbortSignal.timeout(milliseconds);
  try {
    const answer = await pskRequest(at, path, signal, body);
    const said = await readBoundedText(answer);
    if (answer.statusCode !== 200) throw new Error(said);
    return JSON.parse(said);
  } catch (error) {
    const { code, message } = Object(error);
    const words = signal.aborted ? 'no answer within the deadline' : (code ?? message);
    throw new EtcdError('Unavailable', `the feeder at ${at.host}: ${words}`, { cause: error });
  }
}
