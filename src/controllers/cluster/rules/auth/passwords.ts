// Status warnings about passwords. Each names the user and the Secret. Pure.
import { isSecretKey, isSecretName } from '../../../../crd/schema/patterns.ts';
import { maxPasswordBytes } from '../../../../values/password.ts';
import { quoteIfUnusual, withFullStop } from '../../../../values/sentence.ts';
import { awaitsAuth, isAuthOn, usersWithPasswordSecret, currentAuthRecord, wantsAuth } from '../../assess/auth/auth.ts';
import {
  passwordFaultOf,
  observedPasswordFlaws,
  isPasswordTrimmed,
  passwordRefusalOf,
  type UserWithSecret,
  type PasswordFault,
} from '../../assess/auth/passwords.ts';
import { nameOfPassword, recordedPasswordVersion } from '../../observed/auth/auth.ts';
import type { Observed } from '../../observed/observed.ts';
import { kubectl } from '../shared/commands.ts';

interface PasswordWarning<Reason> {
  readonly reason: Reason;
  readonly message: string;
  readonly action: string;
}

/** One warning for each user who does not get the password that the spec names. */
export function unusablePasswordWarnings(o: Observed): readonly PasswordWarning<'PasswordMissing'>[] {
  if (o.auth === undefined) return [];
  const notes = currentAuthRecord(o);
  const later = wantsAuth(o) && !isAuthOn(o) && !awaitsAuth(o) ? ' Authentication stays off until then.' : '';
  return usersWithPasswordSecret(o).flatMap((login) => {
    const fault = passwordFaultOf(o, notes, login);
    const cause = fault === undefined ? formatPasswordRefusal(o, login) : formatPasswordFault(login, fault);
    if (cause === undefined) return [];
    const impact =
      recordedPasswordVersion(notes, login.user) === undefined ? 'gets no password' : 'keeps its old password';
    const hint = o.auth?.hints?.[nameOfPassword(login.secret)];
    const message = `User ${quoteIfUnusual(login.user)} ${impact}: ${cause}${hint === undefined ? '' : ` ${hint}`}${later}`;
    return [{ reason: 'PasswordMissing', message, action: passwordAdvice(o, login, fault) }];
  });
}

const formatSecretKey = ({ secret }: UserWithSecret): string =>
  `the key ${quoteIfUnusual(secret.key)} of Secret ${quoteIfUnusual(secret.name)}`;

function formatPasswordFault(login: UserWithSecret, fault: PasswordFault): string {
  const { name, key } = login.secret;
  return {
    NoSecret: `Secret ${quoteIfUnusual(name)} does not exist.`,
    NoKey: `Secret ${quoteIfUnusual(name)} has no key ${quoteIfUnusual(key)}.`,
    Empty: `${formatSecretKey(login)} is empty.`,
    NoText: `${formatSecretKey(login)} is no text in UTF-8.`,
    TooLong: `${formatSecretKey(login)} has more than ${String(maxPasswordBytes)} bytes, and etcd takes no more.`,
  }[fault];
}

/** The message if etcd has refused this version of the password. */
function formatPasswordRefusal(o: Observed, login: UserWithSecret): string | undefined {
  const refusal = passwordRefusalOf(o, login);
  if (refusal === undefined || recordedPasswordVersion(currentAuthRecord(o), login.user) === refusal.version)
    return undefined;
  return `etcd refuses ${formatSecretKey(login)}: ${withFullStop(refusal.message)}`;
}

/**
 * Tells the user how to fix the password. A command has only names that Kubernetes allows, so a shell reads them as
 * text.
 */
function passwordAdvice(o: Observed, login: UserWithSecret, fault: PasswordFault | undefined): string {
  const { name, key } = login.secret;
  if (!isSecretName(name) || !isSecretKey(key))
    return `Correct ${passwordSpecField(login)}: Kubernetes allows no Secret with this name and key.`;
  const write = fault === 'TooLong' ? 'Write a shorter password' : 'Write a password there';
  return fault === 'NoSecret'
    ? `Create the Secret: ${kubectl(o, `create secret generic ${name} --from-literal=${key}=PASSWORD`)}. Or correct ${passwordSpecField(login)}.`
    : `${write}: ${patchPasswordCommand(o, login)}. Or correct ${passwordSpecField(login)}.`;
}

const passwordSpecField = ({ user }: UserWithSecret): string =>
  user === 'root'
    ? 'spec.auth.rootPasswordSecret'
    : `passwordSecret of the user ${quoteIfUnusual(user)} in spec.auth.users`;

const patchPasswordCommand = (o: Observed, { secret: { name, key } }: UserWithSecret): string =>
  kubectl(o, `patch secret ${name} -p '{"stringData":{"${key}":"PASSWORD"}}'`);

/** One warning for each user whose password is set, and ends with a line break in its Secret. */
export function lineBreakWarnings(o: Observed): readonly PasswordWarning<'PasswordLineBreak'>[] {
  const notes = currentAuthRecord(o);
  const isSet = ({ user, secret }: UserWithSecret) =>
    recordedPasswordVersion(notes, user) === o.auth?.passwords[nameOfPassword(secret)];
  return usersWithPasswordSecret(o)
    .filter((login) => observedPasswordFlaws(o, login.secret).includes('LineBreak') && isSet(login))
    .map((login) => {
      const impact = isPasswordTrimmed(notes, login.user)
        ? 'etcd has the password without it: clients that send it cannot log in.'
        : 'The line break belongs to the password: clients that leave it out cannot log in.';
      return {
        reason: 'PasswordLineBreak',
        message: `The password of user ${quoteIfUnusual(login.user)} in Secret ${login.secret.name} ends with a line break. ${impact}`,
        action: `Write the password without the line break: ${patchPasswordCommand(o, login)}. Then restart the clients that sent it.`,
      };
    });
}
