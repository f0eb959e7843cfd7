// The user's extraArgs under the names that each version has, so that one spec works before and after an upgrade. Pure.
// etcd does not start with an unknown argument. So the operator leaves out what a version does not have, and reports
// it.
import { normalizeArgumentName, isDeniedArgument } from './denied-arguments.ts';
import { isVersionAtLeast } from './versions.ts';

/** The user's extraArgs, translated for one etcd version. */
export interface ExtraArguments {
  readonly args: Readonly<Record<string, string>>;
  /** Arguments whose name differs by minor, under the name in this version. */
  readonly renamed: Readonly<Record<string, string>>;
  /** Arguments that this version has as feature gates, such as `LeaseCheckpoint=true`. */
  readonly gates: readonly string[];
  /** One sentence for each argument that was left out. */
  readonly unsupported: readonly string[];
}

/**
 * Translates the user's extra etcd flags to the flag names and feature gates of one etcd version, and lists the
 * unsupported ones.
 */
export function translateExtraArguments(version: string, extra: Readonly<Record<string, string>>): ExtraArguments {
  const args: Record<string, string> = {};
  const renamed: Record<string, string> = {};
  const gated: GateArgument[] = [];
  const unsupported: string[] = [];
  for (const [given, value] of Object.entries(extra)) {
    const found = resolveArgument(version, given);
    if ('refusal' in found) unsupported.push(found.refusal);
    else if ('renamed' in found) renamed[found.renamed] = value;
    else if ('gate' in found) gated.push({ given, gate: found.gate, value });
    else args[found.name] = value;
  }
  const { gates, refusals } = toFeatureGates(gated);
  return { args, renamed, gates, unsupported: [...unsupported, ...refusals] };
}

/** What one extra argument becomes in an etcd version: the same flag, a renamed flag, a feature gate, or a refusal. */
type ResolvedArgument =
  | { readonly name: string }
  | { readonly renamed: string }
  | { readonly gate: string }
  | { readonly refusal: string };

/** An extra argument that this etcd version takes as a feature gate. */
interface GateArgument {
  readonly given: string;
  readonly gate: string;
  readonly value: string;
}

const goTruePattern = /^(1|t|T|true|True|TRUE)$/;
const goFalsePattern = /^(0|f|F|false|False|FALSE)$/;

/**
 * Converts extraArgs to etcd feature gates, with a refusal message for each one that would keep etcd from starting.
 * Only true and false pass as values: all gates share one environment variable, which no other text may reach.
 */
function toFeatureGates(gated: readonly GateArgument[]): {
  readonly gates: readonly string[];
  readonly refusals: readonly string[];
} {
  const valid = gated.filter(({ value }) => goTruePattern.test(value) || goFalsePattern.test(value));
  const states = new Map(valid.map(({ gate, value }) => [gate, goTruePattern.test(value)]));
  const refusals = gated
    .filter((each) => !valid.includes(each))
    .map(({ given }) => `"${given}" in etcd.extraArgs must be true or false: left out.`);
  if (states.get('LeaseCheckpointPersist') === true && states.get('LeaseCheckpoint') !== true) {
    states.delete('LeaseCheckpointPersist');
    refusals.push('"enable-lease-checkpoint-persist" in etcd.extraArgs needs "enable-lease-checkpoint": left out.');
  }
  return { gates: [...states].map(([gate, isOn]) => `${gate}=${String(isOn)}`), refusals };
}

/** Decides under which name this etcd version gets an extra argument, or why it does not get it. */
function resolveArgument(version: string, given: string): ResolvedArgument {
  if (isDeniedArgument(given)) {
    return {
      refusal: `etcd does not get the argument "${given}": the operator sets it itself, or it endangers data.`,
    };
  }
  const name = normalizeArgumentName(given);
  const stem = name.replace(/^experimental-/, '');
  const life = Object.hasOwn(argumentLifecycles, stem) ? argumentLifecycles[stem] : undefined;
  if (life !== undefined) return resolveVersionedArgument(stem, life, version);
  const gone = name !== stem && isVersionAtLeast(version, '3.7.0');
  return gone ? { refusal: `etcd ${version} has no experimental arguments: "${name}" is left out.` } : { name };
}

