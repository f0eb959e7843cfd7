// Whether the sidecars of a member work. They have no probes, so one that crashes at its start is Ready for a moment,
// and only time shows that it works. Pure.
import { podStartTimeoutMs } from '../../../values/platform-times.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import type { SidecarFacts } from '../observed/sidecars.ts';

/** How long a sidecar must run before the next member gets it. */
const minRunMs = 15_000;
/** How long a sidecar must run to have left its crash loop. */
const recoveredAfterMs = 60_000;

const hasRunFor = ({ now }: Observed, { runningSince }: SidecarFacts, ms: number): boolean =>
  runningSince !== undefined && Math.abs(now - runningSince) >= ms;

/** The first sidecar of the member that cannot start, or is in a crash loop. */
export function failingSidecarOf(o: Observed, { pod }: ObservedMember): SidecarFacts | undefined {
  if (pod?.deleting !== false) return undefined;
  const isStartOverdue = o.now - (pod.createdAt ?? 0) >= podStartTimeoutMs;
  return pod.sidecars?.find(
    (each) =>
      each.problem !== undefined && (each.timedOut !== true || isStartOverdue) && !hasRunFor(o, each, recoveredAfterMs),
  );
}

/** The first sidecar of the member that fails, or has not run for long enough to tell. */
export const unprovenSidecarOf = (o: Observed, m: ObservedMember): SidecarFacts | undefined =>
  failingSidecarOf(o, m) ?? m.pod?.sidecars?.find((each) => !hasRunFor(o, each, minRunMs));

export const areSidecarsProven = (o: Observed, m: ObservedMember): boolean => unprovenSidecarOf(o, m) === undefined;

/** Says what is wrong with a sidecar of the member, as a part of a sentence. */
export function describeFailingSidecar(o: Observed, m: ObservedMember): string | undefined {
  const sidecar = failingSidecarOf(o, m);
  return sidecar && `its sidecar ${sidecar.name} fails: ${sidecar.problem ?? ''}`;
}

/** Says why the sidecars of the member are not proven yet, as a part of a sentence. */
export function describeUnprovenSidecar(o: Observed, m: ObservedMember): string | undefined {
  const sidecar = unprovenSidecarOf(o, m);
  return (
    describeFailingSidecar(o, m) ??
    (sidecar && `its sidecar ${sidecar.name} has not run for ${String(minRunMs / 1000)} s yet`)
  );
}
