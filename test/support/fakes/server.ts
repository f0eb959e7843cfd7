// An apiserver in memory, with the behaviour that the operator depends on and nothing else; test/contract holds it to a
// real one. What other controllers do of themselves is here too: garbage collection (collector.ts), EndpointSlices
// (endpoints.ts), and claims kept while a Pod uses them.
import { KubeError } from '../../../src/errors.ts';
import type { Name, Patch, Scope, Subresource } from '../../../src/kube/kube.ts';
import {
  disruptionBudgetKind,
  endpointSliceKind,
  podKind,
  serviceKind,
  type KubeObject,
} from '../../../src/kube/objects.ts';
import { admitsAll, type AdmissionPolicy } from './admission.ts';
import { collectGarbage, type GarbageCollection } from './collector.ts';
import { endpointSliceOf } from './endpoints.ts';
import { applyEviction } from './evictions.ts';
import {
  applyFields,
  deepFreeze,
  mergePatch,
  jsonEquals,
  jsonClone,
  type JsonObject,
  type FieldOwners,
} from './fields.ts';
import { FakeWatchHistory, type WatchSignal } from './watch-history.ts';
import { resized } from './resize.ts';
import {
  allocateClusterIP,
  initializeObject,
  applicableFieldsOf,
  finalizersFor,
  graceSecondsOf,
  inScope,
  isOfKind,
  keyOf,
  nameOf,
  applyUpdate,
  checkPreconditions,
  kubeRefusal,
  validateExpansion,
  validateMetadata,
  releasedFinalizers,
  type AnyKind,
  type StoredObject,
  type Propagation,
} from './apiserver-rules.ts';

/** The clock and the admission hook of the fake API server. */
export interface ServerOptions {
  /** For timestamps. */
  readonly now?: () => Date;
  /** What admission does to an object before it is stored: defaults, or a throw. */
  readonly admit?: (kind: AnyKind, object: StoredObject) => StoredObject;
  /** Policies and webhooks of others. They see each create and update before the server validates it. */
  readonly policy?: AdmissionPolicy;
}

type DryRun = Pick<Patch, 'dryRun'>;

/** An object in the fake API server, with its kind and field managers. */
interface Stored {
  readonly kind: AnyKind;
  readonly item: StoredObject;
  readonly owners: FieldOwners;
}

/**
 * An in-memory Kubernetes API server with the behaviour that the operator depends on, including garbage collection and
 * PVC protection.
 */
export class FakeServer {
  readonly history: FakeWatchHistory;
  readonly #options: ServerOptions;
  #stored = new Map<string, Stored>();
  /** By UID: what a POST made. */
  #made = new Map<string, JsonObject>();
  #logs = new Map<string, string>();
  #lastUid = 0;
  #collecting = false;
  #collects = true;
  #heldSlices: readonly StoredObject[] | undefined;

  constructor(options: ServerOptions, history = new FakeWatchHistory()) {
    this.#options = options;
    this.history = history;
  }

