// The user, who does what the status says: a table from reason to edit.
import type { Reason } from '../../../src/crd/reasons.ts';
import type { EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import { podKind } from '../../../src/kube/objects.ts';
import { editSpec, listAll } from '../../support/loop/lifecycle.ts';
import { at } from '../../support/loop/loop.ts';
import type { World } from './world.ts';

const edits = {
  'removes the cause': (world: World) => world.removeCause(),
  'makes the old setting work again': async (world: World) => world.repairPlatform(),
  'resumes the rollout': ({ env }: World) => editSpec(env, { rollout: { paused: false } }),
  'opens the window': ({ env }: World) => editSpec(env, { maintenance: null }),
  'exempts the cluster from the policy': async (world: World) => world.endPolicy(),
};

type NamedEdit = keyof typeof edits;
export type Edit = NamedEdit | `deletes the Pod ${string}`;

const corrects: readonly NamedEdit[] = ['removes the cause'];
/** An action that says where to look leads the user to the cause, also if it cannot name it. */
const investigates: readonly NamedEdit[] = ['removes the cause', 'makes the old setting work again'];

const editsByReason: Partial<Record<Reason, readonly NamedEdit[]>> = {
  RolloutStalled: corrects,
  SidecarFailing: corrects,
  NewMemberStuck: corrects,
  MemberCrashed: investigates,
  MemberDown: investigates,
  QuorumLost: investigates,
  Unreachable: investigates,
  WaitingForConnections: investigates,
  WaitingForMembers: investigates,
  WaitingForStart: investigates,
  RolloutPaused: ['resumes the rollout'],
  WaitingForWindow: ['opens the window'],
};

/** What the status asks for, the most urgent first. A reason without an action asks for nothing. */
export function editsAskedBy({ plan, conditions }: Partial<EtcdClusterStatus>): readonly Edit[] {
  const entries = [...(plan === undefined ? [] : [plan]), ...(plan?.also ?? [])];
  const table: Partial<Record<string, readonly Edit[]>> = editsByReason;
  const asked = entries.flatMap(({ reason, action }) =>
    action === undefined ? [] : [...(table[reason] ?? []), ...commandsIn(action)],
  );
  // A refusal keeps the reason of its step, and quotes Kubernetes.
  const quotesRefusal = /denied request|pod updates may not change/.test(JSON.stringify([plan, conditions]));
  return quotesRefusal ? [...asked, 'exempts the cluster from the policy'] : asked;
}

const commandsIn = (action: string): readonly Edit[] =>
  [...action.matchAll(/`kubectl -n \S+ delete pod ([\w-]+)`/g)].map(
    ([, pod = '']) => `deletes the Pod ${pod}` as const,
  );

export async function make(edit: Edit, world: World): Promise<void> {
  const named = Object.entries(edits).find(([name]) => name === edit)?.[1];
  if (named !== undefined) return named(world);
  const name = edit.replace('deletes the Pod ', '');
  if ((await listAll(world.env, podKind)).some(({ metadata }) => metadata?.name === name))
    world.env.others.deleteBy(podKind, { ...at, name }, 'Background');
}
