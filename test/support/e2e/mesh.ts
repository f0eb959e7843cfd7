// What a mesh does to Pods, as a policy: it adds an init container, a native sidecar that ends with code 2, and a
// classic one that runs for ever.
import { labels } from '../../../src/crd/labels.ts';

export const sleepUntilSigtermScript = (code: number): string =>
  `trap 'exit ${String(code)}' TERM; busybox sleep 2147483647 & wait`;

/** A CEL expression for a restricted busybox container that runs this script, for an admission policy to inject. */
export function celContainer(list: string, name: string, image: string, script: string, more = ''): string {
  const type = `Object.spec.${list}`;
  const capabilities = `${type}.securityContext.capabilities{drop: ["ALL"]}`;
  const seccomp = `${type}.securityContext.seccompProfile{type: "RuntimeDefault"}`;
  const restricted = `runAsNonRoot: true, allowPrivilegeEscalation: false, seccompProfile: ${seccomp}`;
  const security = `${type}.securityContext{${restricted}, capabilities: ${capabilities}}`;
  const command = JSON.stringify(['/bin/busybox', 'sh', '-c', script]);
  return `${type}{name: "${name}", image: "${image}", command: ${command}, securityContext: ${security}${more}}`;
}

/** A CEL expression for a JSON Patch `add` at this path below `/spec`. */
export const jsonPatchAdd = (path: string, value: string): string =>
  `JSONPatch{op: "add", path: "/spec/${path}", value: ${value}}`;

/**
 * A MutatingAdmissionPolicy spec that injects the native sidecar `mesh-proxy` into members. It is ready while the
 * shell command `isReady` succeeds. `image`: of busybox.
 */
export function memberProxyPolicy(image: string, isReady: string): object {
  const type = 'Object.spec.initContainers.readinessProbe';
  const command = JSON.stringify(['/bin/busybox', 'sh', '-c', isReady]);
  const probe = `${type}{exec: ${type}.exec{command: ${command}}, periodSeconds: 2, timeoutSeconds: 10, failureThreshold: 1}`;
  const more = `, restartPolicy: "Always", readinessProbe: ${probe}`;
  const proxy = celContainer('initContainers', 'mesh-proxy', image, sleepUntilSigtermScript(0), more);
  const expression = `[${jsonPatchAdd('initContainers', '[]')}, ${jsonPatchAdd('initContainers/0', proxy)}]`;
  // `applyPolicy` tries a Pod without labels.
  const isMember = `!has(object.metadata.labels) || '${labels.member}' in object.metadata.labels`;
  return {
    matchConditions: [{ name: 'member', expression: `!has(object.spec.initContainers) && (${isMember})` }],
    mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }],
    reinvocationPolicy: 'Never',
  };
}

const isMemberOrProbe = `object.metadata.name == 'ordinary' || (has(object.metadata.labels) && '${labels.member}' in object.metadata.labels)`;

/** A MutatingAdmissionPolicy spec that gives members and the probe of `applyPolicy` a container that lacks its Secret. */
export function uncreatableSidecarPolicy(name: string, image: string): object {
  const type = 'Object.spec.containers.envFrom';
  const env = `, envFrom: [${type}{secretRef: ${type}.secretRef{name: "missing"}}]`;
  const sidecar = celContainer('containers', name, image, sleepUntilSigtermScript(0), env);
  return {
    matchConditions: [{ name: 'member', expression: isMemberOrProbe }],
    mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression: `[${jsonPatchAdd('containers/-', sidecar)}]` } }],
    reinvocationPolicy: 'Never',
  };
}

/** A MutatingAdmissionPolicy spec that gives members and the probe of `applyPolicy` this seccomp profile of the node. */
export function seccompProfilePolicy(file: string): object {
  const profile = `Object.spec.containers.securityContext.seccompProfile{type: "Localhost", localhostProfile: "${file}"}`;
  const expression = `[${jsonPatchAdd('containers/0/securityContext/seccompProfile', profile)}]`;
  return {
    matchConditions: [{ name: 'member', expression: isMemberOrProbe }],
    mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }],
    reinvocationPolicy: 'Never',
  };
}

/**
 * A MutatingAdmissionPolicy spec that injects sidecars and an init container, as a service mesh does, into all Pods but
 * members. `image`: of busybox.
 */
export function meshPolicy(image: string): object {
  const native = celContainer(
    'initContainers',
    'mesh-native',
    image,
    sleepUntilSigtermScript(2),
    ', restartPolicy: "Always"',
  );
  const init = celContainer('initContainers', 'mesh-init', image, 'exit 0');
  const around = `${jsonPatchAdd('initContainers/0', native)}, ${jsonPatchAdd('initContainers/-', init)}`;
  const expressions = [
    `has(object.spec.initContainers) ? [${around}] : [${jsonPatchAdd('initContainers', '[]')}, ${around}]`,
    `[${jsonPatchAdd('containers/0', celContainer('containers', 'mesh-classic', image, sleepUntilSigtermScript(1)))}]`,
  ];
  const isNoMember = `!has(object.metadata.labels) || !('${labels.member}' in object.metadata.labels)`;
  return {
    matchConditions: [{ name: 'no-member', expression: isNoMember }],
    mutations: expressions.map((expression) => ({ patchType: 'JSONPatch', jsonPatch: { expression } })),
    reinvocationPolicy: 'Never',
  };
}
