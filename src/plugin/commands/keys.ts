// Lists the changes of a key in a history, and restores single keys into the running cluster. Only agents can read the
// store, so each request is an EtcdOperation, and the plugin waits for its result.
import { mapKeyNames } from '../../crd/helpers/key-names.ts';
import { withPreviewTarget, type KubernetesNamespace } from '../../crd/helpers/kubernetes-keys.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { KeyRestoreOutcome, RestoreKeys } from '../../crd/schema/keys.ts';
import { isNamespaceName } from '../../crd/schema/patterns.ts';
import { unquote } from '../../values/sentence.ts';
import { shellQuote } from '../../values/shell-word.ts';
import { changesScreen, type ChangesSubject } from '../changes-screen.ts';
import {
  confirm,
  pluginCommandFor,
  clusterDisplayKey,
  namedOrOnlyCluster,
  printIfPaused,
  type Invocation,
} from '../command.ts';
import { keyRestoreConsequence } from '../consequences.ts';
import { whyNotCovered } from '../history-coverage.ts';
import { outcomeScreen, countKeyWrites, foundNamespaceScreen, type KeySelection } from '../keys-screens.ts';
import { CliError } from '../kubectl.ts';
import { isDryRun, show } from '../output.ts';
import {
  localZone,
  parseRecoveryTarget,
  formatRecoveryTarget,
  type LocalClock,
  type ParsedRecoveryTarget,
} from '../recovery-target.ts';
import { resultWithNames, runOperation } from './follow.ts';
import { requireDecryption, restoreTargetFields } from './restore-at.ts';
import type { OperationRequest } from './tasks.ts';

export const etcdPrefixOption = {
  'etcd-prefix': { type: 'string', does: 'that flag of kube-apiserver, if several have this namespace' },
} as const;

/** Whether the options of `restore` select some keys, and not a whole cluster. */
export const selectsKeys = ({ options }: Invocation): boolean =>
  ['prefix', 'key', 'kubernetes-namespace', 'etcd-prefix'].some((option) => options[option] !== undefined);

/** Runs `history --key` or `--kubernetes-namespace`: prints the changes of one etcd key from the continuous backup. */
export async function showKeyHistory(call: Invocation, cluster: EtcdCluster, subject: ChangesSubject): Promise<void> {
  const clock = { now: Date.now(), zone: localZone };
  const { at = 'newest' } = call.options;
  const { target: _, ...until } = restoreTargetFields(parseRecoveryTarget(String(at), clock));
  const decryption = requireDecryption(call, cluster);
  const listChanges = { ...subject, ...until, ...decryption };
  const changes = await runOperation(
    call,
    cluster,
    { type: 'ListChanges', ignoreWindow: false, listChanges, ttlAfterFinished: reading.ttlAfterFinished },
    { generateName: reading.generateName, resultOf: (status) => status.changes },
  );
  const secret =
    decryption.decryptionSecret === undefined ? '' : ` --decryption-secret=${shellQuote(decryption.decryptionSecret)}`;
  const command = (name: string): string => `${pluginCommandFor(cluster, name)}${secret}`;
  show(call, changes, () => changesScreen(changes, { ...subject, command }, clock));
}

/** Runs `restore --prefix`, `--key` or `--kubernetes-namespace`: restores keys into the running cluster. */
export async function runKeyRestore(call: Invocation): Promise<void> {
  const clock = { now: Date.now(), zone: localZone };
  const keys = parseKeySelection(call);
  const target = parsePastTarget(call, keys, clock);
  const cluster = await namedOrOnlyCluster(call);
  const targetText = target === undefined ? 'just before the deletion began' : formatRecoveryTarget(target, clock);
  call.say(`Recovery target: ${targetText}, in the history of ${clusterDisplayKey(cluster)}.\n`);
  const why = whyNotCovered(cluster, target ?? { target: 'Newest' }, clock);
  if (why !== undefined) throw new CliError(why);
  const asked: RestoreKeys = {
    ...keys,
    ...(target && { ...restoreTargetFields(target), target: target.target }),
    ...requireDecryption(call, cluster),
  };
  const task = { type: 'RestoreKeys', ignoreWindow: false, clusterID: cluster.status?.clusterID ?? '' } as const;
  const preview = await runKeysOperation(
    call,
    cluster,
    { ...task, restoreKeys: { ...asked, dryRun: true } },
    'preview',
  );
  call.say(foundNamespaceScreen(preview, asked, clock) + outcomeScreen(preview, asked, 'preview'));
  const writes = isDryRun(call) ? 0 : countKeyWrites(preview, asked);
  if (writes === 0) return show(call, { preview: withPlainNames(preview) }, () => 'Nothing was written.\n');
  await confirm(call, keyRestoreConsequence(writes, clusterDisplayKey(cluster)));
  printIfPaused(call, cluster);
  const restoreKeys = { ...withPreviewTarget(asked, preview), previewRevision: preview.comparedRevision };
  const restored = await runKeysOperation(call, cluster, { ...task, restoreKeys }, 'restored');
  const data = { preview: withPlainNames(preview), restored: withPlainNames(restored) };
  show(call, data, () => outcomeScreen(restored, asked, 'result'));
}

