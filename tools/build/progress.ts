// Reports the progress of a series of builds: the percentage, and the time left. It understands only the output of
// `go build -v`.

/** The interval between two progress lines of a build. */
const showEveryMs = 10_000;
/** The line that a build prints once it holds the build lock, which it may have waited for. */
export const lockAcquiredLine = 'lock: had';

/** Packages that two free cores compile in a second. The measured speed replaces this figure while the builds go on. */
const defaultPackagesPerSecond = 8;
/** The weight of the default compile speed in the estimate of the time left, as a number of compiled packages. */
const defaultSpeedWeight = 150;

/**
 * One build or download whose progress is reported: its name, its number of Go packages, and the function that runs it.
 */
export interface Build {
  readonly name: string;
  /** How many packages it compiles where nothing of it is compiled yet. */
  readonly packages: number;
  readonly run: (onLine: (line: string) => void) => Promise<void>;
}

/** Runs the builds one after another, with a line at the start, every ten seconds and at the end. */
export async function withProgress(builds: readonly Build[], report: (line: string) => void): Promise<void> {
  if (builds.length === 0) return;
  const startedAt = Date.now();
  const seconds = () => (Date.now() - startedAt) / 1000;
  const total = packagesOf(builds);
  let now = initialProgress(builds, 0);
  report(`building ${builds.map(({ name }) => name).join(', ')}: about ${formatTimeLeft(0, total, 0)}`);
  const timer = setInterval(() => report(`building: ${formatProgress(now, total, seconds())}`), showEveryMs);
  try {
    for (const [index, build] of builds.entries()) {
      now = initialProgress(builds, index);
      await build.run((line) => (now = advance(now, line)));
    }
    report(`building: done in ${formatDuration(seconds())}`);
  } finally {
    clearInterval(timer);
  }
}

/** The progress of the running Go build: whether it waits for the lock, and how much it has downloaded and compiled. */
export interface Progress {
  readonly name: string;
  readonly packages: number;
  /** Packages of the builds that are done. */
  readonly before: number;
  readonly waiting: boolean;
  readonly downloaded: number;
  readonly compiled: number;
}

/** The progress of the build at `index` before it has printed anything. */
export function initialProgress(builds: readonly Omit<Build, 'run'>[], index: number): Progress {
  const { name = '', packages = 0 } = builds[index] ?? {};
  return { name, packages, before: packagesOf(builds.slice(0, index)), waiting: true, downloaded: 0, compiled: 0 };
}

/** Updates a build's progress with one line of the output of `go build -v`. */
export function advance(progress: Progress, line: string): Progress {
  if (line === lockAcquiredLine) return { ...progress, waiting: false };
  if (line.startsWith('go: downloading ')) return { ...progress, downloaded: progress.downloaded + 1 };
  return /^[a-z0-9_.-]+(\/[\w.~+-]+)*$/i.test(line) ? { ...progress, compiled: progress.compiled + 1 } : progress;
}

/** The progress line of the builds: percentage, time left and current build, or that it waits for another process. */
export function formatProgress(progress: Progress, total: number, seconds: number): string {
  const { name, packages, before, waiting, downloaded, compiled } = progress;
  if (waiting) return `another run builds ${name}, waiting for it`;
  const done = before + Math.min(compiled, packages);
  const what = compiled === 0 && downloaded > 0 ? `${name}, modules downloaded: ${downloaded}` : name;
  return `${Math.floor((100 * done) / total)} %, ${formatTimeLeft(done, total, seconds)} left (${what})`;
}

/** Estimates and formats the remaining build time, from the packages compiled so far. */
export function formatTimeLeft(done: number, total: number, seconds: number): string {
  const speed = (done + defaultSpeedWeight) / (seconds + defaultSpeedWeight / defaultPackagesPerSecond);
  return formatDuration((total - done) / speed);
}

function formatDuration(seconds: number): string {
  const minutes = Math.round(seconds / 60);
  return minutes > 1 ? `${minutes} minutes` : `${Math.ceil(seconds)} s`;
}

/** The total number of Go packages that these builds compile. */
function packagesOf(builds: readonly Pick<Build, 'packages'>[]): number {
  return builds.reduce((sum, { packages }) => sum + packages, 0);
}
