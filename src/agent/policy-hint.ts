// Recognizes the errors that a NetworkPolicy causes. Network plugins drop or reject what a policy does not allow, so an
// agent cannot tell a policy from a server that is down.
import { EtcdError, type EtcdCode } from '../errors.ts';
import { isUnanswered } from '../stores/failures.ts';

const unansweredEtcdCodes: readonly EtcdCode[] = ['Unavailable', 'ConnectionRefused', 'DeadlineExceeded'];

/**
 * The clause that names a NetworkPolicy if a member or a store gave no answer, and otherwise nothing. It belongs before
 * the text of the error, because the status cuts the end of a long message.
 */
export function policyHint(error: unknown): string {
  const isSilent = error instanceof EtcdError ? unansweredEtcdCodes.includes(error.code) : isUnanswered(error);
  return isSilent ? ', possibly because of a NetworkPolicy' : '';
}
