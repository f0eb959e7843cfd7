// What a CheckPerformance asks for, and the name of its agent. Pure.
import { durationMs } from '../../values/duration.ts';
import type { CheckNote, Fault } from './check.ts';
import type { EtcdOperationSpec } from './etcdoperation.ts';

export const usualCheck = { writesPerSecond: 150, duration: '1m' };

export interface Check {
  readonly writesPerSecond: number;
  readonly durationMs: number;
  readonly faults: readonly Fault[];
}

export function checkIn({ check: given }: EtcdOperationSpec): Check {
  const { writesPerSecond, duration: lasts, faults = [] } = { ...usualCheck, ...given };
  return { writesPerSecond, durationMs: durationMs(lasts), faults };
}

/** The name of the agent's Pod. Each operation has one name, so never two agents. */
export const checkAgentName = ({ operation, uid }: CheckNote): string => `${operation}-${uid.slice(0, 8)}`;
