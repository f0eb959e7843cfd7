// The charts have each CRD twice: as a template, which Helm upgrades, and in a folder `crds`, which Helm installs
// before all templates. Why: docs/decisions/0026-crds-in-the-chart.md
import { group } from '../../src/crd/kinds.ts';

/** Follows the annotations that each CRD has already. */
const keepAnnotation = 'helm.sh/resource-policy: keep';

/** The files of one CRD in both charts, by path. `text`: the CRD as YAML. `note`: the first line of each file. */
export function chartFiles(plural: string, text: string, note: string): readonly [string, string][] {
  const withMetadata = (annotation: string, labels: string): string =>
    text.replace(/^ {2}labels:\n( {4}app\.kubernetes\.io.*\n)+/m, `    ${annotation}\n  labels:\n    ${labels}\n`);
  const template = withMetadata(keepAnnotation, helmInclude('labels'));
  const has = `include "etcd-operator.has" (list . "apiextensions.k8s.io/v1" "CustomResourceDefinition" "${plural}.${group}")`;
  // Helm needs the first label to adopt the CRD. The second one tells the operator's chart where the CRD comes from.
  const labels = 'app.kubernetes.io/managed-by: Helm\n    helm.sh/chart: etcd-operator-crds';
  const first = withMetadata(keepAnnotation, labels);
  return [
    [
      `charts/etcd-operator/templates/crd-${plural}.yaml`,
      `${note}{{- if and .Values.crds.enabled (${has}) }}\n${template}{{- end }}\n`,
    ],
    [`charts/etcd-operator-crds/crds/${plural}.yaml`, note + first],
  ];
}

/** The Helm template expression that includes one of the chart's named templates, indented by four spaces. */
const helmInclude = (name: string): string => `{{- include "etcd-operator.${name}" . | nindent 4 }}`;
