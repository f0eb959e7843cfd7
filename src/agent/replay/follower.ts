// One member as its feeder sees it: what the member has said, and the messages that are under way to it.
// At most one heartbeat and one other message are under way, so a member that hangs costs no memory.
import { MessageType, type RaftMessage } from '../../etcd/gen/raft_pb.ts';
import { errorClause } from '../failure.ts';
import type { LogPosition } from './common-log.ts';
import { totalBytes } from '../../etcd/byte-writer.ts';
import type { PeerMemberList, OutgoingRaftMessage, RaftTransport } from './raft-transport.ts';

/**
 * How long the feeder waits for a member's answer before it resends a raft message. A message that was received can
 * still get lost, as can its answer.
 */
const resendIntervalMs = 1_000;

/**
 * After so long without a raft message, a member counts as silent. Longer than it waits between two requests for votes.
 */
const silenceThresholdMs = 2_500;

/** The assumed speed at which a member writes entries to its log. It answers nothing meanwhile. */
const logBytesPerMs = 5_000;

/** One etcd member as the feeder, its raft leader, tracks it: the acknowledged index, and the messages in flight. */
export class RaftFollower {
  readonly peerURL: string;
  id = 0n;
  /** The end of its log when it last asked for a vote. */
  end: LogPosition | undefined;
  /** The highest log index that it has acknowledged to this feeder. */
  confirmedIndex = 0n;
  /** Its last refusal of a message of this feeder. */
  refusal: Pick<RaftMessage, 'index' | 'rejectHint' | 'logTerm'> | undefined;
  /** Why the last request has failed. */
  error: string | undefined;
  /** The member turns this sender away. */
  isRefusing = false;
  readonly #port: RaftTransport;
  #lastMessageAt = -Infinity;
  #sent: { readonly what: object; dueAt: number } | undefined;
  /** How long the member can need to write the last message. It grows with each copy that it has received. */
  #writeAllowanceMs = 0;
  #isHeartbeatInFlight = false;
  #nextHeartbeat: OutgoingRaftMessage | undefined;

  constructor(peerURL: string, port: RaftTransport) {
    this.peerURL = peerURL;
    this.#port = port;
  }

  get isSilent(): boolean {
    const allowanceMs = this.error === undefined ? this.#writeAllowanceMs : 0;
    return performance.now() - this.#lastMessageAt > silenceThresholdMs + allowanceMs;
  }

  /**
   * Updates the state from a message of the member. `since`: the first term of this feeder. An answer with a lower term
   * was meant for an earlier one.
   */
  onMessage(message: RaftMessage, since: bigint | undefined): void {
    const { type, term, index, logTerm, reject } = message;
    this.#lastMessageAt = performance.now();
    if (type === MessageType.MSG_PRE_VOTE || type === MessageType.MSG_VOTE) this.end = { index, logTerm };
    if (type !== MessageType.MSG_APP_RESP || since === undefined || term < since) return;
    if (reject) this.refusal = message;
    else if (index > this.confirmedIndex) this.confirmedIndex = index;
  }

  async listMembers(): Promise<PeerMemberList | undefined> {
    return this.#port.members(this.peerURL).catch((error: unknown) => void (this.error = errorClause(error)));
  }

  /** Resolves to whether the member has received the message. */
  async send(message: OutgoingRaftMessage, entries?: readonly Uint8Array[]): Promise<boolean> {
    const status = await this.#port.send(this.peerURL, { ...message, to: this.id }, entries).catch(errorClause);
    this.isRefusing = typeof status === 'number' && status !== 204;
    this.error = typeof status === 'string' ? status : undefined;
    if (this.isRefusing) this.error = `the member answers with the status ${status}`;
    return status === 204;
  }

  /**
   * Sends a message, or resends it when that is due. Call it until the member has answered, with the same object `what`
   * each time.
   */
  sendIfDue(what: object, message: OutgoingRaftMessage, entries: readonly Uint8Array[] = []): void {
    const last = this.#sent;
    if (last?.what !== what) this.#writeAllowanceMs = 0;
    else if (performance.now() < last.dueAt) return;
    const sent = { what, dueAt: Infinity };
    this.#sent = sent;
    void this.send(message, entries).then((isReceived) => {
      if (isReceived) this.#writeAllowanceMs += totalBytes(entries) / logBytesPerMs;
      // After a failure, the next heartbeat is the time to try again.
      const pauseMs = isReceived ? resendIntervalMs + this.#writeAllowanceMs : resendIntervalMs / 10;
      return (sent.dueAt = performance.now() + pauseMs);
    });
  }

  /** Sends a heartbeat, or queues it in place of the one that waited. Undefined: none follows. */
  sendHeartbeat(message: OutgoingRaftMessage | undefined): void {
    this.#nextHeartbeat = this.#isHeartbeatInFlight ? message : undefined;
    if (this.#isHeartbeatInFlight || message === undefined) return;
    this.#isHeartbeatInFlight = true;
    void this.send(message).then(() => {
      this.#isHeartbeatInFlight = false;
      return this.sendHeartbeat(this.#nextHeartbeat);
    });
  }
}
