// What scenarios do with the profile `cloud`: change how long Pods need to start, and block connections by default.
import { readFile } from 'node:fs/promises';
import { parseAllDocuments } from 'yaml';
import { labels } from '../../../src/crd/labels.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { startDelayAnnotation } from '../../../tools/cluster/cloud/slow-starts.ts';
import { namespaces, networkPolicyKind } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';

/** Applies to the Pods that are created from now on. Has no effect without the profile. */
export async function setStartDelay({ api, namespace }: ScenarioRun, seconds: number): Promise<void> {
  await api.patch(
    namespaces,
    { name: namespace },
    { metadata: { annotations: { [startDelayAnnotation]: `${seconds}` } } },
  );
}

/** The objects of a sample in the namespace of the run, after the edits that a user makes in its text. */
export async function readSample({ namespace }: ScenarioRun, file: string, edits: Record<string, string> = {}) {
  let text = await readFile(`${checkout}manifests/samples/${file}`, 'utf8');
  for (const [from, to] of Object.entries(edits)) {
    if (!text.includes(from)) throw new Error(`${file} does not have "${from}"`);
    text = text.replaceAll(from, to);
  }
  return parseAllDocuments(text)
    .map((document) => document.toJS())
    .map((object) => ({ ...object, metadata: { ...object.metadata, namespace } }));
}

/** The policies of the sample for default-deny that only some users need. */
export type OptionalPolicy = 'etcd-store-inside' | 'etcd-store-outside' | 'etcd-migration-source';

/** Applies the sample for default-deny with one optional policy. Pods of the test itself stay unrestricted. */
export async function applyDefaultDeny(
  run: ScenarioRun,
  optional: OptionalPolicy,
  edits?: Record<string, string>,
): Promise<void> {
  for (const policy of await readSample(run, 'networkpolicy-default-deny.yaml', edits))
    if (['default-deny', 'etcd-egress', optional].includes(policy.metadata.name))
      await run.api.apply(networkPolicyKind, policy);
  const podSelector = { matchExpressions: [{ key: labels.managedBy, operator: 'NotIn', values: ['etcd-operator'] }] };
  await run.api.apply(networkPolicyKind, {
    metadata: { name: 'applications', namespace: run.namespace },
    spec: { podSelector, policyTypes: ['Ingress', 'Egress'], ingress: [{}], egress: [{}] },
  });
}
