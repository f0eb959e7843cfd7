// FakeKube: Kube over an apiserver in memory. A test stops the operator after any single write, makes a call fail,
// and acts as everybody else (kubelet, users) through asOther(), which counts as nobody's write.
import { KubeError } from '../../../src/errors.ts';
import type {
  EvictOptions,
  DeleteOptions,
  Kube,
  List,
  ListOptions,
  Name,
  Patch,
  Subresource,
  WatchEvent,
  WatchOptions,
} from '../../../src/kube/kube.ts';
import { podKind, type Kind, type KubeObject } from '../../../src/kube/objects.ts';
import { deepFreeze, jsonClone } from './fields.ts';
import type { WatchSignal } from './watch-history.ts';
import { checkPreconditions, type Propagation } from './apiserver-rules.ts';
import { FakeServer, type ServerOptions } from './server.ts';

/** A kind of request to the Kubernetes API, as the fake client counts and fails them. */
export type Verb = 'get' | 'list' | 'watch' | 'log' | 'create' | 'apply' | 'patch' | 'delete' | 'evict';

/** One write of the operator to the fake Kubernetes API: its verb, object and sequence number. */
export interface Write {
  readonly verb: Exclude<Verb, 'get' | 'list' | 'watch' | 'log'>;
  readonly kind: string;
  /** namespace/name; what generateName gave is not in it. */
  readonly name: string;
  readonly subresource: Subresource | undefined;
  /** Counts from 1. */
  readonly n: number;
}

/** An error that the fake Kubernetes client throws at the next matching call. */
export interface InjectedFailure {
  readonly error: Error;
  /** Only the next such call; absent: whichever comes next. */
  readonly verb?: Verb;
  readonly kind?: string;
  readonly subresource?: Subresource;
  /** The write happens all the same: only its answer is lost. */
  readonly happens?: boolean;
}

/** The settings of `FakeKube`: those of its server, and hooks before and after each write of the operator. */
export interface FakeKubeOptions extends ServerOptions {
  /** Called before the write; a throw stops it. */
  readonly beforeWrite?: (write: Write) => void;
  /** Called when it has happened; a throw is what the caller sees. */
  readonly afterWrite?: (write: Write) => void;
}

/**
 * The fake Kubernetes client for everybody but the operator, such as kubelets and users. It can do more than `Kube`.
 */
export interface OtherClient extends Kube {
  /** As the kubelet at the end of a Pod: it is gone at once. */
  remove<T extends KubeObject>(kind: Kind<T>, at: Name): void;
  /** As the kubelet, where a container writes. */
  writeLog(at: Name, container: string, text: string): void;
  /** DELETE as kubectl makes it, by name: `--cascade` is the propagation. */
  deleteBy<T extends KubeObject>(kind: Kind<T>, at: Name, propagation: Propagation): void;
}

/**
 * The operator's Kubernetes client over an in-memory API server. It records writes, and lets a test fail or forbid
 * calls.
 */
export class FakeKube implements Kube {
  readonly #options: FakeKubeOptions;
  readonly #server: FakeServer;
  readonly #view: Kube;
  readonly #failures: InjectedFailure[] = [];
  readonly #forbidden = new Set<string>();
  /** The operator's writes so far, in order. */
  readonly writes: Write[] = [];
  /** How often the operator called each verb. */
  readonly calls: Partial<Record<Verb, number>> = {};
  /** What the operator's role must allow, such as `patch Pod/status`. */
  readonly used = new Set<string>();

  constructor(options: FakeKubeOptions = {}, server: FakeServer = new FakeServer(options)) {
    this.#options = options;
    this.#server = server;
    this.#view = clientForManager(server, 'etcd-operator', (call, change) => this.#call(call, change));
  }

