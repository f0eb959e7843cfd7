// What keeps the feeder from feeding, as errors with the cause that the state names.
import { etcdError } from '../../etcd/grpc-errors.ts';
import { Failure, wordsOf } from '../failure.ts';
import type { AskPerson, BeginAgain, FeedTrouble } from '../protocol/feed-task.ts';

/** An error that the feeder reports, and retries by itself. */
export class Trouble extends Error {
  override readonly name = 'Trouble';
  readonly why: FeedTrouble;
  constructor(why: FeedTrouble, message: string) {
    super(message);
    this.why = why;
  }
}

/** An error that stops replication: the standby cannot go on from what it has. */
export class Halt extends Error {
  override readonly name = 'Halt';
  readonly why: BeginAgain | AskPerson;
  constructor(why: BeginAgain | AskPerson, message: string) {
    super(message);
    this.why = why;
  }
}

export type Problem = Trouble | Halt;

const longest = 200;

/** The cause and the truncated message of an error, as the feeder's state has them. */
export const shown = <Cause>({ why, message }: { readonly why: Cause; readonly message: string }) => ({
  cause: why,
  message: message.length > longest ? `${message.slice(0, longest - 1)}…` : message,
});

/** The path of a field of `standby.endpoints`, quoted for a message. */
export const field = (name: 'urls' | 'username' | 'passwordSecret' | 'tlsSecret'): string =>
  `\`standby.endpoints.${name}\``;

export const diskFull = (): Trouble =>
  new Trouble(
    'DiskFull',
    'The disk of the feeder has no room for the snapshot, or for the writes that the copy lacks.',
  );

function known(error: unknown): Problem | undefined {
  if (error instanceof Trouble || error instanceof Halt) return error;
  if (error instanceof Failure && error.reason === 'VolumeTooSmall') return diskFull();
  return error instanceof Error && error.cause !== undefined ? known(error.cause) : undefined;
}

/** Classifies whatever a call to the source has thrown. */
export function ofSource(error: unknown): Problem {
  const found = known(error);
  if (found !== undefined) return found;
  const { code, message } = etcdError('The source', error);
  if (code === 'NoLeader') return new Trouble('SourceHasNoLeader', 'The source has no leader.');
  if (message.includes('refuses the login')) {
    const advice = `Correct ${field('username')} or ${field('passwordSecret')}.`;
    return new Trouble('LoginRefused', `The source refuses the password, or its user lacks the role root. ${advice}`);
  }
  if (code === 'UserRequired')
    return new Trouble('PasswordMissing', `The source asks for a user. Set ${field('passwordSecret')}.`);
  if (/permission denied|user (?:name )?not found|does not have root role/.test(message)) {
    const advice = `Set ${field('passwordSecret')}, or use another certificate in ${field('tlsSecret')}.`;
    return new Trouble('PermissionDenied', `The user of the feeder lacks the role root at the source. ${advice}`);
  }
  return new Trouble(code === 'Refused' ? 'SourceRefused' : 'SourceUnreachable', `${wordsOf(message)}.`);
}

/** Classifies whatever a call to a member of the standby has thrown. */
export const ofMembers = (error: unknown, who = 'A member of the copy'): Problem =>
  known(error) ?? new Trouble('MembersUnreachable', `${wordsOf(etcdError(who, error))}.`);

/** Whether the source is another cluster, or went back in time. Such a halt ends by itself when the right source answers again. */
export const isAboutSource = (error: unknown): error is Halt =>
  error instanceof Halt && ['OtherCluster', 'LowerRevision', 'LowerTerm'].includes(error.why);

/** The halt in place of Compacted, for a source that has possibly gone back in time. */
export const beyondComparison = (): Halt =>
  new Halt('OtherHistory', 'The source has gone back in time, and has compacted the revisions that the copy has.');
