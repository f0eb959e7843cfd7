// The credentials of an application: writes them to files for a client outside of Kubernetes, or replaces them.
import { stallOf } from '../../crd/health.ts';
import { etcdClusters, etcdUsers } from '../../crd/kinds.ts';
import { annotations } from '../../crd/labels.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import type { Secret } from '../../kube/objects.ts';
import { printableLines } from '../../values/printable.ts';
import { confirm, getNamedCluster, userResource, yesOption, type Command, type Invocation } from '../command.ts';
import {
  clusterConnectionInfo,
  credentialSourcesOf,
  userConnectionInfo,
  userNotReadyMessage,
  type ConnectionInfo,
  type LiteralOrSecret,
} from '../connect/connection-info.ts';
import { newLoginConsequence } from '../consequences.ts';
import { CliError, nameArgument } from '../kubectl.ts';
import { nameOf, parseReference } from '../names.ts';
import { updatePrivateFiles } from '../private-files.ts';
import { pollUntilEnd, waitOption } from '../wait.ts';

export const credentialsCommand: Command = {
  kind: 'other',
  group: 'Access',
  usage: 'USER DIR',
  does: 'Writes the login of an EtcdUser, or of etcdcluster/NAME, to files',
  examples: [
    { does: 'Write the login of the EtcdUser api to a folder', line: 'credentials api /etc/api/etcd' },
    {
      does: 'Write a login with all rights, for a client on your own machine',
      line: 'credentials etcdcluster/shop ./login --user=root',
    },
  ],
  argCount: [2, 2],
  options: {
    user: { type: 'string', does: 'for an EtcdCluster: root, or a user of auth.users. Default: the first one' },
  },
  async run(call) {
    const [word = '', folder = ''] = call.args;
    const files = await readCredentials(call, await connectionInfoOf(call, word));
    const changed = await updatePrivateFiles(folder, files);
    // Standard output stays empty without a change, so that a script knows when to reload its application.
    if (changed.length === 0) call.warn('The files are up to date.\n');
    else call.say(printableLines(changed));
  },
};

/**
 * The connection info of the EtcdUser or `etcdcluster/NAME` whose credentials are to be saved.
 * The kind is never guessed: a timer must not get another login when an object with the same name appears.
 */
async function connectionInfoOf(call: Invocation, word: string): Promise<ConnectionInfo> {
  const asked = call.options['user']?.toString();
  if (parseReference(word).kind === etcdClusters.kind) return clusterConnectionInfo(await getNamedCluster(call), asked);
  if (asked !== undefined) throw new CliError('--user is for etcdcluster/NAME. An EtcdUser has one login.');
  return userConnectionInfo(await getWorkingUser(call, word));
}

/** Gets an EtcdUser. Throws a CliError if it has no Secret, or the operator no longer renews that. */
async function getWorkingUser({ kubectl }: Invocation, word: string): Promise<EtcdUser> {
  const name = nameOf(word, etcdUsers);
  const user = await kubectl.json<EtcdUser>(['get', userResource, name]);
  if (user.status?.binding !== undefined && stallOf(user.status) !== 'stalled') return user;
  throw new CliError(`EtcdUser ${name} gets no credentials now. ${userNotReadyMessage(user) ?? ''}`);
}

/**
 * Reads the content of each credentials file. Reads each Secret once, so that a certificate and its key belong together
 * also during a renewal.
 */
async function readCredentials({ kubectl }: Invocation, info: ConnectionInfo): Promise<ReadonlyMap<string, Buffer>> {
  const secrets = new Map<string, Secret>();
  const contentOf = async (source: LiteralOrSecret): Promise<Buffer> => {
    if (typeof source === 'string') return Buffer.from(source);
    const get = ['get', 'secret', nameArgument(source.secret), `--namespace=${info.namespace}`];
    const secret = secrets.get(source.secret) ?? (await kubectl.json<Secret>(get));
    secrets.set(source.secret, secret);
    const value = secret.data?.[source.key] ?? '';
    if (value === '') throw new CliError(`Secret ${source.secret} has no ${source.key}. No file has changed.`);
    return Buffer.from(value, 'base64');
  };
  const files = new Map<string, Buffer>();
  for (const [name, source] of Object.entries(credentialSourcesOf(info))) files.set(name, await contentOf(source));
  if (files.size === 0) throw new CliError(`${info.title} There is nothing to write.`);
  return files;
}

export const replaceLoginCommand: Command = {
  kind: 'other',
  group: 'Access',
  usage: 'USER',
  does: 'Gives an EtcdUser a new password or certificate',
  examples: [
    { does: 'Replace the login of the EtcdUser api, and wait for the new one', line: 'replace-login api --wait' },
  ],
  argCount: [1, 1],
  options: { ...yesOption, ...waitOption },
  async run(call) {
    const user = await getWorkingUser(call, call.args.join());
    const name = user.metadata?.name ?? '';
    const consequence = newLoginConsequence(user);
    await confirm(call, consequence);
    const request = `${annotations.replaceLogin}=${String(Date.now())}`;
    const asked = await call.kubectl.json<EtcdUser>(['annotate', '--overwrite', userResource, name, request]);
    call.say(`${consequence.warning}\n`);
    if (call.options['wait'] === true) await waitForNewLogin(call, asked);
  },
};

/**
 * Waits until an EtcdUser's status counts one more rotation of its password or certificate. Throws a CliError if the
 * EtcdUser is stalled. `Ready` does not tell: it is still True right after the request.
 */
async function waitForNewLogin(call: Invocation, asked: EtcdUser): Promise<void> {
  const isReplaced = ({ status }: EtcdUser): boolean =>
    (status?.secret?.replacements ?? 0) > (asked.status?.replacements ?? 0);
  const user = await pollUntilEnd(call, userResource, asked, (current) => ({
    hasEnded: isReplaced(current) || stallOf(current.status) === 'stalled',
    message: userNotReadyMessage(current),
  }));
  if (!isReplaced(user)) throw new CliError(userNotReadyMessage(user) ?? '');
  call.say('The Secret has the new login. Restart its applications: an open connection keeps the old one.\n');
}
