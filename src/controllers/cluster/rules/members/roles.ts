// Keeps the role label and the readiness gate of each Pod up to date. Services, the PodDisruptionBudget and drains read them.
import { metricsPort, peerPort } from '../../../../etcd/arguments.ts';
import { quorum } from '../../../../etcd/quorum.ts';
import { listedShortly } from '../../../../values/sentence.ts';
import { rfc3339 } from '../../../../values/time.ts';
import { awaitsAuth } from '../../assess/auth/auth.ts';
import { isUnchecked } from '../../assess/comparison.ts';
import { isConnected } from '../../assess/connections.ts';
import { isLatched } from '../../assess/identity.ts';
import { isForOperatorOnly } from '../../assess/auth/login.ts';
import { answerOf, healthyVoters, isHealthy, isVoter, listedMembers, namesOf } from '../../assess/members.ts';
import type { Role } from '../../desired/names.ts';
import { actIfAny, wait, type Rule, type Verdict } from '../../gates/rule.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { targetOf, type Step } from '../../steps/step.ts';

export const roles: Rule = {
  name: 'roles',
  does: 'Keeps role label and readiness of each Pod as etcd has them.',
  avoids: 'Clients, budgets and drains trust a member that cannot serve.',
  decide: (o) => update(o) ?? waitForConnections(o),
};

function update(o: Observed): Verdict | undefined {
  const steps = o.members.flatMap((m) => [...setRole(m), ...setGate(o, m)]);
  const names = [...new Set(steps.map(targetOf))];
  const message = `The operator updates role and readiness of ${listedShortly(names)}, as etcd reports them.`;
  return actIfAny('UpdatingPods', message, steps);
}

/** Reports members whose readiness gate stays closed for lack of connections. Otherwise a cluster whose Services have no endpoints would look settled. */
function waitForConnections(o: Observed): Verdict | undefined {
  const apart = o.members.filter((m) => gateOf(o, m) === notConnected && m.pod?.deleting === false);
  const [first] = apart;
  if (first === undefined) return undefined;
  const message = `Clients cannot use ${namesOf(apart)} yet: ${first.name} ${whyNotConnected(o, first) ?? ''}.`;
  return wait('WaitingForConnections', message, {
    next: 'This usually takes a second.',
    action:
      `If this stays, look for a NetworkPolicy that blocks port ${String(peerPort)} between the members, ` +
      `or port ${String(metricsPort)} from the operator.`,
  });
}

function setRole(m: Member): Step[] {
  if (m.pod === undefined || m.pod.deleting || m.listed === undefined) return [];
  // The rule `departures` has relabeled a voter that it is removing.
  const isLeaving = m.latch.removed !== undefined && m.pod.role === 'learner';
  const role: Role = m.listed.isLearner || isLeaving ? 'learner' : 'voter';
  return m.pod.role === role ? [] : [{ kind: 'SetRole', member: m.name, uid: m.pod.uid, role }];
}

function setGate(o: Observed, m: Member): Step[] {
  if (m.pod === undefined || m.pod.deleting) return [];
  const { inQuorum, reason, message } = gateOf(o, m);
  if (inQuorum === m.pod.inQuorum) return [];
  const { uid } = m.pod;
  return [{ kind: 'SetInQuorum', member: m.name, uid, inQuorum, reason, message, at: rfc3339(o.now) }];
}

/** The wanted state of a Pod's readiness gate. */
interface Gate {
  readonly inQuorum: boolean;
  readonly reason: string;
  readonly message: string;
}

const yes: Gate = { inQuorum: true, reason: 'Voter', message: 'The member is a voter and connected to a quorum.' };
const no = (reason: string, message: string): Gate => ({ inQuorum: false, reason, message });

/**
 * The wanted readiness gate of a member. Clients can use a voter when no restart can start it on an empty disk: its ticket is voided. It must also be
 * connected to all healthy voters, because a drain then evicts the next member, and have the same data. In doubt the gate stays: during an election, or
 * when only the operator is cut off.
 */
function gateOf(o: Observed, m: Member): Gate {
  if (m.pod?.container.state !== 'running') return no('NotRunning', 'The container does not run.');
  const unproven = whyUnproven(o, m);
  if (unproven !== undefined) return unproven;
  if (isHealthy(m)) return m.pod.inQuorum || whyNotConnected(o, m) === undefined ? yes : notConnected;
  return cutOff(o, m) ?? (m.pod.inQuorum ? yes : no('Unknown', 'The member was never seen in a quorum.'));
}

/** A closed gate if the member is no voter, not latched or not compared, or if authentication keeps clients out. Undefined otherwise. */
function whyUnproven(o: Observed, m: Member): Gate | undefined {
  if (!isVoter(m)) return no('NotVoter', 'The member is not a voter of the cluster.');
  if (!isLatched(m)) return no('NotRecorded', 'The operator has not recorded the member on its PVC yet.');
  if (awaitsAuth(o)) return noUsers;
  if (isForOperatorOnly(o, m)) return forOperator;
  const isCompared = m.latch.data !== 'Differs' && (m.pod?.inQuorum === true || !isUnchecked(o, m));
  return isCompared ? undefined : notCompared;
}

const noUsers = no('NoAuthentication', 'Clients are let in after authentication is on.');
/** The closed gate of a member that still requires client certificates. */
const forOperator = no('AsksForCertificate', 'The member asks clients for a certificate until it restarts.');
const notCompared = no('NotCompared', 'The data of the member was not found equal to that of most voters.');
const notConnected = no('NotConnected', 'The member is not connected to all other healthy voters yet.');

/**
 * Which healthy voters the member is not connected to, by its own report: its connections are new, go to the current addresses, and carry both
 * directions. The others possibly still report its old address.
 */
function whyNotConnected(o: Observed, m: Member): string | undefined {
  const others = healthyVoters(o).filter((other) => other !== m);
  if (others.length > 0 && answerOf(m)?.activePeers === undefined) return 'does not report its connections';
  const apart = others.filter((other) => !isConnected(o, m, other));
  return apart.length === 0 ? undefined : `is not connected to ${namesOf(apart)}`;
}

/** A closed gate if the member reports connections to less than a quorum. */
function cutOff(o: Observed, m: Member): Gate | undefined {
  const { activePeers, memberID } = answerOf(m) ?? {};
  if (activePeers === undefined) return undefined;
  const voters = listedMembers(o).filter((v) => !v.isLearner);
  const connected = voters.filter((v) => v.id === memberID || activePeers.includes(v.id));
  if (connected.length >= quorum(voters.length)) return undefined;
  return no(
    'Disconnected',
    `The member is connected to ${String(connected.length)} of ${String(voters.length)} voters.`,
  );
}
