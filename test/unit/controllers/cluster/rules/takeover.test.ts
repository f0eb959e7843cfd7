// The rule takeover: which Services move, which old Pods go, and when a switch is complete.
import { takeover } from '../../../../../src/controllers/cluster/rules/objects/takeover.ts';
import { observed, withStatus, type Modifier } from '../../../../support/builders/observed.ts';
import { table } from '../../../../support/rule-table.ts';
import {
  feederSays,
  inPhase,
  moved,
  noFeeder,
  note,
  ofOurs,
  oldAre,
  oldPods,
  oldService,
  readyCopy,
  statefulSet,
  takenOver,
} from '../../../../support/builders/switching.ts';

const acts = (reason: string, ...steps: readonly string[]) => ({ kind: 'act', reason, steps }) as const;
const moves = acts('MovingClients', 'MoveService old');
const stopsOne = acts('StoppingSource', 'DeleteOldPod old-0');
const stopsBoth = acts('StoppingSource', 'DeleteOldPod old-0', 'DeleteOldPod old-1');
const completes = acts('FinishingSwitch', 'RecordSwitch go');
const silent = feederSays(() => ({ answering: [] }));
const gone = oldAre(() => ({ pods: [] }));
const over = takenOver({ completionTime: note.startTime });
const refused: Modifier = (o) => ({ ...o, refused: { plan: 'MovingClients', message: 'a policy' } });
const released = oldService({ owners: [] });

table(takeover, {
  'an ordinary cluster': { given: observed() },
  'no Service moves to a copy': { given: readyCopy() },
  'no Service moves before a member leads': { given: readyCopy(inPhase('TakingOver')) },
  'the Services come first': { given: readyCopy(takenOver()), says: moves },
  'a Service stops leading to Pods that are not ready': {
    given: readyCopy(takenOver(), moved, oldService({ isEarly: true }), gone, silent),
    says: moves,
  },
  'then the old Pods': { given: readyCopy(takenOver(), moved), says: stopsBoth },
  'a Service that cannot move keeps no old Pod alive': { given: readyCopy(takenOver(), refused), says: stopsBoth },
  'a Pod without a PVC stays': {
    given: readyCopy(takenOver(), moved, oldPods({ hasPVC: false }, 'old-1')),
    says: stopsOne,
  },
  'a Pod with an owner stays': {
    given: readyCopy(takenOver(), moved, oldPods({ owner: statefulSet }, 'old-1')),
    says: stopsOne,
  },
  'another Pod with the same name and address stays': {
    given: readyCopy(takenOver(), moved, oldPods({ uid: 'other' }, 'old-1')),
    says: stopsOne,
  },
  'the Pods of a paused EtcdCluster go': {
    given: readyCopy(takenOver(), ofOurs({ isNoted: true }), moved, released),
    says: stopsBoth,
  },
  'those of one that is not paused stay': {
    given: readyCopy(takenOver(), ofOurs({ isPaused: false }), moved, released),
    says: acts('StoppingSource', 'NoteReplaced old'),
  },
  'a Service leaves its EtcdCluster': { given: readyCopy(over, ofOurs(), moved), says: moves },
  'the source still answers': { given: readyCopy(takenOver(), moved, gone) },
  'no feeder says whether it answers': { given: readyCopy(takenOver(), moved, gone, noFeeder) },
  'the feeder misses a Pod that still runs': {
    given: readyCopy(takenOver(), moved, oldPods({ hasPVC: false }), silent),
  },
  'a new feeder must first learn who the source is': {
    given: readyCopy(inPhase('TakenOver'), moved, gone, silent),
    says: acts('FinishingSwitch', 'OrderFeeder TakeOver'),
  },
  'the source is silent': { given: readyCopy(takenOver(), moved, gone, silent), says: completes },
  'the user removes spec.standby': { given: observed(withStatus({ switch: note })), says: completes },
  'afterwards no Pod is deleted': { given: readyCopy(over, moved) },
  'Helm puts the old selector back': { given: readyCopy(over, gone), says: moves },
  'a headless Service never moves': { given: readyCopy(over, oldService({ type: 'Headless' })) },
});