/** For --output: the agent has quoted unusual names for a terminal. */
const withPlainNames = (outcome: KeyRestoreOutcome) => mapKeyNames(outcome, (names) => names.map(unquote));

/** Reads which keys to restore, and --overwrite. Throws a CliError for conflicting options. */
function parseKeySelection(call: Invocation): KeySelection {
  const { args, options } = call;
  const { prefix } = options;
  const subject = parseKeyOrNamespace(call);
  if (prefix !== undefined && subject !== undefined)
    throw new CliError('Choose one: --prefix, --key, or --kubernetes-namespace.');
  if (args.length > 1 || options['in-place'] === true)
    throw new CliError('A restore of keys writes into the running cluster. Leave out NEW and --in-place.');
  const overwrite = options['overwrite'] === true ? { overwrite: true } : {};
  return { ...(subject ?? { prefix: requireNonEmpty('prefix', String(prefix)) }), ...overwrite };
}

/** Reads --key, or --kubernetes-namespace and --etcd-prefix. Undefined without them. */
export function parseKeyOrNamespace(call: Invocation): ChangesSubject | undefined {
  const { key } = call.options;
  const namespace = parseNamespace(call);
  if (key === undefined) return namespace;
  if (namespace !== undefined) throw new CliError('Choose one: --key, or --kubernetes-namespace.');
  return { key: requireNonEmpty('key', String(key)) };
}

function parseNamespace({ options }: Invocation): KubernetesNamespace | undefined {
  const { 'kubernetes-namespace': name, 'etcd-prefix': prefix } = options;
  if (name === undefined && prefix !== undefined) throw new CliError('--etcd-prefix needs --kubernetes-namespace.');
  if (name === undefined) return undefined;
  if (!isNamespaceName(String(name)))
    throw new CliError('--kubernetes-namespace takes the name of a namespace, such as shop.');
  if (prefix === '') throw new CliError('--etcd-prefix is empty. Write that of kube-apiserver, such as /registry.');
  return { kubernetesNamespace: String(name), ...(prefix !== undefined && { etcdPrefix: String(prefix) }) };
}

/** Throws a CliError for an empty option, which is mostly a shell variable that is not set. */
function requireNonEmpty(option: string, text: string): string {
  if (text !== '') return text;
  throw new CliError(`--${option} is empty. Write a name such as /shop/${option === 'key' ? 'cart' : ''}.`);
}

/** The time or revision from --at. Undefined for the default of a namespace. Throws a CliError for `newest`. */
function parsePastTarget(
  { options: { at } }: Invocation,
  { kubernetesNamespace }: KeySelection,
  clock: LocalClock,
): Exclude<ParsedRecoveryTarget, { target: 'Newest' }> | undefined {
  if (at === undefined && kubernetesNamespace !== undefined) return undefined;
  const target = parseRecoveryTarget(String(at ?? 'newest'), clock);
  if (target.target !== 'Newest') return target;
  throw new CliError(
    kubernetesNamespace === undefined
      ? "Add --at with a time before the mistake, such as '10 minutes ago'. To find it, run `kubectl etcdc history --key KEY`."
      : 'Leave out --at, to get the namespace as it was just before its deletion began.',
  );
}

/** The name prefix and the lifetime of EtcdOperations that only read. They are deleted soon. */
const reading = { generateName: 'read-keys-', ttlAfterFinished: '10m' };
const writing = { generateName: 'restore-keys-', ttlAfterFinished: '7d', workName: 'The restore' };

/** Creates an EtcdOperation that previews or restores keys, and resolves to its outcome. */
function runKeysOperation(
  call: Invocation,
  cluster: EtcdCluster,
  task: OperationRequest,
  field: 'preview' | 'restored',
) {
  const { ttlAfterFinished, ...names } = field === 'restored' ? writing : reading;
  return runOperation(
    call,
    cluster,
    { ...task, ttlAfterFinished },
    { ...names, resultOf: (status, operation) => resultWithNames(call, operation, status, field) },
  );
}
