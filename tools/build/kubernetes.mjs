// @ts-check
// Which versions of Kubernetes a machine can have, and which of them runs.
import { Refusal } from '../preflight/refusal.mjs';
import { versions } from './catalog.mjs';
import { hasPrebuilt } from './conda.mjs';

/** @param {string} version 1.34.3 */
export const minorOf = (version) => version.split('.').slice(0, 2).join('.');

/**
 * The oldest first. The last one is built from its Go modules, the others come from conda-forge.
 * @type {readonly string[]}
 */
export const kubernetesVersions = [...versions.prebuilt.kubernetes, versions.kubernetes];

/** @param {boolean} prebuilt */
export const availableKubernetes = (prebuilt) => (prebuilt ? kubernetesVersions : [versions.kubernetes]);

/** The version that ETCD_OPERATOR_KUBERNETES names, or the newest that takes the least time to get. */
export function chosenKubernetes(wanted = process.env['ETCD_OPERATOR_KUBERNETES'] ?? '', prebuilt = hasPrebuilt()) {
  if (wanted === '') return (prebuilt ? versions.prebuilt.kubernetes.at(-1) : undefined) ?? versions.kubernetes;
  const available = availableKubernetes(prebuilt);
  const found = available.find((version) => [version, minorOf(version)].includes(wanted.replace(/^v/, '')));
  if (found !== undefined) return found;
  const more = prebuilt ? '' : '. Older versions need micromamba, on Linux with x86-64';
  throw new Refusal(`ETCD_OPERATOR_KUBERNETES is ${wanted}: choose ${available.map(minorOf).join(', ')}${more}`);
}
