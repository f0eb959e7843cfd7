// A client in a Pod beside the members that records its writes. Starts it, reads its progress, and verifies that no
// write was lost.
import type { Pod } from '../../../src/kube/objects.ts';
import { getCluster } from './etcdcluster.ts';
import { DeadlineMissed, assertInvariant, InvariantViolation } from './failures.ts';
import { podKind } from './kinds.ts';
import { memberURLs, secureMemberURLs } from './members.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

/** The HTTP port on which the test writer's Pod reports progress and takes commands. */
const port = 8080;
/** How long the test writer may take to verify its acknowledged writes at all members. */
const verifyDeadlineMs = 600_000;

/** The test writer's counts of acknowledged and uncertain writes, and its longest gap without an acknowledgement. */
export interface WriterProgress {
  readonly acknowledged: number;
  readonly maybe: number;
  readonly longestGap: { readonly ms: number; readonly from: string; readonly to: string };
}

/**
 * The result of the test writer's final check: its progress, lost writes, contradictions, and what each member
 * answered.
 */
export interface WriterReport extends WriterProgress {
  readonly lost: readonly { readonly member: string; readonly key: string; readonly found: string }[];
  readonly contradictions: readonly string[];
  readonly members: readonly {
    readonly endpoint: string;
    readonly error?: string;
    readonly keys?: number;
    readonly revision?: number;
  }[];
}

/** The key and revision of a write that etcd acknowledged. */
export interface Write {
  readonly key: string;
  readonly revision: number;
}

/** An acknowledged etcd write, with the time of the acknowledgement. */
export interface TimedWrite extends Write {
  /** When it was acknowledged, in milliseconds since the epoch. */
  readonly time: number;
}

/** A write of one client, acknowledged or not. Times are milliseconds since the epoch. */
export interface WriteAttempt {
  readonly client: number;
  readonly start: number;
  readonly end: number;
  readonly failed: boolean;
  /** Why it has failed. */
  readonly error?: string | undefined;
  /** The client's tries to open a TCP connection since its last write, also those that gRPC repeats silently. */
  readonly dials?: readonly Dial[];
  /** Whether a dial was still without an answer at the end. */
  readonly dialing?: boolean;
}

/** One try to open a TCP connection. Times are nanoseconds since the start of the writer. */
interface Dial {
  readonly start: number;
  /** When the lookup of the name ended. Absent: it has failed, or was given up. */
  readonly resolved?: number;
  readonly end: number;
  readonly error?: string;
}

/** The lookup or the connection of a dial. */
export interface DialPhase {
  readonly ms: number;
  readonly error?: string | undefined;
}

/** Splits each dial into its lookup and, if that has succeeded, its connection. */
export function dialPhases(attempts: readonly WriteAttempt[]): Record<'lookups' | 'connections', DialPhase[]> {
  const all = attempts.flatMap(({ dials = [] }) => dials);
  return {
    lookups: all.map(({ start, resolved, end, error }) =>
      resolved === undefined ? { ms: (end - start) / 1e6, error } : { ms: (resolved - start) / 1e6 },
    ),
    connections: all.flatMap(({ resolved, end, error }) =>
      resolved === undefined ? [] : [{ ms: (end - resolved) / 1e6, error }],
    ),
  };
}

/**
 * Controls a client Pod that writes to etcd continuously, and verifies afterwards that no acknowledged write was lost.
 */
export interface Writer {
  progress(): Promise<WriterProgress>;
  /** Every write that has ended until now. */
  attempts(): Promise<readonly WriteAttempt[]>;
  /** Every write that was acknowledged until now. */
  acknowledged(): Promise<readonly TimedWrite[]>;
  /**
   * Ends the writing after a loss of data. Nothing is verified: the scenario judges which of these writes can be
   * missing.
   */
  stopUnverified(): Promise<readonly TimedWrite[]>;
  /** Waits until this many more writes were acknowledged. */
  waitForWrites(count: number): Promise<void>;
  /**
   * Ends the writing and verifies that each acknowledged write is there, at every member that has an address: this many
   * must answer.
   */
  verify(members: number): Promise<WriterReport>;
}