  /** An independent copy in the same state. Stored objects never change, so both can share them. */
  fork(options: ServerOptions): FakeServer {
    const fork = new FakeServer(options, this.history.fork());
    fork.#stored = new Map(this.#stored);
    fork.#made = new Map(this.#made);
    fork.#logs = new Map(this.#logs);
    fork.#lastUid = this.#lastUid;
    fork.#collects = this.#collects;
    fork.#heldSlices = this.#heldSlices;
    if (this.#collecting) fork.#collectSoon();
    return fork;
  }

  /** What is stored itself, which nobody can change. */
  get(kind: AnyKind, at: Name): StoredObject {
    return this.#find(kind, at).item;
  }

  list(kind: AnyKind, scope: Scope): { items: StoredObject[]; resourceVersion: string } {
    const all = kind.kind === endpointSliceKind.kind ? (this.#heldSlices ?? this.#slices(scope)) : this.#items();
    const items = all.filter((item) => isOfKind(kind, item) && inScope(scope, item));
    items.sort((a, b) => (keyOf(kind, nameOf(a)) < keyOf(kind, nameOf(b)) ? -1 : 1));
    return { items, resourceVersion: String(this.history.version) };
  }

  #slices({ namespace }: Scope): StoredObject[] {
    const scope = namespace === undefined ? {} : { namespace };
    const { items: pods } = this.list(podKind, scope);
    return this.list(serviceKind, scope).items.map((service) => endpointSliceOf(service, pods));
  }

  holdEndpoints(): void {
    this.#heldSlices = this.#slices({});
  }

  letEndpointsGo(): void {
    this.#heldSlices = undefined;
  }

  create(kind: AnyKind, object: KubeObject, { dryRun }: DryRun = {}): StoredObject {
    const item = this.#policy({ object: initializeObject(kind, object) });
    if (dryRun === true) return this.#refuseExisting(kind, this.#admit(kind, item));
    const { metadata } = item;
    this.#lastUid += 1;
    if (metadata.generateName) metadata.name ??= `${metadata.generateName}${generatedNameSuffix(this.#lastUid)}`;
    validateMetadata(kind, metadata);
    this.#refuseExisting(kind, item);
    metadata.uid = `00000000-0000-4000-8000-${String(this.#lastUid).padStart(12, '0')}`;
    metadata.creationTimestamp = this.#timestamp(0);
    if (kind.kind === 'Service') allocateClusterIP(item, this.#items(), this.#lastUid);
    this.#made.set(metadata.uid, jsonClone(object));
    return this.#store(kind, undefined, this.#admit(kind, item));
  }

  #refuseExisting(kind: AnyKind, item: StoredObject): StoredObject {
    if (!this.#stored.has(keyOf(kind, nameOf(item)))) return item;
    throw kubeRefusal('AlreadyExists', `${kind.plural} "${item.metadata.name}" already exists`);
  }

  get #policy(): AdmissionPolicy {
    return this.#options.policy ?? admitsAll;
  }

  #admit(kind: AnyKind, item: StoredObject): StoredObject {
    return this.#options.admit?.(kind, item) ?? item;
  }

  apply(kind: AnyKind, object: KubeObject, manager: string, subresource?: Subresource, how: DryRun = {}): StoredObject {
    const metadata = { ...object.metadata };
    const fields = applicableFieldsOf(object, subresource);
    const at = nameOf({ ...object, metadata });
    const missing = !this.#stored.has(keyOf(kind, at));
    if (missing && subresource === undefined) {
      if (metadata.uid) throw kubeRefusal('Conflict', `${kind.plural} "${at.name}": uid mismatch: it does not exist`);
      return how.dryRun === true ? this.create(kind, object, how) : this.#createByApply(kind, object, manager);
    }
    const stored = this.#find(kind, at);
    // The status subresource of a custom resource looks at the resourceVersion only.
    checkPreconditions(stored.item, { ...metadata, ...(subresource && kind.kind !== 'Pod' && { uid: undefined }) });
    const owners = new Map(stored.owners);
    const by = { manager: `${manager}/${subresource ?? ''}`, made: this.#made.get(stored.item.metadata.uid ?? '') };
    const next = applyFields(deepFreeze(stored.item), fields, owners, by);
    return this.#overwrite({ ...stored, owners }, deepFreeze(next), subresource, how);
  }

  #createByApply(kind: AnyKind, object: KubeObject, manager: string): StoredObject {
    const created = this.create(kind, object);
    this.#made.delete(created.metadata.uid ?? '');
    const { owners } = this.#find(kind, nameOf(created));
    applyFields({}, applicableFieldsOf(object, undefined), owners, { manager: `${manager}/` });
    return created;
  }

