// What `history --key` and `history --kubernetes-namespace` print: the changes of a key, and how to undo them. Pure.
// Danger avoided: the advice names a revision at which Kubernetes had already begun to delete the object.
import {
  deletionsIn,
  kubernetesPrefixes,
  namespaceOfKey,
  type Deletion,
  type KubernetesNamespace,
} from '../crd/helpers/kubernetes-keys.ts';
import type { KeyChangesStatus, ListedChange } from '../crd/schema/keys.ts';
import { printableLines } from '../values/printable.ts';
import { formatBytes } from '../values/quantity.ts';
import { quoteIfUnusual } from '../values/sentence.ts';
import { shellQuote } from '../values/shell-word.ts';
import { indented, formatTable } from '../values/table.ts';
import { parseTimeMs } from '../values/time.ts';
import { formatLocalTime, type LocalClock } from './recovery-target.ts';

export type ChangesSubject = { readonly key: string } | KubernetesNamespace;

/** A command of the plugin for this cluster, with the options that each command needs. */
type CommandLine = (name: string) => string;

export function changesScreen(
  changes: KeyChangesStatus,
  { command, ...subject }: ChangesSubject & { readonly command: CommandLine },
  clock: LocalClock,
): string {
  const { from, until, items, hasOlder } = changes;
  const shown = (time: string): string => formatLocalTime(parseTimeMs(time), clock);
  const name = 'key' in subject ? quoteIfUnusual(subject.key) : `the namespace ${subject.kubernetesNamespace}`;
  const span = `${name} from ${shown(from)} to ${shown(until)}`;
  const oldest = items.at(-1);
  if (oldest === undefined) {
    const hint = 'key' in subject ? '--key takes the whole name of a key.' : 'Check the name and --etcd-prefix.';
    return printableLines([`The history has no change of ${span}. ${hint}`]);
  }
  const rows = items.map(({ time, revision, type, size, lease = '', kubernetesObject }) => [
    shown(time),
    String(revision),
    kubernetesObject === 'Terminating' ? 'put, Terminating' : type.toLowerCase(),
    size === undefined ? '' : formatBytes(size),
    lease,
  ]);
  const older = `Older changes: ${command('history')} ${optionsFor(subject)} --at ${oldest.revision - 1}`;
  return printableLines([
    `Changes of ${span}:`,
    ...indented(formatTable([['TIME', 'REVISION', 'CHANGE', 'BYTES', 'LEASE'], ...rows])),
    ...(hasOlder === true ? [older] : []),
    ...adviceFor(changes, subject, command('restore')),
  ]);
}

function optionsFor(subject: ChangesSubject): string {
  if ('key' in subject) return `--key=${shellQuote(subject.key)}`;
  const { kubernetesNamespace, etcdPrefix } = subject;
  const prefix = etcdPrefix === undefined ? '' : ` --etcd-prefix=${shellQuote(etcdPrefix)}`;
  return `--kubernetes-namespace=${kubernetesNamespace}${prefix}`;
}

function adviceFor(changes: KeyChangesStatus, subject: ChangesSubject, restore: string): readonly string[] {
  if (!('key' in subject)) return namespaceAdvice(changes, `${restore} ${optionsFor(subject)}`);
  const { items } = changes;
  const isKubernetes =
    kubernetesPrefixes.some((prefix) => subject.key.startsWith(prefix)) ||
    items.some(({ kubernetesObject }) => kubernetesObject !== undefined);
  const namespace = isKubernetes ? namespaceOfKey(subject.key) : undefined;
  const [deletion] = deletionsIn(items);
  if (namespace !== undefined && deletion !== undefined) return adviceFor(changes, namespace, restore);
  const newest = newestUndoableChange(items);
  const undone = (deletion !== undefined && deletion.last === newest ? deletion.first : newest)?.revision ?? 0;
  const overwrite = items[0]?.type === 'Put' ? ' --overwrite' : '';
  const earlierPut =
    'Kubernetes can begin a deletion with an earlier put, which sets deletionTimestamp. An object that comes back with it is deleted again.';
  return [
    ...(isKubernetes && deletion !== undefined ? [earlierPut] : []),
    `To restore the key as it was just before revision ${undone}: ${restore} ${optionsFor(subject)} --at ${undone - 1}${overwrite}`,
  ];
}

/** The newest change before which the key possibly had a value. */
const newestUndoableChange = (items: readonly ListedChange[]): ListedChange | undefined =>
  items.find((_, at) => items[at + 1]?.type !== 'Delete');

/** A command for each deletion, the newest first: somebody can have created and deleted the name again since. */
function namespaceAdvice({ items, hasOlder }: KeyChangesStatus, restore: string): readonly string[] {
  const deletions = deletionsIn(items);
  const adviceOf = ({ first, last, isBeginKnown }: Deletion): string => {
    if (hasOlder === true && first === items.at(-1))
      return `The deletion up to revision ${last.revision} can have begun in the older changes.`;
    return isBeginKnown
      ? `To undo the deletion that began at revision ${first.revision}: ${restore} --at ${first.revision - 1}`
      : `The values do not show which put before revision ${last.revision} began the deletion. Take the one at the time of \`kubectl delete\`, and subtract 1: ${restore} --at REVISION`;
  };
  if (deletions.length === 0) return ['The namespace was not deleted in this time.'];
  const isUnfinished = items[0]?.kubernetesObject === 'Terminating';
  return [
    ...(isUnfinished ? ['The namespace is still Terminating. It can be restored when it is gone.'] : []),
    ...deletions.map(adviceOf),
  ];
}
