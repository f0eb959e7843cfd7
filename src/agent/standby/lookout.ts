// Polls the source all the time, for the state: what it has, who answers for it, and what stands in the way of a switch.
import { toHex } from '../../etcd/endpoint.ts';
import { Cluster } from '../../etcd/gen/rpc_pb.ts';
import { fenceRoles } from '../../etcd/auth.ts';
import { isAtLeast } from '../../etcd/versions.ts';
import { wordsOf } from '../failure.ts';
import { severalClusters } from './base.ts';
import type { Answering, FedCopy, FeederState, Finding, SourceState } from '../protocol/feed-task.ts';
import { corruptAlarms, readFence } from '../history/fence.ts';
import { checksRightsBehindFence } from './fence-rights.ts';
import { differencesAmong, findingsOf } from './findings.ts';
import { Quota } from './quota.ts';
import type { SourceLine } from './source-line.ts';
import type { FeedTools } from './tools.ts';
import { ofSource, shown, type Problem } from './trouble.ts';
import { pause } from './waiting.ts';

/** How often each check runs. Each survey opens a connection to each address, and each comparison makes each member read all its keys. */
const pace = { look: 1_000, survey: 3_000, surveyInSwitch: 500, findings: 10_000, members: 3_600_000 };

export interface Around {
  /** The standby. Undefined unless its members follow, and no switch runs. */
  readonly following: () => FedCopy | undefined;
  readonly isSwitching: () => boolean;
}

interface Findings {
  readonly base: string;
  readonly all: readonly Finding[];
  readonly isV2Unchecked?: boolean;
  readonly checksRights?: boolean;
  readonly hasFailed?: true;
}

function withFindings(source: SourceState, found: Findings | undefined): SourceState {
  if (found === undefined) return source;
  const { unchecked = [] } = source;
  return {
    ...source,
    findings: found.all,
    ...(found.checksRights === false && { skipsRightsBehindFence: true }),
    unchecked: found.isV2Unchecked === true ? ['V2Keys', ...unchecked] : unchecked,
  };
}

/** Polls the source of a standby for its state, its endpoints and the obstacles to a switch. */
export class Lookout {
  readonly #tools: FeedTools;
  readonly #around: Around;
  #source: SourceState | undefined;
  #answering: readonly Answering[] | undefined;
  #clusters = 1;
  #problem: Problem | undefined;
  #quota = new Quota();
  #findings: Findings | undefined;
  #differences: { readonly base: string; readonly until: number; readonly all: readonly Finding[] } | undefined;
  #looks = 0;

  constructor(tools: FeedTools, around: Around) {
    this.#tools = tools;
    this.#around = around;
  }

  get problem(): Problem | undefined {
    return this.#problem ?? (this.#clusters > 1 && !this.#around.isSwitching() ? severalClusters() : undefined);
  }

  /** The part of the feeder's state that is about the source. `base`: the base ID of the standby. */
  state(base: string | undefined): Pick<FeederState, 'source' | 'answering'> {
    const answering = this.#answering;
    const found = this.#findings?.base === base ? this.#findings : undefined;
    const source = this.#source && withFindings(this.#source, found);
    return { ...(source && { source }), ...(answering && { answering }) };
  }

  /** Drops what is known, because another source is expected from now on. */
  forget(): void {
    this.#looks += 1;
    this.#quota = new Quota();
    [this.#problem, this.#source, this.#answering] = [undefined, undefined, undefined];
  }

  async run(signal: AbortSignal): Promise<void> {
    const { bell } = this.#tools;
    const repeat = async (look: () => Promise<void>, pauseMs: () => number): Promise<void> => {
      while (!signal.aborted) {
        await look();
        const start = performance.now();
        // Throws only when the feeder stops.
        await bell.until(() => performance.now() - start >= pauseMs(), signal).catch(() => undefined);
      }
    };
    // The notifier also tells all who wait that time has passed.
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
        () => (this.#hasFindings ? pace.findings : pace.look),
      ),
    ]);
  }

  get #hasFindings(): boolean {
    return this.#findings?.base === this.#around.following()?.base && this.#findings?.hasFailed === undefined;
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
    const status = await line.call().status();
    const { version, dbSize, errors } = status;
    const [{ members }, { isOn, fences }, { alarms }, corrupt] = await Promise.all([
      line.call().ask(Cluster.method.memberList, {}),
      users.mark(line),
      errors.length === 0 ? { alarms: [] } : readFence(line, ''),
      errors.length === 0 ? [] : corruptAlarms(line),
    ]);
    const quota = await this.#quota.of(status, () => line.metrics());
    const isPasswordPlain = !line.address.isSecure && line.connection.visit.token !== undefined;
    return {
      ...origin,
      time,
      version,
      size: Number(dbSize),
      ...(quota === undefined || quota <= 0 ? {} : { quota }),
      unchecked: quota === undefined ? ['Quota'] : [],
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
    const copy = this.#around.following();
    if (copy === undefined) return;
    try {
      this.#findings = await this.#findingsOf(copy);
    } catch (error) {
      // Behind the fence, a health check can turn the connections of this check away.
      if (this.#around.isSwitching()) return;
      const failed = shown({
        why: 'CheckFailed' as const,
        message: `The checks before a switch fail: ${wordsOf(error)}.`,
      });
      this.#findings = { base: copy.base, all: [failed], hasFailed: true };
    }
  }

  async #findingsOf({ base, members }: FedCopy): Promise<Findings> {
    const { source, task } = this.#tools;
    const given = { urls: task.source.urls, clientNames: task.clientNames ?? [] };
    using line = await source.connect();
    const canHaveV2 = !isAtLeast((await line.call().identity()).version, '3.6.0');
    const get = canHaveV2 && (await line.servesHTTP()) ? (path: string) => line.get(path) : undefined;
    const clientURLs = members.map(({ clientURL }) => clientURL);
    const found = await findingsOf({ ...given, members: clientURLs, identity: line.identity, get });
    const differences = await this.#differencesFor(base);
    if (differences === undefined) throw new Error('the members of the source have compacted different revisions');
    const checksRights = await checksRightsBehindFence(source, line);
    return { base, all: [...found, ...differences], checksRights, isV2Unchecked: canHaveV2 && get === undefined };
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