/**
 * The settings of the Pod that writes to etcd during a scenario: rate, node, endpoint, credentials and reconnection.
 */
export interface WriterOptions {
  /** Attempts per second: each costs every member, and what is lost shows with few as well. */
  readonly rate?: number;
  /** A node that nothing happens to. */
  readonly node?: string;
  /** Default: the client Service in the status of the EtcdCluster. */
  readonly endpoint?: string;
  /** With the certificate of the writer. Default: the one for all applications. */
  readonly secret?: string;
  /** Default: the name of the cluster, with `-writer`. */
  readonly name?: string;
  /** NAME:PASSWORD. Default: no login. */
  readonly user?: string;
  /** When a client opens a connection: once, or for each attempt. Default: after an attempt without an answer. */
  readonly connect?: 'once' | 'each';
  /** The writer's command, with further flags. Default: `run`. */
  readonly command?: readonly string[];
  /** The URLs at which the writes must be. Default: those of the members. */
  readonly members?: () => Promise<readonly string[]>;
}

/**
 * The gap between acknowledged writes that counts as an outage: far beyond any election and reconnection. Shorter gaps
 * are logged, and evaluated only by the benchmark.
 */
const maxWriteGapMs = 60_000;

/** Asserts that the longest gap between acknowledged writes is below `maxWriteGapMs`. */
export function expectNoOutage({ longestGap: { ms, from } }: WriterProgress): void {
  assertInvariant(ms < maxWriteGapMs, `no write was acknowledged for ${ms} ms, from ${from}`);
}

/**
 * Starts a Pod that writes continuously to the client Service. However the scenario ends, its acknowledged writes are
 * verified at each member that answers.
 */
export async function startWriter(run: ScenarioRun, cluster: string, options: WriterOptions = {}): Promise<Writer> {
  const endpoint = options.endpoint ?? (await getCluster(run, cluster)).status?.endpoint ?? '';
  const name = options.name ?? `${cluster}-writer`;
  const secret = endpoint.startsWith('https:') ? (options.secret ?? `${cluster}-client-tls`) : undefined;
  await run.api.create(podKind, writerPod(run, name, endpoint, { ...options, secret }));
  const proxy = writerProxy(run, name);
  const progress = async (): Promise<WriterProgress> => JSON.parse(await run.api.raw('GET', `${proxy}/progress`));
  const writes = async (count: number): Promise<void> => {
    let from: number | undefined;
    await until(`${count} more acknowledged writes`, async () => {
      const { acknowledged } = await progress();
      from ??= acknowledged;
      return acknowledged >= from + count ? { is: true } : { seen: `${acknowledged - from} more` };
    });
  };
  const attempts = async () => parseWriteRecord(await run.api.raw('GET', `${proxy}/record`));
  const acknowledged = async () =>
    (await attempts()).filter(({ failed }) => !failed).map(({ key, revision, end }) => ({ key, revision, time: end }));
  const verify = async (): Promise<WriterReport> => {
    await run.api.raw('POST', `${proxy}/stop`);
    const urls = options.members?.() ?? (secret === undefined ? memberURLs : secureMemberURLs)(run, cluster);
    const endpoints = (await urls).join(',');
    return JSON.parse(
      await run.api.raw('POST', `${proxy}/verify?endpoints=${endpoints}`, { deadlineMs: verifyDeadlineMs }),
    );
  };
  let verified = false;
  run.atEnd(async () => {
    if (!verified) expectNoLostWrites(await verify());
  });
  await writes(20);
  run.logProgress(`${name}: writing`);
  return {
    progress,
    attempts,
    acknowledged,
    waitForWrites: writes,
    stopUnverified: async () => {
      await run.api.raw('POST', `${proxy}/stop`);
      verified = true;
      return acknowledged();
    },
    verify: async (members) => {
      const verdict = await verify();
      verified = true;
      expectNoLostWrites(verdict);
      const answered = verdict.members.filter(({ error }) => error === undefined).length;
      if (answered < members)
        throw new DeadlineMissed(`${answered} of ${members} members: ${JSON.stringify(verdict.members)}`);
      run.logProgress(`${name}: ${formatReport(verdict, answered)}`);
      return verdict;
    },
  };
}