  /** Another operator on the same server: what a restarted one sees. */
  again(options: FakeKubeOptions = {}): FakeKube {
    return new FakeKube(options, this.#server);
  }

  /** An independent copy, on a server of its own in the same state. */
  fork(options: FakeKubeOptions): FakeKube {
    const fork = new FakeKube(options, this.#server.fork(options));
    fork.#failures.push(...this.#failures);
    for (const what of this.#forbidden) fork.#forbidden.add(what);
    fork.writes.push(...this.writes);
    Object.assign(fork.calls, this.calls);
    return fork;
  }

  asOther(manager = 'other'): OtherClient {
    const kube = clientForManager(this.#server, manager, (_call, change) => change());
    return {
      ...kube,
      remove: (kind, at) => this.#server.remove(kind, at),
      writeLog: (at, container, text) => this.#server.writeLog(at, container, text),
      deleteBy: (kind, at, propagation) => {
        this.#server.delete(kind, at, this.#server.get(kind, at).metadata.uid ?? '', propagation);
      },
    };
  }

  fail(next: InjectedFailure): void {
    this.#failures.push(next);
  }

  /** The operator's role lacks this, until permit(). Of a subresource: `Pod/status`. */
  forbid(verb: Verb, kind: string): void {
    this.#forbidden.add(`${verb} ${kind}`);
  }

  permit(): void {
    this.#forbidden.clear();
  }

  /** Tells every watch how far the server has come, as it does about once a minute. */
  bookmark(): void {
    this.#server.history.bookmark();
  }

  /** Forgets the history: a watch from an older resourceVersion is Expired. */
  compact(): void {
    this.#server.history.compact();
  }

  /** Pauses the garbage collector, as if it lagged. */
  holdCollector(): void {
    this.#server.holdCollector();
  }

  letCollectorGo(): void {
    this.#server.letCollectorGo();
  }

  /** Keeps all EndpointSlices as they are, as if their controller could not write. */
  holdEndpoints(): void {
    this.#server.holdEndpoints();
  }

  letEndpointsGo(): void {
    this.#server.letEndpointsGo();
  }

  /** Ends every watch, normally or with an error. */
  endWatches(error?: KubeError): void {
    this.#server.history.end(error);
  }

  get openWatches(): number {
    return this.#server.history.watches;
  }

  get<T extends KubeObject>(kind: Kind<T>, at: Name): Promise<T> {
    return this.#view.get(kind, at);
  }

  list<T extends KubeObject>(kind: Kind<T>, scope: ListOptions<T>): Promise<List<T>> {
    return this.#view.list(kind, scope);
  }

  create<T extends KubeObject>(kind: Kind<T>, object: T, how?: Pick<Patch, 'dryRun'>): Promise<T> {
    return this.#view.create(kind, object, how);
  }

  apply<T extends KubeObject>(kind: Kind<T>, object: T & Pick<Patch, 'dryRun'>, subresource?: Subresource): Promise<T> {
    return this.#view.apply(kind, object, subresource);
  }

  patch<T extends KubeObject>(kind: Kind<T>, at: Name, patch: Patch, subresource?: Subresource): Promise<T> {
    return this.#view.patch(kind, at, patch, subresource);
  }

  delete<T extends KubeObject>(kind: Kind<T>, at: Name, uid: string, how?: DeleteOptions): Promise<void> {
    return this.#view.delete(kind, at, uid, how);
  }

  evict(at: Name, uid: string, options?: EvictOptions): Promise<void> {
    return this.#view.evict(at, uid, options);
  }

  log(at: Name, container: string, lastLines?: number): Promise<string> {
    return this.#view.log(at, container, lastLines);
  }

  watch<T extends KubeObject>(kind: Kind<T>, options: WatchOptions): AsyncIterable<WatchEvent<T>> {
    return this.#view.watch(kind, options);
  }

  #call<R>(call: Call, change: () => R): R {
    this.calls[call.verb] = (this.calls[call.verb] ?? 0) + 1;
    this.used.add(`${call.verb} ${resourceOf(call)}`);
    this.#refuseForbidden(call);
    const failure = this.#failureFor(call);
    if (failure !== undefined && failure.happens !== true) throw failure.error;
    const { verb, kind, name, subresource } = call;
    if (!isWrite(verb)) return change();
    const write: Write = { verb, kind, name, subresource, n: this.writes.length + 1 };
    this.#options.beforeWrite?.(write);
    const result = change();
    this.writes.push(write);
    this.#options.afterWrite?.(write);
    if (failure !== undefined) throw failure.error;
    return result;
  }

  #refuseForbidden(call: Call): void {
    const { verb, kind, name } = call;
    const resource = resourceOf(call);
    if (!this.#forbidden.has(`${verb} ${resource}`)) return;
    const text = `User "etcd-operator" cannot ${verb} resource "${resource}"`;
    throw new KubeError('Forbidden', `${[verb, kind, name].join(' ').trimEnd()}: forbidden: ${text}`);
  }

  #failureFor(call: Call): InjectedFailure | undefined {
    const at = this.#failures.findIndex((failure) => matchesCall(failure, call));
    return at < 0 ? undefined : this.#failures.splice(at, 1)[0];
  }
}

/** Whether a Kubernetes API verb changes an object. */
const isWrite = (verb: Verb): verb is Write['verb'] => !['get', 'list', 'watch', 'log'].includes(verb);

/** One request to the fake Kubernetes API: verb, kind, object name and subresource. */
interface Call {
  readonly verb: Verb;
  readonly kind: string;
  readonly name: string;
  readonly subresource: Subresource | undefined;
}

/** The resource that an API call addresses, such as `Pod` or `Pod/status`. */
const resourceOf = ({ kind, subresource }: Call): string =>
  subresource === undefined ? kind : `${kind}/${subresource}`;

/** Wraps each call to the fake Kubernetes API, to record it or make it fail. */
type CallInterceptor = <R>(call: Call, change: () => R) => R;

/** Whether an injected failure applies to this API call, by verb, kind and subresource. */
function matchesCall(failure: InjectedFailure, call: Call): boolean {
  return (['verb', 'kind', 'subresource'] as const).every((part) => (failure[part] ?? call[part]) === call[part]);
}

/** Creates a `Kube` client of the fake API server for one field manager. Each call goes through the interceptor. */
function clientForManager(server: FakeServer, manager: string, pass: CallInterceptor): Kube {
  const through: CallInterceptor = (call, change) => pass(call, () => withErrorContext(call, change));
  const call = (verb: Verb, { kind }: { kind: string }, at: Partial<Name>, subresource?: Subresource): Call => ({
    verb,
    kind,
    name: [at.namespace, at.name].filter((part) => part !== undefined).join('/'),
    subresource,
  });
  const whole = (object: KubeObject): Partial<Name> => jsonClone(object.metadata ?? {});
  return {
    get: async (kind, at) => deepFreeze(through(call('get', kind, at), () => server.get(kind, at))),
    async list<T extends KubeObject>(kind: Kind<T>, options: ListOptions<T>) {
      const list: List<T> = deepFreeze(through(call('list', kind, {}), () => server.list(kind, options)));
      const { exceptNamespaces = [], where = () => true, brief = (item) => item } = options;
      const items = list.items.filter(
        (item) => !exceptNamespaces.includes(item.metadata?.namespace ?? '') && where(item),
      );
      return { ...list, items: items.map(brief) };
    },
    create: async (kind, object, how) =>
      deepFreeze(through(call('create', kind, whole(object)), () => server.create(kind, object, how))),
    apply: async (kind, { dryRun, ...object }, subresource) =>
      deepFreeze(
        through(call('apply', kind, whole(object), subresource), () =>
          server.apply(kind, object, manager, subresource, { dryRun }),
        ),
      ),
    patch: async (kind, at, patch, subresource) =>
      deepFreeze(through(call('patch', kind, at, subresource), () => server.patch(kind, at, patch, subresource))),
    delete: async (kind, at, uid, { graceSeconds, dryRun } = {}) =>
      through(call('delete', kind, at), () =>
        dryRun === true
          ? checkPreconditions(server.get(kind, at), { uid })
          : server.delete(kind, at, uid, 'Background', graceSeconds),
      ),
    log: async (at, container, lastLines) =>
      through(call('log', podKind, at), () => server.log(at, container, lastLines)),
    evict: async (at, uid, options) =>
      through(call('evict', podKind, at), () => server.evict(at, uid, options?.dryRun)),
    watch: (kind, options) =>
      events(options.signal, (emit) => through(call('watch', kind, {}), () => server.watch(kind, options, emit))),
  };
}

/** Runs an API call, and prefixes a `KubeError` with the verb, kind and name, as the real client does. */
function withErrorContext<R>({ verb, kind, name }: Call, change: () => R): R {
  try {
    return change();
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    throw new KubeError(error.code, `${verb} ${kind} ${name}: ${error.message}`);
  }
}

/** Turns the callbacks of a fake watch into an async stream of watch events, until the watch ends or is aborted. */
async function* events<T>(
  signal: AbortSignal,
  open: (emit: (signal: WatchSignal) => void) => () => void,
): AsyncGenerator<WatchEvent<T>> {
  const waiting: WatchSignal[] = [];
  let wake = () => {};
  const emit = (next: WatchSignal) => {
    waiting.push(next);
    wake();
  };
  const stop = () => emit({ end: undefined });
  if (signal.aborted) return;
  signal.addEventListener('abort', stop);
  const close = open(emit);
  try {
    for (;;) {
      const next = waiting.shift();
      if (next === undefined) await new Promise<void>((resolve) => (wake = resolve));
      else if ('event' in next) yield deepFreeze(next.event);
      else if (next.end !== undefined) throw next.end;
      else return;
    }
  } finally {
    close();
    signal.removeEventListener('abort', stop);
  }
}
