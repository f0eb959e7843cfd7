// Steps on users, roles and authentication in etcd. A password goes from its Secret to etcd, and never into a plan.
import { loginKey } from '../../../../crd/tls-names.ts';
import { EtcdError, KubeError, PasswordRefused } from '../../../../errors.ts';
import type { AuthEntry } from '../../../../etcd/auth.ts';
import { configMaps, secrets, type ConfigMap } from '../../../../kube/objects.ts';
import { withoutLineBreak } from '../../../../values/password.ts';
import { same } from '../../../../values/same.ts';
import { quoted } from '../../../../values/sentence.ts';
import { authNotes, notesOf, type PasswordChange } from '../../assess/auth/auth.ts';
import { clusterName } from '../../assess/identity.ts';
import { clusterLabels } from '../../desired/names.ts';
import { ownedMetadata } from '../../desired/user-fields.ts';
import { notesKey, passwordVersion, valueIn, type AuthNotes } from '../../observed/auth/auth.ts';
import type { Observed } from '../../observed/observed.ts';
import { at, withUID, type Definitions } from '../definition.ts';
import { endpoint } from '../etcd.ts';

/** A step on users, roles, passwords or authentication. `via`: the name of the member that gets the request. */
export type AuthStep =
  | { readonly kind: 'ChangeAuth'; readonly via: string; readonly entry: AuthEntry; readonly isWanted: boolean }
  | ({ readonly kind: 'SetPassword'; readonly via: string } & PasswordChange)
  /** The Secret of the operator's own user. It gets a random password, which no plan has. */
  | { readonly kind: 'CreateLogin'; readonly secret: string }
  | { readonly kind: 'DeleteLogin'; readonly secret: string; readonly uid: string }
  /** Creates the notes, or replaces those with this UID. */
  | { readonly kind: 'NoteAuth'; readonly notes: ConfigMap; readonly uid?: string };

/** The target of all these steps: the status has room for one word. */
const target = () => 'authentication';

export const authSteps: Definitions<AuthStep> = {
  ChangeAuth: {
    execute: ({ etcd }, o, { via, entry, isWanted }) => etcd.changeAuthentication(endpoint(o, via), entry, isWanted),
    words: ({ via, entry, isWanted }) => `asks ${via} to ${isWanted ? 'add' : 'remove'} ${inWords(entry)}`,
    target,
  },
  SetPassword: {
    execute({ kube, etcd }, o, { via, user, secret, isTrimmed }) {
      const to = endpoint(o, via);
      if (secret === undefined) return etcd.setPassword(to, user);
      return kube.get(secrets, at(o, secret.name)).then((found) => {
        if (passwordVersion(found, secret.key) !== secret.version)
          throw new KubeError('Conflict', `Secret ${secret.name} has changed`);
        const value = valueIn(found, secret.key) ?? '';
        return etcd
          .setPassword(to, user, isTrimmed === true ? withoutLineBreak(value) : value)
          .catch((error: unknown) => {
            const isRefused = error instanceof EtcdError && error.code === 'Refused';
            throw isRefused ? new PasswordRefused(user, secret.version, error) : error;
          });
      });
    },
    words: ({ via, user, secret }) =>
      `asks ${via} to set the password of ${quoted(user)}: ${secret === undefined ? 'a random one' : `that in Secret ${secret.name}`}`,
    target,
  },
  CreateLogin: {
    execute({ kube, etcd }, o, { secret }) {
      const cluster = clusterName(o);
      const metadata = ownedMetadata(cluster, secret, clusterLabels(cluster));
      const data = { [loginKey]: btoa(etcd.randomPassword()) };
      return kube.create(secrets, { apiVersion: 'v1', kind: 'Secret', metadata, data });
    },
    words: ({ secret }) => `creates Secret ${secret} with a random password`,
    target,
  },
  DeleteLogin: {
    execute: ({ kube }, o, { secret, uid }) => kube.delete(secrets, at(o, secret), uid),
    words: ({ secret }) => `deletes Secret ${secret}`,
    target,
  },
  NoteAuth: {
    execute: ({ kube }, _, { notes, uid }) =>
      uid === undefined ? kube.create(configMaps, notes) : kube.apply(configMaps, withUID(notes, uid)),
    words: ({ notes }) => `notes in ConfigMap ${notes.metadata?.name ?? ''} what it adds to etcd`,
    target,
  },
};

/** The step that writes the ConfigMap of auth notes. No step if it is up to date. */
export function noteAuth(o: Observed, notes: AuthNotes): readonly AuthStep[] {
  const { uid, owners = [], ...before } = o.authNotes ?? {};
  const pvcs = o.members.flatMap(({ name, claim }) =>
    claim === undefined || claim.deleting ? [] : [{ name, uid: claim.uid }],
  );
  const isCurrent = same(notes, before) && pvcs.every((pvc) => owners.includes(pvc.uid));
  const isEmpty = notes.made.length === 0 && same(notes.passwords, {}) && notes.operator === undefined;
  if (isCurrent || (uid === undefined && isEmpty)) return [];
  const object = authNotes(clusterName(o), pvcs, { [notesKey]: JSON.stringify(notes) });
  return [{ kind: 'NoteAuth', notes: object, ...(uid === undefined ? {} : { uid }) }];
}

/** The step that records the state of the operator's password in the auth notes. See `AuthNotes.operator`. */
export function noteOperator(o: Observed, operator: string | undefined): readonly AuthStep[] {
  const { operator: _, ...notes } = notesOf(o);
  return noteAuth(o, operator === undefined ? notes : { ...notes, operator });
}

function inWords(entry: AuthEntry): string {
  if (entry.kind === 'Enabled') return 'authentication';
  if (entry.kind === 'User') return `the user ${quoted(entry.user)}`;
  if (entry.kind === 'UserRole') return `the role ${quoted(entry.role)} of the user ${quoted(entry.user)}`;
  return entry.kind === 'Role' ? `the role ${quoted(entry.role)}` : `a permission of the role ${quoted(entry.role)}`;
}
