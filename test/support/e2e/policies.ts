// Admission policies for the Pods of a run.
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import { ApiError } from './api.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

/** The API resource descriptor of any kind whose objects have a spec. */
export type AnyKind = Kind<KubeObject & { readonly spec: object }>;

/** Builds the API resource descriptor of a kind in admissionregistration.k8s.io. */
const admissionKind = (kind: string, plural: string, version = 'v1'): AnyKind => ({
  apiVersion: `admissionregistration.k8s.io/${version}`,
  kind,
  plural,
  namespaced: false,
});
/** The API resource descriptors for ValidatingAdmissionPolicy and its binding. */
export const validatingPolicyKinds = [
  admissionKind('ValidatingAdmissionPolicy', 'validatingadmissionpolicies'),
  admissionKind('ValidatingAdmissionPolicyBinding', 'validatingadmissionpolicybindings'),
] as const;

/**
 * The API resource descriptors for MutatingAdmissionPolicy and its binding, in the served version: they are beta before
 * Kubernetes 1.36.
 */
export async function mutatingPolicyKinds({ api }: ScenarioRun): Promise<Policy['kinds']> {
  const stable = await api.raw('GET', '/apis/admissionregistration.k8s.io/v1');
  const version = stable.includes('mutatingadmissionpolicies') ? 'v1' : 'v1beta1';
  return [
    admissionKind('MutatingAdmissionPolicy', 'mutatingadmissionpolicies', version),
    admissionKind('MutatingAdmissionPolicyBinding', 'mutatingadmissionpolicybindings', version),
  ];
}

/** An admission policy for a scenario to install, with its binding and the text that shows that it is active. */
interface Policy {
  readonly kinds: readonly [AnyKind, AnyKind];
  readonly policy: object;
  readonly binding: object;
  /** The answer to an ordinary Pod has these words once the policy is active. */
  readonly shows: string;
}

/**
 * Installs an admission policy for new Pods in the scenario's namespace, and waits until it is active. It is removed
 * when the scenario ends.
 */
export async function applyPolicy(run: ScenarioRun, { kinds: [policies, bindings], policy, binding, shows }: Policy) {
  const { api, namespace: name } = run;
  const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] };
  const spec = { failurePolicy: 'Fail', matchConstraints: { resourceRules: [rule] }, ...policy };
  run.atEnd(async () => {
    await api.delete(bindings, { name });
    await api.delete(policies, { name });
  });
  await api.create(policies, { metadata: { name }, spec });
  const matchResources = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } } };
  await api.create(bindings, { metadata: { name }, spec: { policyName: name, matchResources, ...binding } });
  await until(`the policy ${name} to be active`, async () => {
    const answer = await tryOrdinaryPod(run);
    return answer.includes(shows) ? { is: true } : { seen: answer.slice(0, 300) };
  });
}

/**
 * Creates a plain Pod as a dry run, to probe admission. Resolves to the Pod as it would be created, or to the refusal.
 */
async function tryOrdinaryPod({ api, namespace }: ScenarioRun): Promise<string> {
  const securityContext = {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    runAsNonRoot: true,
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const containers = [{ name: 'ordinary', image: 'registry.invalid/ordinary', securityContext }];
  const body = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'ordinary' }, spec: { containers } };
  try {
    return await api.raw('POST', `/api/v1/namespaces/${namespace}/pods?dryRun=All`, { body });
  } catch (error) {
    if (error instanceof ApiError) return error.message;
    throw error;
  }
}
