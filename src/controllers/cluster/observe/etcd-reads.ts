// What an observation has read from etcd.
import type { MemberAnswer, ObservedMembership } from '../observed/answer.ts';

/** The answers of the members, and the membership list. */
export interface EtcdReads {
  /** By member name. Only members whose container runs are asked. */
  readonly answers: Readonly<Record<string, MemberAnswer>>;
  readonly membership: ObservedMembership;
}
