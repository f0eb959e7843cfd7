// What stops the agent, as an answer to the operator.
import { EtcdError, StoreError, type StoreCode } from '../errors.ts';
import type { Answer, FailureReason } from './protocol/task.ts';

/** An end that the operator has a reason for. */
export class Failure extends Error {
  override readonly name = 'Failure';
  readonly reason: FailureReason;
  constructor(reason: FailureReason, message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }
}

/** For `catch`: an error of the store becomes a value. */
export function storeError(error: unknown): StoreError {
  if (error instanceof StoreError) return error;
  throw error;
}

/** For `catch`: only a refusal of the store becomes a value. */
export function refusal(error: unknown): StoreError {
  if (error instanceof StoreError && error.code === 'Refused') return error;
  throw error;
}

/** Without the last full stop. */
export const wordsOf = (error: unknown): string =>
  (error instanceof Error ? error.message : String(error)).replace(/[\s.]+$/, '');

/** The kubelet keeps 4,096 bytes of the answer. */
const longest = 1_000;

export function answerTo(error: unknown): Answer {
  const [reason, message] = reasonAndMessage(error);
  return { ok: false, reason, message: message.slice(0, longest) };
}

/** With a whole sentence for the status. */
function reasonAndMessage(error: unknown): readonly [FailureReason, string] {
  if (error instanceof Failure) return [error.reason, error.message];
  const words = wordsOf(error);
  if (error instanceof StoreError) return [storeReasons[error.code], `The store cannot be used: ${words}.`];
  // Before the stream begins. Another member possibly can.
  if (error instanceof EtcdError) return ['MemberChanged', `The member cannot give a snapshot: ${words}.`];
  return ['SnapshotInterrupted', `The agent failed: ${words}.`];
}

const storeReasons: Readonly<Record<StoreCode, FailureReason>> = {
  Unreachable: 'StoreUnreachable',
  Refused: 'StoreRefused',
  NotFound: 'StoreRefused',
  // The next attempt uses another name.
  Exists: 'SnapshotInterrupted',
};
