// Shows what fills a database: that of a cluster through an EtcdOperation, or a local file without Kubernetes.
import { existsSync, statSync } from 'node:fs';
import { stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { getSystemErrorMap } from 'node:util';
import { maxUsageDepth } from '../../crd/helpers/usage.ts';
import type { UsageScope } from '../../crd/schema/usage.ts';
import { errorMessage } from '../../errors.ts';
import { printableLines } from '../../values/printable.ts';
import { withFullStop } from '../../values/sentence.ts';
import { clusterDisplayKey, namedOrOnlyCluster, type Command, type Invocation } from '../command.ts';
import { CliError } from '../kubectl.ts';
import { show } from '../output.ts';
import { usageData } from '../usage/data.ts';
import { usageScreen } from '../usage/screen.ts';
import type { UsageResult } from '../usage/verdict.ts';
import { timeoutOption } from '../wait.ts';
import { resultWithNames, runOperation } from './follow.ts';

/** `kubectl etcdc usage`. Only the report goes to standard output. */
export const usageCommand: Command = {
  kind: 'reads',
  group: 'Inspect',
  usage: '[NAME]',
  does: 'Shows what fills the database, and what is written most',
  examples: [
    { does: 'Show what fills the database of shop', line: 'usage shop' },
    { does: 'Look below one prefix of a snapshot file', line: 'usage --file=snapshot.db --prefix=/registry/' },
  ],
  argCount: [0, 1],
  options: {
    file: { type: 'string', does: 'instead of a cluster: a snapshot or db file, also compressed or archived' },
    prefix: { type: 'string', does: 'list only the keys that begin with this text' },
    depth: { type: 'string', does: `levels of prefixes, from 1 to ${maxUsageDepth}. Default: more where the data is` },
    html: { type: 'string', does: 'also write a page with a treemap to this file' },
    ...timeoutOption,
  },
  async run(call) {
    const { file, html } = call.options;
    const scope = parseScope(call);
    await checkOptions(call);
    const result = await (file === undefined ? analyzeCluster(call, scope) : analyzeFile(call, String(file), scope));
    show(call, usageData(result), () => usageScreen(result, scope));
    if (html === undefined) return;
    const { usagePage } = await import('../usage/page.ts');
    await writeFile(String(html), usagePage(result)).catch(failWith('write', String(html)));
    call.warn(printableLines([`Wrote ${String(html)}. It has names of keys and users, and no values.`]));
  },
};

/** Reads --prefix and --depth. */
function parseScope({ options: { prefix, depth } }: Invocation): UsageScope {
  const scope = prefix === undefined ? {} : { prefix: String(prefix) };
  if (depth === undefined) return scope;
  if (/^[1-9]$/.test(String(depth)) && Number(depth) <= maxUsageDepth) return { ...scope, depth: Number(depth) };
  throw new CliError(`--depth must be a whole number from 1 to ${maxUsageDepth}. To look deeper, add --prefix.`);
}

/** Throws a CliError for options that conflict, before any work begins. */
async function checkOptions({ args, options: { file, html } }: Invocation): Promise<void> {
  if (file === undefined) return;
  if (args.length > 0) throw new CliError('Choose one: the name of a cluster, or --file.');
  if (html !== undefined && (await identityOf(String(file))) === (await identityOf(String(html))))
    throw new CliError('--html would overwrite the snapshot. Choose another file.');
}

/** What all names of one file have in common. For a missing file, its path. */
const identityOf = (path: string): Promise<string> =>
  stat(path, { bigint: true }).then(
    ({ dev, ino }) => `${dev}:${ino}`,
    () => path,
  );

async function analyzeCluster(call: Invocation, usage: UsageScope): Promise<UsageResult> {
  const cluster = await namedOrOnlyCluster(call).catch((cause: unknown) => suggestFileOption(call, cause));
  const report = await runOperation(
    { ...call, say: call.warn },
    cluster,
    { type: 'AnalyzeUsage', ignoreWindow: false, usage, ttlAfterFinished: '10m' },
    {
      generateName: 'usage-',
      resultOf: async (status, operation) => {
        const whole = await resultWithNames(call, operation, status, 'usage');
        // Only the status has the quota.
        return whole && { ...status.usage, ...whole };
      },
    },
  );
  return { title: clusterDisplayKey(cluster), report, cluster };
}

/** Rethrows why no cluster was found, with a hint if its name is that of a file. A cluster can have such a name too. */
async function suggestFileOption({ args: [name = ''], options }: Invocation, cause: unknown): Promise<never> {
  // `folder/file` has been read as NAMESPACE/NAME.
  const paths = [name, join(String(options['namespace'] ?? ''), name)];
  const path = paths.find((each) => existsSync(each) && !statSync(each).isDirectory());
  if (path === undefined) throw cause;
  const hint = `To analyze the file ${path}, put --file before its name.`;
  throw new CliError(cause instanceof CliError ? [...cause.message.split('\n'), hint] : hint, { cause });
}

const progressIntervalMs = 2_000;

/** Analyzes a local file. The code is imported on demand, because no other command needs etcd's formats. */
async function analyzeFile({ warn }: Invocation, path: string, scope: UsageScope): Promise<UsageResult> {
  const { usageOfFile } = await import('../../agent/usage/from-file.ts');
  let done = 0;
  const print = () => warn(done === 0 ? 'Reading the file.\n' : `${Math.floor(done * 100)} %\n`);
  using _ = setInterval(print, progressIntervalMs);
  const analyzed = usageOfFile(path, scope, (fraction) => (done = fraction));
  return { title: basename(path), report: await analyzed.catch(failWith('analyze', path)) };
}

/** For `catch`: ends the command with what has failed, and the cause. That can be about another path, as in TMPDIR. */
const failWith =
  (verb: string, path: string) =>
  (cause: NodeJS.ErrnoException): never => {
    const [, text = errorMessage(cause)] = getSystemErrorMap().get(cause.errno ?? 0) ?? [];
    const other = (cause.path ?? path) === path ? '' : ` (${cause.path})`;
    throw new CliError(withFullStop(`Cannot ${verb} ${path}: ${text}${other}`), { cause });
  };
