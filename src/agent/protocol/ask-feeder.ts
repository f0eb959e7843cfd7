// The operator's client for the feeder: reads its state, and sends it orders.
import { EtcdError } from '../../errors.ts';
import { boundedText } from '../../etcd/bounded-text.ts';
import type { AddressedOrder, FeederState } from './feed-task.ts';
import { securedRequest, type FeederAt } from './secured.ts';

export type { FeederAt };

/** Reads a feeder's state, or sends it an order. Both throw an EtcdError with the code Unavailable. An order has possibly arrived all the same. */
export interface Feeders {
  state(at: FeederAt): Promise<FeederState>;
  order(at: FeederAt, order: AddressedOrder): Promise<FeederState>;
}

export const feeders: Feeders = {
  state: (at) => ask(at, '/state', 2_000),
  order: (at, order) => ask(at, '/order', 4_000, JSON.stringify(order)),
};

async function ask(at: FeederAt, path: string, milliseconds: number, body?: string): Promise<FeederState> {
  const signal = AbortSignal.timeout(milliseconds);
  try {
    const answer = await securedRequest(at, path, signal, body);
    const said = await boundedText(answer);
    if (answer.statusCode !== 200) throw new Error(said);
    return JSON.parse(said);
  } catch (error) {
    const { code, message } = Object(error);
    const words = signal.aborted ? 'no answer within the deadline' : (code ?? message);
    throw new EtcdError('Unavailable', `the feeder at ${at.host}: ${words}`, { cause: error });
  }
}
