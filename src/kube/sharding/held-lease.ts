// One Lease, taken and renewed for one holder. Only the own clock counts, so other clocks can be wrong.
import { KubeError } from '../../errors.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { orAbsent } from '../absent.ts';
import type { Clock } from '../clock.ts';
import type { Kube, Patch } from '../kube.ts';
import { leaseKind, type Lease } from '../objects.ts';

export interface HeldLeaseOptions {
  readonly kube: Kube;
  readonly clock: Clock;
  readonly namespace: string;
  readonly name: string;
  /** The holder: two processes with the same identity both hold the Lease. */
  readonly identity: string;
  /** Others wait this long after the last renewal that they saw. */
  readonly durationMs: number;
  /** The longest duration that counts, whatever the Lease says. For a Lease that users can write. Default: no limit. */
  readonly maxDurationMs?: number;
  /** The time of day for the Lease. Renewals only need different times. */
  readonly now?: (() => Date) | undefined;
  /** What each `renew` of an existing Lease also writes. */
  readonly annotationsAt?: ((renewTime: string) => Annotations) | undefined;
}

/** The annotations in a merge patch of a Lease. A null removes the annotation. */
type Annotations = Readonly<Record<string, string | null>>;

/**
 * The Lease annotation with the text that the last holder leaves for the next one, prefixed with the time of its last
 * renewal.
 */
const handoverAnnotation = 'etcdoperator.dev/note';

/** The Lease annotation that each `change` gives a new value. So an earlier one that arrives later fails. */
const revisionAnnotation = 'etcdoperator.dev/shares-revision';

/** The timeout of a request for a Lease. A late answer is safe, because a renewal counts from when it was sent. */
export const leaseDeadlineMs = 10_000;

export class HeldLease {
  readonly #options: HeldLeaseOptions;
  /** What the last holder has left for the next one, if it released the Lease shortly before this process took it. */
  handoverState: string | undefined;
  /** The Lease as last read or written, and since when it looks like this. */
  #seen: { readonly lease: Lease; readonly at: number } | undefined;

  constructor(options: HeldLeaseOptions) {
    this.#options = options;
  }

  /** Who holds the Lease, as last read or written. */
  holder(): string | undefined {
    return this.#seen?.lease.spec?.holderIdentity;
  }

  /** The Lease as last read or written. */
  lastSeen(): Lease | undefined {
    return this.#seen?.lease;
  }

  /**
   * Takes a free Lease, or renews our own. Resolves to the time when the renewal was sent, or to undefined if another
   * holds the Lease. `askedMs`: others wait this long, if that is longer than usual.
   */
  async renew(askedMs?: number): Promise<number | undefined> {
    const renewedAt = this.holder() === this.#options.identity ? await this.#renewAsSeen(askedMs) : undefined;
    if (renewedAt !== undefined) return renewedAt;
    const lease = await this.read();
    return lease === undefined || this.#mayTake(lease) ? this.#write(lease, askedMs) : undefined;
  }

  async read(): Promise<Lease | undefined> {
    const { kube, namespace, name } = this.#options;
    const lease = await orAbsent(kube.get(leaseKind, { namespace, name }));
    return lease && this.#remember(lease);
  }

  /**
   * Renews the Lease for whoever holds it, whatever others have written since. Undefined if the Lease does not exist.
   */
  touch(annotations: Annotations): Promise<Lease | undefined> {
    return orAbsent(this.#patch({ metadata: { annotations }, spec: { renewTime: this.#microTime() } }));
  }

  /** Writes annotations. Fails if anything has changed since `lease` was read. */
  annotate(lease: Lease, annotations: Annotations): Promise<Lease> {
    return this.#patch(conditionalPatch(lease, { renewTime: this.#microTime() }, annotations));
  }

  /**
   * Writes annotations and holder. Fails if one of them has changed since `lease` was read. Other annotations do not
   * count: on a slow API server, some heartbeat always arrives in between.
   */
  change(lease: Lease, changes: Annotations, holder: string): Promise<Lease> {
    const { uid = '', resourceVersion = '', annotations: read } = lease.metadata ?? {};
    const { holderIdentity, leaseTransitions } = lease.spec ?? {};
    const annotations = { ...changes, [revisionAnnotation]: resourceVersion };
    const before = Object.fromEntries(Object.keys(annotations).map((name) => [name, read?.[name] ?? null]));
    const expected = { metadata: { uid, annotations: before }, spec: { holderIdentity, leaseTransitions } };
    return this.#patch({ expected, metadata: { annotations }, spec: this.#renewedSpec(lease, holder) });
  }

  /**
   * Gives up the Lease, so that others can take it at once. `handoverState` is for the next holder. Fails if anything
   * has changed since `lease` was read.
   */
  async release(lease: Lease, changes: Annotations, handoverState: string | undefined): Promise<void> {
    const annotations = { ...changes, [revisionAnnotation]: null };
    const handover =
      handoverState === undefined ? {} : { [handoverAnnotation]: `${renewTimeOf(lease)} ${handoverState}` };
    await this.#patch(conditionalPatch(lease, { holderIdentity: '' }, { ...annotations, ...handover }));
  }

  async #patch(patch: Patch): Promise<Lease> {
    const { kube, namespace, name } = this.#options;
    return this.#remember(await kube.patch(leaseKind, { namespace, name }, patch));
  }

