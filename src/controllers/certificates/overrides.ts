// What others change in the Secrets and the ConfigMap with certificates: backup tools put old labels back, and admission
// overrides fields.
import { isKubeRejection, KubeError } from '../../errors.ts';
import type { Kube } from '../../kube/kube.ts';
import { configMapKind, secretKind, type Kind, type KubeObject } from '../../kube/objects.ts';
import { reportingOverrides } from '../../kube/overridden.ts';
import type { ReconcilePorts } from '../runtime/generic-controller.ts';
import { certificateMetadataOf, isOwnedBy } from './stored.ts';
import { nameAndNamespaceOf, withPreconditions, type CertificateState } from './write.ts';

/**
 * Puts the operator's own labels back on the objects that the cluster owns. No certificate needs them, so after a
 * refusal the next idle reconcile tries again.
 */
export async function restoreLabels(
  { kube, mayWrite, onNews }: Pick<ReconcilePorts<unknown>, 'kube' | 'mayWrite' | 'onNews'>,
  { observed: { cluster }, stored }: CertificateState,
): Promise<void> {
  const { labels = {} } = certificateMetadataOf({ ...cluster, spec: { ...cluster.spec, inheritedMetadata: {} } }, '');
  async function restore(kind: Kind<KubeObject>, object: KubeObject | undefined): Promise<void> {
    const isLabelled = Object.entries(labels).every(([name, value]) => object?.metadata?.labels?.[name] === value);
    if (object === undefined || isLabelled || !isOwnedBy(cluster, object)) return;
    const at = nameAndNamespaceOf(object);
    const warn = (cause: string) => {
      const message = `The operator cannot put its labels back on ${kind.kind} ${at.name}: ${cause}.`;
      onNews(cluster, { type: 'Warning', reason: 'FieldOverridden', message });
    };
    mayWrite(at.namespace);
    await reportingOverrides(kube, ({ fields }) => warn(`admission overrides ${fields.join(', ')}`))
      .patch(kind, at, { metadata: withPreconditions(object, { labels }) })
      .catch((error: unknown) => (isKubeRejection(error) ? warn(String(error)) : Promise.reject(error)));
  }
  await restore(configMapKind, stored.trust);
  for (const secret of Object.values({ ...stored.leaves })) await restore(secretKind, secret);
  for (const secret of Object.values(stored.authorities)) await restore(secretKind, secret);
}

/**
 * The client, whose updates fail if admission overrides a field that the next plan reads. Otherwise the same step would
 * follow at once, for ever.
 */
export const failingIfOverridden = (kube: Kube): Kube =>
  reportingOverrides(kube, ({ object, fields }) => {
    const needed = fields.filter((field) => /^(data|metadata\.annotations\.etcdoperator\.dev\/)/.test(field));
    if (needed.length > 0) throw new KubeError('Invalid', `admission overrides ${needed.join(', ')} of ${object}`);
  });
