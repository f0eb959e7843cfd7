// Reads the Prometheus text format. Only the lines of one metric are parsed, because a page of etcd has thousands.

export interface MetricSample {
  /** Escapes in the values are not decoded. */
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** All samples of the metric with exactly this name, in the order of the page. */
export const metricSamples = (page: string, name: string): readonly MetricSample[] =>
  [...page.matchAll(new RegExp(`^${name}(?:\\{(.*)\\})? (\\S+)`, 'gm'))].map(([, labels = '', value]) => ({
    labels: parseLabels(labels),
    value: Number(value),
  }));

/** The value of a metric without labels. Undefined if the page lacks it. */
export const metricValue = (page: string, name: string): number | undefined =>
  metricSamples(page, name).find(({ labels }) => Object.keys(labels).length === 0)?.value;

/** A label of an info metric: one whose sample has the value 1, and its information in the labels. */
export const metricLabel = (page: string, name: string, label: string): string | undefined =>
  metricSamples(page, name).find(({ value }) => value === 1)?.labels[label];

/** Parses the `name="value"` pairs of a Prometheus sample. */
const parseLabels = (text: string): MetricSample['labels'] =>
  Object.fromEntries(
    [...text.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, name = '', value = '']) => [name, value]),
  );