/** Resolves an extra argument whose name or existence depends on the etcd version. */
function resolveVersionedArgument(
  stem: string,
  { experimental, plain, until, gate }: ArgumentLifecycle,
  version: string,
): ResolvedArgument {
  const since = (start: string | undefined) => start !== undefined && isVersionAtLeast(version, start);
  if (gate !== undefined && since('3.7.0')) return { gate };
  if (since(until)) return { refusal: `etcd has no "${stem}" from ${until ?? ''} on: left out for ${version}.` };
  if (since(plain)) return { renamed: stem };
  if (since(experimental)) return { renamed: `experimental-${stem}` };
  return { refusal: `etcd has no "${stem}" before ${experimental ?? plain ?? ''}: left out for ${version}.` };
}

/**
 * The etcd versions in which a flag appears as `experimental-…`, gets its plain name, and is removed, and its name as a
 * feature gate.
 */
interface ArgumentLifecycle {
  readonly experimental?: string;
  readonly plain?: string;
  readonly until?: string;
  /** Its name from 3.7 on, where it is a feature gate. */
  readonly gate?: string;
}

/**
 * For each etcd flag that is allowed in extraArgs and differs by version: the versions that introduce, rename or remove
 * it.
 */
export const argumentLifecycles: Readonly<Record<string, ArgumentLifecycle>> = {
  'backend-bbolt-freelist-type': { experimental: '3.4.0', plain: '3.5.0' },
  'bootstrap-defrag-threshold-megabytes': { experimental: '3.5.0', plain: '3.6.0' },
  'compaction-batch-limit': { experimental: '3.4.0', plain: '3.6.0' },
  'compaction-sleep-interval': { experimental: '3.5.16', plain: '3.6.0' },
  'distributed-tracing-address': { experimental: '3.5.0', plain: '3.6.0' },
  'distributed-tracing-instance-id': { experimental: '3.5.0', plain: '3.6.0' },
  'distributed-tracing-sampling-rate': { experimental: '3.5.0', plain: '3.6.0' },
  'distributed-tracing-service-name': { experimental: '3.5.0', plain: '3.6.0' },
  'enable-distributed-tracing': { experimental: '3.5.0', plain: '3.6.0' },
  'memory-mlock': { experimental: '3.5.0', plain: '3.6.0' },
  'snapshot-catchup-entries': { experimental: '3.5.0', plain: '3.6.0' },
  'warning-apply-duration': { experimental: '3.4.16', plain: '3.6.0' },
  'warning-unary-request-duration': { plain: '3.6.0' },
  'watch-progress-notify-interval': { experimental: '3.4.0', plain: '3.6.0' },
  'enable-lease-checkpoint': { experimental: '3.4.0', gate: 'LeaseCheckpoint' },
  'enable-lease-checkpoint-persist': { experimental: '3.4.20', gate: 'LeaseCheckpointPersist' },
  'stop-grpc-service-on-defrag': { experimental: '3.5.14', gate: 'StopGRPCServiceOnDefrag' },
  'txn-mode-write-with-shared-buffer': { experimental: '3.5.0', gate: 'TxnModeWriteWithSharedBuffer' },
  'enable-log-rotation': { plain: '3.5.0' },
  'log-format': { plain: '3.6.0' },
  'log-rotation-config-json': { plain: '3.5.0' },
  'max-concurrent-streams': { plain: '3.4.20' },
  'raft-read-timeout': { plain: '3.5.0' },
  'raft-write-timeout': { plain: '3.5.0' },
  'socket-reuse-address': { plain: '3.5.0' },
  'socket-reuse-port': { plain: '3.5.0' },
  debug: { plain: '3.4.0', until: '3.5.0' },
  'log-output': { plain: '3.4.0', until: '3.5.0' },
  'log-package-levels': { plain: '3.4.0', until: '3.5.0' },
};
