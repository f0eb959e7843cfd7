// What an observation has read from etcd.
import type { MemberAnswer, ObservedMembership } from '../observed/answer.ts';

/** The status answers of all queried etcd members, and the membership list, from one observation. */
export interface EtcdReads {
  /** By member name. Only members whose container runs are asked. */
  readonly answers: Readonly<Record<string, MemberAnswer>>;
  readonly membership: ObservedMembership;
}