  patch(kind: AnyKind, at: Name, { expected, dryRun, ...patch }: Patch, subresource?: Subresource): StoredObject {
    const stored = this.#find(kind, at);
    checkPreconditions(stored.item, patch.metadata ?? {});
    if (expected !== undefined && !jsonEquals(mergePatch(deepFreeze(stored.item), jsonClone(expected)), stored.item))
      throw new KubeError('Conflict', 'a field does not have the expected value');
    const next = deepFreeze(mergePatch(deepFreeze(stored.item), jsonClone(patch)));
    return this.#overwrite(stored, next, subresource, { dryRun });
  }

  delete(kind: AnyKind, at: Name, uid: string, propagation: Propagation = 'Background', grace?: number): void {
    const stored = this.#find(kind, at);
    checkPreconditions(stored.item, { uid });
    const next: StoredObject = jsonClone(stored.item);
    if (next.metadata.deletionTimestamp !== undefined) return;
    const finalizers = finalizersFor(next.metadata, propagation);
    if (finalizers.length > 0) next.metadata.finalizers = finalizers;
    const seconds = graceSecondsOf(next) === 0 ? 0 : (grace ?? graceSecondsOf(next));
    next.metadata.deletionGracePeriodSeconds = seconds;
    next.metadata.deletionTimestamp = this.#timestamp(seconds);
    if (next.metadata.generation !== undefined) next.metadata.generation += 1;
    this.#store(kind, stored, next);
    this.#releaseClaims();
  }

  evict(at: Name, uid: string, dryRun = false): void {
    const { item } = this.#find(podKind, at);
    checkPreconditions(item, { uid });
    const counted = applyEviction(jsonClone(this.list(disruptionBudgetKind, {}).items), jsonClone(item));
    if (dryRun) return;
    if (counted !== undefined)
      this.patch(disruptionBudgetKind, { ...at, name: counted.name }, jsonClone(counted), 'status');
    this.delete(podKind, at, uid);
  }

  /** What the kubelet does when a Pod's containers have ended. Any other object is simply gone. */
  remove(kind: AnyKind, at: Name): void {
    this.#drop(this.#find(kind, at));
    this.#releaseClaims();
  }

  writeLog(at: Name, container: string, text: string): void {
    this.#logs.set(`${at.namespace ?? ''}/${at.name}/${container}`, text);
  }

  log(at: Name, container: string, lastLines = Infinity): string {
    this.#find(podKind, at);
    const lines = (this.#logs.get(`${at.namespace ?? ''}/${at.name}/${container}`) ?? '').split(/(?<=\n)/);
    return lines.slice(-lastLines).join('');
  }

  /** Without a resourceVersion it begins with what exists. Answers how to stop it. */
  watch(kind: AnyKind, scope: Scope & { resourceVersion?: string }, emit: (signal: WatchSignal) => void): () => void {
    const since = scope.resourceVersion ?? String(this.history.version);
    emit({ event: { type: 'OPEN' } });
    if (scope.resourceVersion === undefined) {
      for (const object of this.list(kind, scope).items) emit({ event: { type: 'ADDED', object } });
    }
    return this.history.watch(kind, scope, since, emit);
  }

  /** Runs the garbage collector, soon after each write. Does nothing while it is held. */
  collectGarbage(): void {
    this.#collecting = false;
    if (!this.#collects) return;
    const all = [...this.#stored.values()];
    const { disowned, deleted, released } = collectGarbage(all.map(({ item }) => item));
    this.#patchAll(disowned, 'ownerReferences');
    for (const item of deleted) {
      const found = all.find((each) => each.item === item);
      if (found !== undefined) this.delete(found.kind, nameOf(item), item.metadata.uid ?? '');
    }
    this.#patchAll(released, 'finalizers');
  }

  holdCollector(): void {
    this.#collects = false;
  }

  letCollectorGo(): void {
    this.#collects = true;
    this.#collectSoon();
  }

  #patchAll(
    changes: GarbageCollection['released'] | GarbageCollection['disowned'],
    field: 'finalizers' | 'ownerReferences',
  ): void {
    for (const { item, left } of changes) {
      const stored = this.#stored.get(keyOf(item, nameOf(item)));
      if (stored !== undefined) this.patch(stored.kind, nameOf(item), jsonClone({ metadata: { [field]: left } }));
    }
  }

  #overwrite(stored: Stored, asked: StoredObject, subresource: Subresource | undefined, how: DryRun): StoredObject {
    const old = stored.item;
    const next =
      subresource === 'status' || isBinding(old, asked) ? asked : this.#policy({ object: asked, old, subresource });
    if (subresource === 'resize')
      return how.dryRun === true ? resized(old, next) : this.#store(stored.kind, stored, resized(old, next));
    // Most of what kubelets tell is nothing new.
    const result = jsonEquals(stored.item, next)
      ? stored.item
      : applyUpdate(stored.kind, stored.item, next, subresource);
    validateExpansion(stored.item, result, this.#expandable());
    if (how.dryRun === true) return result;
    if (jsonEquals(stored.item, result)) {
      this.#stored.set(keyOf(stored.kind, nameOf(result)), stored);
      return result;
    }
    return this.#store(stored.kind, stored, this.#options.admit?.(stored.kind, result) ?? result);
  }

  #store(kind: AnyKind, before: Stored | undefined, after: StoredObject): StoredObject {
    const { deletionTimestamp, deletionGracePeriodSeconds = 0, finalizers = [] } = after.metadata;
    if (before !== undefined && deletionTimestamp && deletionGracePeriodSeconds === 0 && finalizers.length === 0) {
      return this.#drop(before);
    }
    const item = this.history.add(before?.item, after);
    this.#stored.set(keyOf(kind, nameOf(item)), { kind, item, owners: before?.owners ?? new Map() });
    this.#collectSoon();
    return item;
  }

  #expandable(): string[] {
    const classes = this.#items().filter((item) => item.kind === 'StorageClass' && allowsGrowth(item));
    return classes.map(({ metadata }) => metadata.name ?? '');
  }