  /** Renews without reading first. Undefined if others have changed or deleted the Lease since it was seen. */
  async #renewAsSeen(askedMs: number | undefined): Promise<number | undefined> {
    try {
      return await this.#write(this.#seen?.lease, askedMs);
    } catch (error) {
      if (error instanceof KubeError && staleLeaseCodes.has(error.code)) return undefined;
      throw error;
    }
  }

  /** How long the holder keeps the Lease without a renewal. */
  durationMs(): number {
    const { durationMs, maxDurationMs = Infinity } = this.#options;
    const statedMs = (this.#seen?.lease.spec?.leaseDurationSeconds ?? 0) * 1000;
    return Math.min(maxDurationMs, Math.max(durationMs, statedMs));
  }

  #mayTake({ spec = {} }: Lease): boolean {
    const { clock, identity } = this.#options;
    if (!spec.holderIdentity || spec.holderIdentity === identity) return true;
    return clock.now() >= (this.#seen?.at ?? Infinity) + this.durationMs();
  }

  async #write(lease: Lease | undefined, askedMs: number | undefined): Promise<number> {
    const { kube, clock, namespace, name, identity } = this.#options;
    const sentAt = clock.now();
    const spec = this.#renewedSpec(lease, identity, askedMs);
    // The handover state is read once. Beside the next one, it could be too much for the Lease.
    const read =
      lease?.metadata?.annotations?.[handoverAnnotation] === undefined ? undefined : { [handoverAnnotation]: null };
    const annotations = this.#options.annotationsAt?.(spec.renewTime ?? '');
    const written =
      lease === undefined
        ? this.#remember(await kube.create(leaseKind, { metadata: { namespace, name }, spec }))
        : await this.#patch(conditionalPatch(lease, spec, annotations ? { ...read, ...annotations } : read));
    if (lease?.spec?.holderIdentity !== identity) this.handoverState = this.#handoverStateOf(lease, written);
    return sentAt;
  }

  /**
   * The previous holder's handover state, if it is recent. Each renewal voids it.
   */
  #handoverStateOf(lease: Lease | undefined, taken: Lease): string | undefined {
    if (lease === undefined) return undefined;
    const isRecent = Math.abs(storedAt(taken) - storedAt(lease)) <= this.#options.durationMs;
    const [time, handoverState] = lease.metadata?.annotations?.[handoverAnnotation]?.split(/ (.*)/s) ?? [];
    return isRecent && time === renewTimeOf(lease) ? handoverState : undefined;
  }

  #remember(lease: Lease): Lease {
    const isSame = lease.metadata?.resourceVersion === this.#seen?.lease.metadata?.resourceVersion;
    if (!isSame) this.#seen = { lease, at: this.#options.clock.now() };
    return lease;
  }

  #renewedSpec(lease: Lease | undefined, holder: string, ms = this.#options.durationMs): NonNullable<Lease['spec']> {
    const time = this.#microTime();
    const common = { holderIdentity: holder, leaseDurationSeconds: Math.ceil(ms / 1000), renewTime: time };
    const { holderIdentity, leaseTransitions = 0 } = lease?.spec ?? {};
    if (holderIdentity === holder) return common;
    return { ...common, acquireTime: time, leaseTransitions: lease === undefined ? 0 : leaseTransitions + 1 };
  }

  /** The time of day as a MicroTime. For people: no decision uses these times. */
  #microTime(): string {
    const { now = () => new Date() } = this.#options;
    return now().toISOString().replace('Z', '000Z');
  }
}

/** The `spec.renewTime` of a Lease. Empty if it has none. */
const renewTimeOf = ({ spec }: Lease): string => spec?.renewTime ?? '';

/**
 * When a Lease's spec last changed, from `managedFields`, so by the API server's clock: holders have other clocks. NaN
 * if that is not recorded.
 */
function storedAt({ metadata }: Lease): number {
  const changes = metadata?.managedFields?.filter(({ fieldsV1 }) => Object(fieldsV1)['f:spec'] !== undefined) ?? [];
  return Math.max(...changes.map(({ time }) => Date.parse(time ?? '')));
}

/** Whether a Kubernetes write has failed with Conflict or AlreadyExists: another client has written first. */
export const isWriteConflict = (error: unknown): boolean =>
  error instanceof KubeError && (error.code === 'Conflict' || error.code === 'AlreadyExists');

/** The error codes which say that a Lease has changed or was deleted since it was read. */
const staleLeaseCodes = new Set(['Conflict', 'NotFound']);

/**
 * Builds a patch of a Lease with its UID and resourceVersion, so that it fails if another client has written since it
 * was read.
 */
function conditionalPatch(
  { metadata = {} }: Lease,
  spec: NonNullable<Lease['spec']>,
  annotations?: Annotations,
): Patch {
  const { uid, resourceVersion } = metadata;
  return { metadata: withoutUndefined<NonNullable<Patch['metadata']>>({ uid, resourceVersion, annotations }), spec };
}
