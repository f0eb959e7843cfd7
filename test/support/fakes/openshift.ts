// What the SecurityContextConstraint restricted-v2 of OpenShift does with users and groups, as two policies. The first
// gives each container without a user the first number of the namespace, and the Pod the same number as fsGroup. The
// second refuses other numbers.

/** The first UID of the range that the simulated OpenShift assigns to the namespace. */
export const platformUser = 1_000_680_000;

/** OpenShift's messages for SecurityContextConstraints that the service account may not use. */
const unusableProviderMessages = (...names: readonly string[]): readonly string[] =>
  names.map((name) => `provider "${name}": Forbidden: not usable by user or serviceaccount`);

/**
 * The message with which OpenShift refuses a Pod: it lists all SecurityContextConstraints, with these causes for
 * restricted-v2.
 */
export const refusalFor = (...causes: readonly string[]): string =>
  `unable to validate against any security context constraint: [${[
    ...unusableProviderMessages('anyuid', 'pipelines-scc'),
    ...causes.map((cause) => `provider restricted-v2: ${cause}`),
    ...unusableProviderMessages(
      'restricted',
      'nonroot-v2',
      'nonroot',
      'hostmount-anyuid',
      'hostnetwork-v2',
      'privileged',
    ),
  ].join(', ')}]`;

/** OpenShift's message for a Pod whose fsGroup is not allowed. */
export const wrongGroupMessage =
  '.spec.securityContext.fsGroup: Invalid value: []int64{65532}: 65532 is not an allowed group';
/** OpenShift's message for a container whose runAsUser is outside the namespace's range. */
export const wrongUserMessage = `.containers[0].runAsUser: Invalid value: 65532: must be in the ranges: [${platformUser}, ${platformUser + 9999}]`;

/** A CEL fragment that sets the namespace's first UID as runAsUser on each container of this list that has none. */
const withUser = (list: string): string => {
  const type = `Object.spec.${list}`;
  const lacking = `object.spec.?${list}.orValue([]).filter(c, !c.?securityContext.?runAsUser.hasValue())`;
  return `${list}: ${lacking}.map(c, ${type}{name: c.name, securityContext: ${type}.securityContext{runAsUser: ${platformUser}}})`;
};

/** An admission policy mutation that applies these spec fields unless the Pod's securityContext has this field. */
const unlessSet = (field: string, fields: string) => ({
  patchType: 'ApplyConfiguration',
  applyConfiguration: {
    expression: `object.spec.?securityContext.?${field}.hasValue() ? Object{} : Object{spec: Object.spec{${fields}}}`,
  },
});

/** A MutatingAdmissionPolicy spec that defaults runAsUser and fsGroup, as OpenShift's restricted-v2 does. */
export const assignUsersPolicy = {
  mutations: [
    unlessSet('runAsUser', `${withUser('initContainers')}, ${withUser('containers')}`),
    unlessSet('fsGroup', `securityContext: Object.spec.securityContext{fsGroup: ${platformUser}}`),
  ],
  reinvocationPolicy: 'Never',
};

/** A CEL condition: each container of this list runs as a UID in the namespace's range. */
const hasUserInRange = (list: string): string =>
  `object.spec.?${list}.orValue([]).all(c, [c.?securityContext.?runAsUser.orValue(object.spec.?securityContext.?runAsUser.orValue(0))]` +
  `.all(user, user >= ${platformUser} && user < ${platformUser + 10_000}))`;

/**
 * A ValidatingAdmissionPolicy spec that refuses a runAsUser or fsGroup which is not the namespace's, as OpenShift's
 * restricted-v2 does.
 */
export const refuseOtherUsersPolicy = {
  validations: [
    [`${hasUserInRange('initContainers')} && ${hasUserInRange('containers')}`, wrongUserMessage],
    [`object.spec.?securityContext.?fsGroup.orValue(0) == ${platformUser}`, wrongGroupMessage],
  ].map(([expression, cause = '']) => ({ expression, reason: 'Forbidden', message: refusalFor(cause) })),
};
