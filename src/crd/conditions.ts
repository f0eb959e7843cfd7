// Conditions of all our kinds. Pure.
import type { KubeObject } from '../kube/objects.ts';
import { truncated } from '../values/sentence.ts';
import { rfc3339 } from '../values/time.ts';
import type { Condition } from './schema/status.ts';

export type Verdict = Pick<Condition, 'status' | 'reason' | 'message'>;

type Reported = KubeObject & { readonly status?: { readonly conditions?: readonly Condition[] } | undefined };

/** A condition with its transition time, which stays while the status is the same. `now` is in milliseconds. */
export function dated(object: Reported, now: number, type: string, verdict: Verdict): Condition {
  const before = object.status?.conditions?.find((c) => c.type === type);
  const since = before?.status === verdict.status ? before.lastTransitionTime : rfc3339(now);
  const generation = object.metadata?.generation;
  return {
    type,
    ...verdict,
    message: truncated(verdict.message, 4096),
    lastTransitionTime: since,
    ...(generation === undefined ? {} : { observedGeneration: generation }),
  };
}
