// Lists the changes of a key in a history, and restores single keys into the running cluster. Only agents can read the store, so each request is an
// EtcdOperation, and the plugin waits for its result.
import { createInterface } from 'node:readline/promises';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { RestoreKeys } from '../../crd/schema/keys.ts';
import { shellWord } from '../../values/shell-word.ts';
import { commandFor, keyOf, namedOrOnlyCluster, sayIfPaused, type Call } from '../command.ts';
import { whyNotCovered } from '../covered.ts';
import { changesScreen, outcomeScreen, writesIn } from '../keys-screens.ts';
import { Complaint } from '../kubectl.ts';
import { localZone, momentIn, momentInWords, type Clock, type Moment } from '../moment.ts';
import { follow } from './follow.ts';
import { neededDecryption, targetOf } from './restore-at.ts';
import type { Task } from './tasks.ts';

export async function keyHistory(call: Call, cluster: EtcdCluster, key: string): Promise<void> {
  const clock = { now: Date.now(), zone: localZone };
  const { at = 'newest' } = call.options;
  const { target: _, ...until } = targetOf(momentIn(String(at), clock));
  const decryption = neededDecryption(call, cluster);
  const listChanges = { key: notEmpty('key', key), ...until, ...decryption };
  const changes = await answerTo(call, cluster, { type: 'ListChanges', ignoreWindow: false, listChanges }, 'changes');
  const secret =
    decryption.decryptionSecret === undefined ? '' : ` --decryption-secret=${shellWord(decryption.decryptionSecret)}`;
  const command = (name: string): string => `${commandFor(cluster, name)}${secret}`;
  call.say(changesScreen(changes, { key, command }, clock));
}

export async function restoreKeys(call: Call): Promise<number> {
  const clock = { now: Date.now(), zone: localZone };
  const [keys, moment] = [keysIn(call), momentOf(call, clock)];
  const cluster = await namedOrOnlyCluster(call);
  call.say(`Moment: ${momentInWords(moment, clock)}, in the history of ${keyOf(cluster)}.\n`);
  const why = whyNotCovered(cluster, moment, clock);
  if (why !== undefined) throw new Complaint(why);
  const asked: RestoreKeys = {
    ...keys,
    ...targetOf(moment),
    target: moment.target,
    ...neededDecryption(call, cluster),
  };
  const task = { type: 'RestoreKeys', ignoreWindow: false, clusterID: cluster.status?.clusterID ?? '' } as const;
  const preview = await answerTo(call, cluster, { ...task, restoreKeys: { ...asked, dryRun: true } }, 'preview');
  call.say(outcomeScreen(preview, asked, 'preview'));
  const writes = call.options['dry-run'] === true ? 0 : writesIn(preview, asked);
  if (writes === 0 || !(await agrees(call, writes, cluster))) {
    call.say('Nothing was written.\n');
    return writes === 0 ? 0 : 1;
  }
  sayIfPaused(call, cluster);
  const restoreKeys = { ...asked, previewRevision: preview.comparedRevision };
  const restored = await answerTo(call, cluster, { ...task, restoreKeys }, 'restored');
  call.say(outcomeScreen(restored, asked, 'result'));
  return 0;
}

function keysIn({ words, options }: Call): Pick<RestoreKeys, 'prefix' | 'key' | 'overwrite'> {
  const { prefix, key } = options;
  if (prefix !== undefined && key !== undefined) throw new Complaint('Choose one: --prefix, or --key.');
  if (words.length > 1 || options['in-place'] === true)
    throw new Complaint('--prefix and --key write into the running cluster. Leave out NEW and --in-place.');
  const overwrite = options['overwrite'] === true ? { overwrite: true } : {};
  return prefix === undefined
    ? { key: notEmpty('key', String(key)), ...overwrite }
    : { prefix: notEmpty('prefix', String(prefix)), ...overwrite };
}

/** Throws a CliError for an empty option, which is mostly a shell variable that is not set. */
function notEmpty(option: string, text: string): string {
  if (text !== '') return text;
  throw new Complaint(`--${option} is empty. Write a name such as /shop/${option === 'key' ? 'cart' : ''}.`);
}

function momentOf({ options: { at = 'newest' } }: Call, clock: Clock): Exclude<Moment, { target: 'Newest' }> {
  const moment = momentIn(String(at), clock);
  if (moment.target !== 'Newest') return moment;
  throw new Complaint(
    "Add --at with a moment before the mistake, such as '10 minutes ago'. To find it, run `kubectl etcdc history --key KEY`.",
  );
}

async function agrees({ options }: Call, writes: number, cluster: EtcdCluster): Promise<boolean> {
  if (options['yes'] === true) return true;
  if (!process.stdin.isTTY) throw new Complaint('Nothing was written. Without a terminal, add --yes.');
  using terminal = createInterface({ input: process.stdin, output: process.stderr });
  const question = `Write ${String(writes)} ${writes === 1 ? 'key' : 'keys'} into ${keyOf(cluster)}? [y/N] `;
  // Ctrl+C and Ctrl+D reject.
  return /^y(es)?$/i.test((await terminal.question(question).catch(() => '')).trim());
}

/** Creates the operation, and resolves to this field of its status. */
function answerTo<F extends 'preview' | 'restored' | 'changes'>(
  call: Call,
  cluster: EtcdCluster,
  task: Task,
  field: F,
) {
  const [generateName, ttlAfterFinished, goesOn] =
    field === 'restored' ? ['restore-keys-', '7d', 'The restore'] : ['read-keys-', '10m'];
  return follow(
    call,
    cluster,
    { ...task, ttlAfterFinished },
    { generateName, goesOn, answerIn: (status) => status[field] },
  );
}
