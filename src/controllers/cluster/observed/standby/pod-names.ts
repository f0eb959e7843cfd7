// Recognizes the DNS names that end with the Pods of a source: theirs, and those of their headless Services. Pure.
import { mentionsHost } from '../../../../values/server-name.ts';

/** The Pods of a source, and the headless Services that select them. */
export interface PodNames {
  readonly namespace: string;
  readonly pods: readonly string[];
  readonly services: readonly string[];
}

/**
 * Whether a host is a headless Service's DNS name for the source's Pods: `SERVICE`, `POD.SERVICE` or `*.SERVICE`, alone
 * or with this namespace.
 */
export const isPodName = ({ namespace, pods, services }: PodNames, host: string): boolean =>
  services
    .filter((service) => host.includes(service))
    .flatMap((service) => [service, ...[...pods, '*'].map((pod) => `${pod}.${service}`)])
    .some(
      (name) => host === name || host === `${name}.${namespace}` || `${host}.`.startsWith(`${name}.${namespace}.svc.`),
    );

/** Whether a text, such as an argument or an environment value, contains a DNS name of the source's Pods. */
export const mentionsPodName = (names: PodNames, text: string): boolean =>
  names.services.some((service) => text.includes(service)) && mentionsHost(text, (host) => isPodName(names, host));
