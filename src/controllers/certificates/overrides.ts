// The metadata of the Secrets and the ConfigMap with certificates, and what others change in them: backup tools put old
// labels back, and admission overrides fields.
import {
  templateAnnotationOf,
  templateAnnotationOn,
  withRemovals,
  withTemplate,
} from '../../crd/helpers/secret-template.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { isKubeRejection, KubeError } from '../../errors.ts';
import type { Kube, Patch } from '../../kube/kube.ts';
import { configMapKind, secretKind, type Kind, type KubeObject, type ObjectMeta } from '../../kube/objects.ts';
import { reportingOverrides } from '../../kube/overridden.ts';
import type { ReconcilePorts } from '../runtime/generic-controller.ts';
import { certificateMetadataOf, isOwnedBy } from './stored.ts';
import { sidesInUse } from './wanted.ts';
import { nameAndNamespaceOf, withPreconditions, type CertificateState } from './write.ts';

type MetadataPorts = Pick<ReconcilePorts<unknown>, 'kube' | 'mayWrite' | 'recordEvent'>;

/**
 * Puts the operator's own labels back on the objects of the cluster, and applies the `secretTemplate`. No
 * certificate needs either, so after a refusal the next idle reconcile tries again.
 */
export async function updateMetadata(ports: MetadataPorts, { observed, stored }: CertificateState): Promise<void> {
  const { cluster } = observed;
  const { labels = {} } = certificateMetadataOf({ ...cluster, spec: { ...cluster.spec, inheritedMetadata: {} } }, '');
  const ifOwned = <T extends KubeObject>(found: T | undefined) =>
    found && isOwnedBy(cluster, found) ? found : undefined;
  // The Secret of a CA can be without an owner.
  const authorities = sidesInUse(cluster)
    .filter((side) => observed.taken.length === 0 && observed.authorities[side].isLeftover !== true)
    .map((side) => stored.authorities[side]);
  const secrets = [...Object.values({ ...stored.leaves }).map(ifOwned), ...authorities];
  const objects = [
    [configMapKind, ifOwned(stored.trust)] as const,
    ...secrets.map((each) => [secretKind, each] as const),
  ];
  const unlabelled = objects.filter(([, object]) => !hasEntries(object?.metadata?.labels, labels));
  for (const [kind, object] of unlabelled)
    await patchOrWarn(ports, cluster, { kind, object, metadata: { labels }, what: 'put its labels back on' });
  // The Secret for applications alone: a tool that copies it must get no key of a CA, a member or the operator.
  const object = ifOwned(stored.leaves.client);
  const metadata = templatePatchOf(cluster, object);
  if (metadata !== undefined)
    await patchOrWarn(ports, cluster, { kind: secretKind, object, metadata, what: 'apply `secretTemplate` to' });
}

const hasEntries = (live: ObjectMeta['labels'] = {}, wanted: ObjectMeta['labels'] = {}): boolean =>
  Object.entries(wanted).every(([name, value]) => live[name] === value);

/** Undefined if the Secret is up to date. What `inheritedMetadata` sets takes the place of a removed entry. */
function templatePatchOf(cluster: EtcdCluster, { metadata: live = {} }: KubeObject = {}): Patch['metadata'] {
  const template = cluster.spec.tls?.client.secretTemplate ?? {};
  const lastTemplate = templateAnnotationOn(live);
  const hasValues = hasEntries(live.labels, template.labels) && hasEntries(live.annotations, template.annotations);
  if (hasValues && lastTemplate === templateAnnotationOf(template)) return undefined;
  return withRemovals(withTemplate(certificateMetadataOf(cluster, live.name ?? ''), template), lastTemplate);
}

interface MetadataPatch {
  readonly kind: Kind<KubeObject>;
  readonly object: KubeObject | undefined;
  readonly metadata: Patch['metadata'];
  /** The words that come before the object's name in the warning. */
  readonly what: string;
}

async function patchOrWarn(
  { kube, mayWrite, recordEvent }: MetadataPorts,
  cluster: EtcdCluster,
  { kind, object, metadata, what }: MetadataPatch,
): Promise<void> {
  if (object === undefined) return;
  const at = nameAndNamespaceOf(object);
  const warn = (cause: string) => {
    const message = `The operator cannot ${what} ${kind.kind} ${at.name}: ${cause}.`;
    recordEvent(cluster, { type: 'Warning', reason: 'FieldOverridden', message });
  };
  mayWrite(at.namespace);
  await reportingOverrides(kube, ({ fields }) => warn(`admission overrides ${fields.join(', ')}`))
    .patch(kind, at, { metadata: { ...metadata, ...withPreconditions(object, {}) } })
    .catch((error: unknown) => (isKubeRejection(error) ? warn(String(error)) : Promise.reject(error)));
}

/**
 * Wraps the client so that an update fails if admission overrides a field that the next plan reads. Otherwise the plan
 * would repeat the same step at once, for ever.
 */
export const failingIfOverridden = (kube: Kube): Kube =>
  reportingOverrides(kube, ({ object, fields }) => {
    const needed = fields.filter((field) => /^(data|metadata\.annotations\.etcdoperator\.dev\/)/.test(field));
    if (needed.length > 0) throw new KubeError('Invalid', `admission overrides ${needed.join(', ')} of ${object}`);
  });
