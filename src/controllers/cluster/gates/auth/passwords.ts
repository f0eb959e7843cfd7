// Status warnings about passwords. Each names the user and the Secret. Pure.
import { isSecretKey, isSecretName } from '../../../../crd/schema/patterns.ts';
import { longestPassword } from '../../../../values/password.ts';
import { quoted, withFullStop } from '../../../../values/sentence.ts';
import { awaitsAuth, isAuthOn, loginsWithSecret, notesOf, wantsAuth } from '../../assess/auth/auth.ts';
import { faultOf, flawsIn, isTrimmed, refusalOf, type Login, type PasswordFault } from '../../assess/auth/passwords.ts';
import { nameOfPassword, notedVersion } from '../../observed/auth/auth.ts';
import type { Observed } from '../../observed/observed.ts';
import { kubectl } from '../commands.ts';

interface Words<Reason> {
  readonly reason: Reason;
  readonly message: string;
  readonly action: string;
}

/** One warning for each user who does not get the password that the spec names. */
export function unusablePasswords(o: Observed): readonly Words<'PasswordMissing'>[] {
  if (o.auth === undefined) return [];
  const notes = notesOf(o);
  const later = wantsAuth(o) && !isAuthOn(o) && !awaitsAuth(o) ? ' Authentication stays off until then.' : '';
  return loginsWithSecret(o).flatMap((login) => {
    const fault = faultOf(o, notes, login);
    const cause = fault === undefined ? refused(o, login) : causeOf(o, login, fault);
    if (cause === undefined) return [];
    const impact = notedVersion(notes, login.user) === undefined ? 'gets no password' : 'keeps its old password';
    const message = `User ${quoted(login.user)} ${impact}: ${cause}${later}`;
    return [{ reason: 'PasswordMissing', message, action: actionFor(o, login, fault) }];
  });
}

const placeOf = ({ secret }: Login): string => `the key ${quoted(secret.key)} of Secret ${quoted(secret.name)}`;

function causeOf(o: Observed, login: Login, fault: PasswordFault): string {
  const { name, key } = login.secret;
  const counted = flawsIn(o, login.secret).includes('LineBreak') ? ' (a line break counts)' : '';
  return {
    NoSecret: `Secret ${quoted(name)} does not exist.`,
    NoKey: `Secret ${quoted(name)} has no key ${quoted(key)}.`,
    Empty: `${placeOf(login)} is empty.`,
    NoText: `${placeOf(login)} is no text in UTF-8.`,
    TooLong: `${placeOf(login)} has more than ${String(longestPassword)} bytes${counted}, and etcd takes no more.`,
  }[fault];
}

/** The message if etcd has refused this version of the password. */
function refused(o: Observed, login: Login): string | undefined {
  const refusal = refusalOf(o, login);
  if (refusal === undefined || notedVersion(notesOf(o), login.user) === refusal.version) return undefined;
  return `etcd refuses ${placeOf(login)}: ${withFullStop(refusal.words)}`;
}

/** Tells the user how to fix the password. A command has only names that Kubernetes allows, so a shell reads them as text. */
function actionFor(o: Observed, login: Login, fault: PasswordFault | undefined): string {
  const { name, key } = login.secret;
  if (!isSecretName(name) || !isSecretKey(key))
    return `Correct ${fieldOf(login)}: Kubernetes allows no Secret with this name and key.`;
  const write = fault === 'TooLong' ? 'Write a shorter password' : 'Write a password there';
  return fault === 'NoSecret'
    ? `Create the Secret: ${kubectl(o, `create secret generic ${name} --from-literal=${key}=PASSWORD`)}. Or correct ${fieldOf(login)}.`
    : `${write}: ${patch(o, login)}. Or correct ${fieldOf(login)}.`;
}

/** The field of the spec that names the password Secret of this user. */
const fieldOf = ({ user }: Login): string =>
  user === 'root' ? 'spec.auth.rootPasswordSecret' : `passwordSecret of the user ${quoted(user)} in spec.auth.users`;

const patch = (o: Observed, { secret: { name, key } }: Login): string =>
  kubectl(o, `patch secret ${name} -p '{"stringData":{"${key}":"PASSWORD"}}'`);

/** One warning for each user whose password is set, and ends with a line break in its Secret. */
export function lineBreaks(o: Observed): readonly Words<'PasswordLineBreak'>[] {
  const notes = notesOf(o);
  const isSet = ({ user, secret }: Login) => notedVersion(notes, user) === o.auth?.passwords[nameOfPassword(secret)];
  return loginsWithSecret(o)
    .filter((login) => flawsIn(o, login.secret).includes('LineBreak') && isSet(login))
    .map((login) => {
      const impact = isTrimmed(notes, login.user)
        ? 'Since an earlier operator, etcd has the password without it: clients that send it cannot log in.'
        : 'The line break belongs to the password: clients that leave it out cannot log in.';
      return {
        reason: 'PasswordLineBreak',
        message: `The password of user ${quoted(login.user)} in Secret ${login.secret.name} ends with a line break. ${impact}`,
        action: `Write the password without the line break: ${patch(o, login)}. Then restart the clients that sent it.`,
      };
    });
}