  #drop({ kind, item }: Stored): StoredObject {
    this.#stored.delete(keyOf(kind, nameOf(item)));
    this.#made.delete(item.metadata.uid ?? '');
    this.#collectSoon();
    return this.history.add(item, undefined);
  }

  #collectSoon(): void {
    if (this.#collecting) return;
    this.#collecting = true;
    queueMicrotask(() => this.collectGarbage());
  }

  /** The protection controller: a claim being deleted goes when no Pod uses it any more. */
  #releaseClaims(): void {
    const pods = this.#items().filter((item) => item.kind === 'Pod');
    for (const { kind, item } of this.#stored.values()) {
      const finalizers = releasedFinalizers(item, pods);
      if (finalizers !== undefined) this.patch(kind, nameOf(item), { metadata: { finalizers } });
    }
  }

  #find(kind: AnyKind, at: Name): Stored {
    const stored = this.#stored.get(keyOf(kind, at));
    if (stored === undefined) throw kubeRefusal('NotFound', `${kind.plural} "${at.name}" not found`);
    return stored;
  }

  #items(): StoredObject[] {
    return [...this.#stored.values()].map(({ item }) => item);
  }

  #timestamp(afterSeconds: number): string {
    const now = this.#options.now?.() ?? new Date();
    return new Date(now.getTime() + afterSeconds * 1000).toISOString().replace(/\.\d+Z$/, 'Z');
  }
}

/** Whether the write gives a Pod its node, or a PVC its volume. Policies are not meant for these writes. */
const isBinding = (old: StoredObject, next: StoredObject): boolean =>
  ['nodeName', 'volumeName'].some((field) => old.spec?.[field] === undefined && next.spec?.[field] !== undefined);

/** Whether a StorageClass allows volume expansion. */
const allowsGrowth = (item: StoredObject & { allowVolumeExpansion?: boolean }): boolean =>
  item.allowVolumeExpansion === true;

/** The five characters that the fake API server appends to a `generateName`, derived from a counter. */
function generatedNameSuffix(n: number): string {
  return n.toString(36).padStart(5, 'x');
}