/** Parses the test writer's JSON Lines record. Skips a last line that is still being written. */
function parseWriteRecord(record: string): readonly (Write & WriteAttempt)[] {
  const [header = '', ...lines] = record.split('\n').slice(0, -1);
  const started = Date.parse(JSON.parse(header).started);
  return lines
    .map((line): Write & Omit<WriteAttempt, 'failed'> & { readonly maybe?: string } => JSON.parse(line))
    .map(({ start, end, maybe, ...write }) => ({
      ...write,
      start: started + start / 1e6,
      end: started + end / 1e6,
      failed: maybe !== undefined,
      error: maybe,
    }));
}

function expectNoLostWrites({ lost, contradictions }: WriterReport): void {
  if (lost.length > 0) {
    throw new InvariantViolation(`${lost.length} acknowledged writes are not there, first ${JSON.stringify(lost[0])}`);
  }
  if (contradictions.length > 0) throw new InvariantViolation(contradictions.slice(0, 3).join('; '));
}

/** Summarizes the test writer's report in one line: acknowledged and uncertain writes, and the longest gap. */
function formatReport({ acknowledged, maybe, longestGap }: WriterReport, members: number): string {
  const summary = `${acknowledged} acknowledged writes are on each of ${members} members`;
  return `${summary}, ${maybe} may have happened, longest gap ${longestGap.ms} ms from ${longestGap.from}`;
}

/** The settings of the test writer's Pod, with its TLS Secret resolved. */
interface PodOptions extends Omit<WriterOptions, 'secret'> {
  /** Has the certificate of the writer. */
  readonly secret: string | undefined;
}

/** The path at which the API server passes requests on to a writer. */
export const writerProxy = ({ namespace }: ScenarioRun, name: string): string =>
  `/api/v1/namespaces/${namespace}/pods/${name}:${port}/proxy`;

/** Under the profile `cloud`, many more writers run at once, and each for longer. */
const defaultRate = ({ profile }: ScenarioRun): number => (profile === 'cloud' ? 5 : 20);

/** Builds the manifest of the Pod that writes to etcd during a scenario and records each write. */
export function writerPod(run: ScenarioRun, name: string, endpoint: string, options: PodOptions): Pod {
  const { command = ['run'], rate = defaultRate(run), node, secret, user = '', connect = 'after-timeout' } = options;
  const record = ['--record', '/record/record.jsonl', `--user=${user}`, `--connect=${connect}`];
  const tls = secret === undefined ? [] : ['--tls', '/tls'];
  const args = [...command, '--endpoints', endpoint, ...record, '--rate', String(rate), '--listen', `:${port}`, ...tls];
  return {
    metadata: { name, namespace: run.namespace, labels: { 'etcdoperator.dev/e2e': 'writer' } },
    spec: {
      restartPolicy: 'Never',
      enableServiceLinks: false,
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 1,
      ...(node === undefined ? {} : { nodeSelector: { 'kubernetes.io/hostname': node } }),
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 65532,
        fsGroup: 65532,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      containers: [
        {
          name: 'writer',
          image: run.writerImage,
          args,
          env: [{ name: 'GOMAXPROCS', value: '1' }],
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          },
          volumeMounts: [
            { name: 'record', mountPath: '/record' },
            ...(secret === undefined ? [] : [{ name: 'tls', mountPath: '/tls' }]),
          ],
        },
      ],
      volumes: [
        { name: 'record', emptyDir: {} },
        ...(secret === undefined ? [] : [{ name: 'tls', secret: { secretName: secret } }]),
      ],
    },
  };
}
