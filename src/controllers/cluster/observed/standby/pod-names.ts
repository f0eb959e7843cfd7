// Recognizes the DNS names that end with the Pods of a source: theirs, and those of their headless Services. Pure.

/** The Pods of a source, and the headless Services that select them. */
export interface PodNames {
  readonly namespace: string;
  readonly pods: readonly string[];
  readonly services: readonly string[];
}

/** Matches `SERVICE`, `POD.SERVICE` and `*.SERVICE`, alone or with this namespace. */
export const isPodName = ({ namespace, pods, services }: PodNames, host: string): boolean =>
  services
    .filter((service) => host.includes(service))
    .flatMap((service) => [service, ...[...pods, '*'].map((pod) => `${pod}.${service}`)])
    .some(
      (name) => host === name || host === `${name}.${namespace}` || `${host}.`.startsWith(`${name}.${namespace}.svc.`),
    );

/** Whether a setting has such a name. A single word counts only with a port, because a Service is often called `etcd`. */
export function mentionsPodName(names: PodNames, text: string): boolean {
  if (!names.services.some((service) => text.includes(service))) return false;
  for (const [, host = '', port] of text.matchAll(/([\w.-]+)(:\d{4})?/g))
    if ((host.includes('.') || port !== undefined) && isPodName(names, host)) return true;
  return false;
}
