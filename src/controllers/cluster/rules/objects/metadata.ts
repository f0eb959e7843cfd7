// Labels and annotations of existing objects follow the spec. New objects have them from the start. A member that is to be removed, or was
// removed, keeps its metadata: the PVC then still says what the member was. The rules for Services also update the labels of Services.
import { annotations } from '../../../../crd/labels.ts';
import { listedShortly } from '../../../../values/sentence.ts';
import { clusterName } from '../../assess/identity.ts';
import { userFieldsOfClaim } from '../../desired/claim.ts';
import { memberLabels, ticketName } from '../../desired/names.ts';
import { userFieldsOfPod } from '../../desired/pod.ts';
import { fieldNamesNote, removedFields, withInherited, type UserFields } from '../../desired/user-fields.ts';
import { actIfAny, yielding, type Rule } from '../../gates/rule.ts';
import type { Member } from '../../observed/member.ts';
import { notesOfOthers, type Notes } from '../../observed/metadata.ts';
import type { Observed } from '../../observed/observed.ts';
import type { MetadataStep } from '../../steps/objects.ts';
import { targetOf, type Step } from '../../steps/step.ts';

export const metadata: Rule = {
  name: 'metadata',
  does: 'Keeps labels and annotations of PVCs, Pods, ConfigMaps and the PodDisruptionBudget as in the spec. No member restarts.',
  avoids: 'The operator or clients no longer find a PVC or a Pod whose labels were removed.',
  decide: (o) => yielding(labelClaims(o) ?? labelPods(o) ?? labelOthers(o)),
};

function labelClaims(o: Observed) {
  const fields = userFieldsOfClaim(o.cluster.spec);
  const steps = labelledMembers(o).flatMap(({ name, claim }) =>
    setMetadata({ on: 'Claim', name, live: claim, fields, own: lostLabels(o, name, claim) }),
  );
  return actIfAny('LabelingPVCs', `The operator updates labels and annotations of PVCs: ${namesIn(steps)}.`, steps);
}

function labelPods(o: Observed) {
  const fields = userFieldsOfPod(clusterName(o), o.cluster.spec);
  const steps = labelledMembers(o).flatMap(({ name, pod }) =>
    setMetadata({ on: 'Pod', name, live: pod, fields, own: lostLabels(o, name, pod) }),
  );
  return actIfAny(
    'LabelingPods',
    `The operator updates labels and annotations of Pods, without a restart: ${namesIn(steps)}.`,
    steps,
  );
}

/** The operator's own labels for an object that has lost one of them; otherwise none. */
const lostLabels = (o: Observed, member: string, live: { unlabelled?: true } | undefined) =>
  live?.unlabelled === true ? memberLabels(clusterName(o), member) : {};

function labelOthers(o: Observed) {
  const fields = withInherited(clusterName(o));
  const { name } = clusterName(o);
  const steps = [
    ...labelledMembers(o).flatMap((m) =>
      setMetadata({ on: 'Ticket', name: ticketName(m.name), live: m.ticket, fields }),
    ),
    ...setMetadata({ on: 'Budget', name, live: budgetOf(o), fields }),
  ];
  const what = 'ConfigMaps and the PodDisruptionBudget';
  return actIfAny(
    'LabelingObjects',
    `The operator updates labels and annotations of ${what}: ${namesIn(steps)}.`,
    steps,
  );
}

/** The members whose metadata follows the spec: those without a removal note. */
const labelledMembers = (o: Observed): readonly Member[] =>
  o.members.filter(({ latch }) => latch.removed === undefined);

const budgetOf = ({ budget }: Observed): Live | undefined =>
  budget && { uid: budget.metadata?.uid ?? '', ...notesOfOthers(budget) };

const namesIn = (steps: readonly Step[]): string => listedShortly(steps.map(targetOf));

/** An object with its live metadata, and the metadata that it should have. */
interface Labelled extends Pick<MetadataStep, 'on' | 'name'> {
  readonly live: Live | undefined;
  readonly fields: UserFields;
  /** The labels by which the operator and Services find the object, if one was removed or changed. */
  readonly own?: NonNullable<Notes['labels']>;
}

interface Live extends Notes {
  readonly uid: string;
  readonly deleting?: boolean;
}

/** The step that updates labels and annotations of an object, if they differ. */
function setMetadata({ on, name, live, fields, own = {} }: Labelled): MetadataStep[] {
  if (live === undefined || live.deleting === true) return [];
  const { uid, labels = {}, annotations: notes = {} } = live;
  const wanted = { ...fields.annotations, ...fieldNamesNote(fields) };
  const isSame = notes[annotations.given] === wanted[annotations.given] && Object.keys(own).length === 0;
  if (isSame && hasAll(labels, fields.labels) && hasAll(notes, wanted)) return [];
  const metadata = { labels: { ...fields.labels, ...own }, annotations: wanted };
  const without = removedFields(notes[annotations.given], fields);
  return [{ kind: 'ApplyMetadata', on, name, uid, metadata, without }];
}

const hasAll = (live: NonNullable<Notes['labels']>, wanted: NonNullable<Notes['labels']>): boolean =>
  Object.entries(wanted).every(([name, value]) => live[name] === value);
