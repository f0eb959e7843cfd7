// Looks at the source all the time, for the state: what it has, who answers for it, and what stands in the way of a switch.
import { toHex } from '../../etcd/endpoint.ts';
import { Cluster } from '../../etcd/gen/rpc_pb.ts';
import { fenceRoles } from '../../etcd/auth.ts';
import { severalClusters } from './base.ts';
import type { Answering, FedCopy, FeederState, Finding, SourceState } from './feed-task.ts';
import { corruptAlarms, readFence } from './fence.ts';
import { differencesAmong, findingsOf } from './findings.ts';
import type { SourceLine } from './source-line.ts';
import type { FeedTools } from './tools.ts';
import { ofSource, type Problem } from './trouble.ts';
import { pause } from './waiting.ts';

/** Milliseconds. Each survey opens a connection to each address, and each comparison makes each member read all its keys. */
const pace = { look: 1_000, survey: 3_000, surveyInSwitch: 500, findings: 10_000, members: 3_600_000 };

export interface Around {
  /** Undefined unless its members follow, and no switch runs. */
  readonly following: () => FedCopy | undefined;
  readonly isSwitching: () => boolean;
}

export class Lookout {
  readonly #tools: FeedTools;
  readonly #around: Around;
  #source: SourceState | undefined;
  #answering: readonly Answering[] | undefined;
  #clusters = 1;
  #problem: Problem | undefined;
  #quota: { readonly line: SourceLine; readonly bytes: number | undefined } | undefined;
  #findings: { readonly base: string; readonly all: readonly Finding[] } | undefined;
  #differences: { readonly base: string; readonly until: number; readonly all: readonly Finding[] } | undefined;
  #looks = 0;

  constructor(tools: FeedTools, around: Around) {
    this.#tools = tools;
    this.#around = around;
  }

  get problem(): Problem | undefined {
    return this.#problem ?? (this.#clusters > 1 && !this.#around.isSwitching() ? severalClusters() : undefined);
  }

  /** `base`: of the copy. */
  state(base: string | undefined): Pick<FeederState, 'source' | 'answering'> {
    const [source, answering, found] = [this.#source, this.#answering, this.#findings];
    const findings = found !== undefined && found.base === base ? { findings: found.all } : {};
    return { ...(source && { source: { ...source, ...findings } }), ...(answering && { answering }) };
  }

  /** Another source is expected from now on. */
  forget(): void {
    this.#looks += 1;
    [this.#problem, this.#source, this.#answering] = [undefined, undefined, undefined];
  }

  async run(signal: AbortSignal): Promise<void> {
    const { bell } = this.#tools;
    const repeat = async (look: () => Promise<void>, pauseMs: () => number): Promise<void> => {
      while (!signal.aborted) {
        await look().catch(() => undefined);
        const start = performance.now();
        await bell.until(() => performance.now() - start >= pauseMs(), signal).catch(() => undefined);
      }
    };
    // The bell also tells all who wait that time has passed.
    const tick = async () => {
      while (!signal.aborted) await pause(100, signal).then(bell.ring);
    };
    await Promise.all([
      tick(),
      repeat(
        () => this.look(),
        () => pace.look,
      ),
      repeat(
        () => this.#survey(),
        () =>
          this.#around.isSwitching() ? pace.surveyInSwitch : this.#answering === undefined ? pace.look : pace.survey,
      ),
      repeat(
        () => this.#find(),
        () => (this.#findings?.base === this.#around.following()?.base ? pace.findings : pace.look),
      ),
    ]);
  }

  async look(): Promise<void> {
    const number = (this.#looks += 1);
    try {
      const source = await this.#tools.source.use((line) => this.#stateAt(line));
      if (number === this.#looks) [this.#source, this.#problem] = [source, undefined];
    } catch (error) {
      if (number === this.#looks) this.#problem = ofSource(error);
    }
  }

  async #stateAt(line: SourceLine): Promise<SourceState> {
    const { source, users } = this.#tools;
    const time = new Date().toISOString();
    const origin = await source.originAt(line);
    const { version, dbSize, errors } = await line.call().status();
    const [{ members }, { isOn, fences }, { alarms }, corrupt] = await Promise.all([
      line.call().ask(Cluster.method.memberList, {}),
      users.mark(line),
      errors.length === 0 ? { alarms: [] } : readFence(line, ''),
      errors.length === 0 ? [] : corruptAlarms(line),
    ]);
    if (this.#quota?.line !== line)
      this.#quota = { line, bytes: (await line.metrics())('etcd_server_quota_backend_bytes') };
    const quota = this.#quota.bytes;
    const isPasswordPlain = !line.address.isSecure && line.connection.visit.token !== undefined;
    return {
      ...origin,
      time,
      version,
      size: Number(dbSize),
      ...(quota === undefined || quota <= 0 ? {} : { quota }),
      hasAuth: isOn,
      ...(isPasswordPlain ? { isPasswordPlain } : {}),
      alarms,
      corruptAlarms: corrupt,
      fencedFor: fences.map((role) => role.slice(fenceRoles.length)),
      members: members.map(({ ID, name, clientURLs }) => ({ id: toHex(ID), name, clientURLs })),
    };
  }

  async #survey(): Promise<void> {
    // Without the URLs of its members, a source could seem to be silent.
    if (this.#source === undefined) await this.look();
    const urls = this.#source?.members.flatMap(({ clientURLs }) => clientURLs) ?? [];
    const { answering, clusters } = await this.#tools.source.survey(urls);
    [this.#answering, this.#clusters] = [answering, clusters];
  }

  async #find(): Promise<void> {
    const { source, task } = this.#tools;
    const copy = this.#around.following();
    if (copy === undefined) return;
    const { base } = copy;
    const members = copy.members.map(({ clientURL }) => clientURL);
    const given = { urls: task.source.urls, members, clientNames: task.clientNames ?? [] };
    using line = await source.connect();
    const found = await findingsOf({ ...given, identity: line.identity, get: (path) => line.get(path) });
    const differences = await this.#differencesFor(base);
    if (differences !== undefined) this.#findings = { base, all: [...found, ...differences] };
  }

  async #differencesFor(base: string): Promise<readonly Finding[] | undefined> {
    const before = this.#differences?.base === base ? this.#differences : undefined;
    if (before !== undefined && performance.now() < before.until) return before.all;
    const lines = await this.#tools.source.connectToEach();
    try {
      const all = await differencesAmong(lines);
      if (all === undefined) return before?.all;
      // Somebody is possibly replacing the odd member.
      this.#differences = { base, all, until: performance.now() + pace.members / (all.length === 0 ? 1 : 60) };
      return all;
    } finally {
      for (const line of lines) line[Symbol.dispose]();
    }
  }
}
