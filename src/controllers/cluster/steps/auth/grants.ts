// Steps on the accounts of EtcdUsers. The seed of their passwords goes from its Secret to etcd's client, and never into a plan.
import { seedKey, seedName, type Turn } from '../../../../crd/helpers/grants.ts';
import { KubeError } from '../../../../errors.ts';
import { configMaps, secrets, type ConfigMap, type ObjectMeta } from '../../../../kube/objects.ts';
import { quoted } from '../../../../values/sentence.ts';
import type { AccountChange } from '../../assess/auth/account-logins.ts';
import { isRemoval, targets } from '../../assess/auth/grants.ts';
import { clusterName } from '../../assess/identity.ts';
import { seedOf } from '../../observed/auth/grants.ts';
import type { Observed } from '../../observed/observed.ts';
import { at, withUID, type Clients, type Definitions } from '../definition.ts';
import { endpoint } from '../etcd.ts';

/** A step on the etcd account of an EtcdUser, the ConfigMap of grants, or the seed Secret. */
export type GrantStep =
  /** Several calls, in their order. After a crash between any two, the next plan has the rest. `uid`: of the EtcdUser. */
  | {
      readonly kind: 'ChangeAccount';
      readonly via: string;
      readonly uid: string;
      readonly user: string;
      readonly changes: readonly AccountChange[];
    }
  /** Creates the notes, or replaces those with this UID. */
  | { readonly kind: 'NoteGrants'; readonly notes: ConfigMap; readonly uid?: string }
  | { readonly kind: 'CreateSeed'; readonly metadata: ObjectMeta }
  | { readonly kind: 'OwnSeed'; readonly metadata: Pick<ObjectMeta, 'uid' | 'ownerReferences'> };

export const grantSteps: Definitions<GrantStep> = {
  ChangeAccount: {
    execute: (clients, o, step) =>
      step.changes.reduce(
        (before: Promise<unknown>, change) =>
          before.then(() =>
            'entry' in change
              ? clients.etcd.changeAuthentication(endpoint(o, step.via), change.entry, change.isWanted)
              : setPassword(clients, o, step, change.password),
          ),
        Promise.resolve(),
      ),
    words: ({ via, user }) => `asks ${via} to update the user ${quoted(user)} and its role`,
    // Only a consistent list proves that an EtcdUser has gone.
    isFinal: ({ changes }) => changes.some(isRemoval),
    target: ({ user }) => `user ${user}`,
  },
  NoteGrants: {
    execute: ({ kube }, _, { notes, uid }) =>
      uid === undefined ? kube.create(configMaps, notes) : kube.apply(configMaps, withUID(notes, uid)),
    words: ({ notes }) => `notes in ConfigMap ${notes.metadata?.name ?? ''} what EtcdUsers have`,
    target: () => targets.notes,
  },
  CreateSeed: {
    execute: ({ kube, etcd }, _, { metadata }) =>
      kube.create(secrets, { metadata, immutable: true, data: { [seedKey]: btoa(etcd.randomPassword()) } }),
    words: ({ metadata }) => `creates Secret ${metadata.name ?? ''}, from which the passwords of EtcdUsers follow`,
    target: () => targets.seed,
  },
  OwnSeed: {
    execute: ({ kube }, o, { metadata }) => kube.patch(secrets, at(o, seedName(clusterName(o).name)), { metadata }),
    words: () => 'makes the PVCs owners of the Secret from which the passwords of EtcdUsers follow',
    target: () => targets.seed,
  },
};

/** Sets a password that is derived from the seed. Fails with Conflict if the seed Secret has changed since the plan. */
function setPassword(
  { kube, etcd }: Clients,
  o: Observed,
  { via, uid }: Extract<GrantStep, { kind: 'ChangeAccount' }>,
  { username, turn, seed }: Turn,
): Promise<void> {
  const name = seedName(clusterName(o).name);
  return kube.get(secrets, at(o, name)).then((found) => {
    const now = seedOf(found);
    if (now.uid !== seed || !now.isUsable) throw new KubeError('Conflict', `Secret ${name} has changed`);
    return etcd.setPassword(endpoint(o, via), username, { seed: found.data?.[seedKey] ?? '', uid, turn });
  });
}
