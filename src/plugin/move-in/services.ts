// The Services through which clients reach the source members, and the names under which the feeder reaches them. Pure.
import type { Service } from '../../kube/objects.ts';
import {
  metadataNameOf,
  namespaceOf,
  noteIf,
  statefulSetPodNames,
  type SpecWithNotes,
  type SourceInstallation,
  type MigrationNote,
} from './installation.ts';
import { clientListener, type SourceEtcdSettings } from './settings.ts';

const selectsSourcePods = (selector: Readonly<Record<string, string>>, { set }: SourceInstallation): boolean =>
  Object.entries(selector).every(([key, value]) => set.spec?.template.metadata?.labels?.[key] === value);

/** The port of a Service that leads to the client port of the source members. */
function clientPortOf({ spec }: Service, settings: SourceEtcdSettings) {
  const { port } = clientListener(settings);
  const named = (settings.container.ports ?? []).filter(({ containerPort }) => containerPort === port);
  return spec?.ports?.find(({ port: own, targetPort = own }) =>
    [port, ...named.map(({ name }) => name)].includes(targetPort),
  );
}

/** Whether this is the headless Service that the source's StatefulSet names in `serviceName`. */
const isGoverning = (service: Service, { set }: SourceInstallation): boolean =>
  metadataNameOf(service) === set.spec?.serviceName && service.spec?.clusterIP === 'None';

/** The Services that move to the new members at the switch. Headless Services give the source members their names, so they stay. */
export function movableServicesOf(
  found: SourceInstallation,
  settings: SourceEtcdSettings,
): SpecWithNotes<readonly Service[]> {
  const all = found.services.filter((service) => {
    const { selector = {} } = service.spec ?? {};
    return Object.keys(selector).length > 0 && selectsSourcePods(selector, found);
  });
  const headless = all.filter(({ spec }) => spec?.clusterIP === 'None');
  const moved = all.filter((service) => !headless.includes(service) && clientPortOf(service, settings) !== undefined);
  const none = `No Service can move: none with a cluster IP leads to the old members. Create one, give its name to your applications, and add it to spec.standby.services. Or give them the new address at the switch.`;
  return {
    spec: moved,
    notes: [
      ...noteIf(moved.length === 0, 'Do', none),
      ...moved.flatMap((service) => portNotes(service, settings)),
      ...headless.flatMap((service) => headlessNotes(found, settings, service)),
      ...policyNotes(found),
    ],
  };
}

/** A note if the Service leads to a port that the new members lack: a Service keeps its ports when it moves. */
function portNotes(service: Service, settings: SourceEtcdSettings): readonly MigrationNote[] {
  const { port, targetPort = port } = clientPortOf(service, settings) ?? {};
  return noteIf(
    !['client', '2379'].includes(String(targetPort)),
    'Do',
    `The Service ${metadataNameOf(service)} leads to the port ${String(targetPort)}, which the new members lack. Its targetPort must be 2379 or client, also at the old members.`,
  );
}

/** The migration notes about a headless Service of the source, whose names do not move. */
function headlessNotes(
  found: SourceInstallation,
  { container }: SourceEtcdSettings,
  service: Service,
): readonly MigrationNote[] {
  const name = metadataNameOf(service);
  const isSteady = container.readinessProbe === undefined || service.spec?.publishNotReadyAddresses === true;
  return [
    {
      kind: 'Unknown',
      text: `Whether an application uses the headless Service ${name}, or the name of a Pod there. These names do not move.`,
    },
    ...noteIf(
      isGoverning(service, found) && !isSteady,
      'Do',
      `Set publishNotReadyAddresses: true in the Service ${name}. Without it, the old members can lose their names during the switch.`,
    ),
  ];
}

/** A migration note for each NetworkPolicy that possibly selects the source Pods: `matchExpressions` are ignored. */
function policyNotes(found: SourceInstallation): readonly MigrationNote[] {
  const names = found.policies
    .filter(({ spec }) => selectsSourcePods(spec?.podSelector?.matchLabels ?? {}, found))
    .map(metadataNameOf);
  return names.map((name) => ({
    kind: 'Unknown',
    text: `Whether the NetworkPolicy ${name} lets the feeder reach the old members, and whether the new members need such a policy.`,
  }));
}

/** All names of a Service or a Pod, the most usual one first. */
export function hostsOf({ set }: SourceInstallation, { flags }: SourceEtcdSettings, short: string): readonly string[] {
  const domain = /\.svc\.([a-z0-9.-]+)/.exec(flags.get('advertise-client-urls') ?? '')?.[1] ?? 'cluster.local';
  const inNamespace = `${short}.${namespaceOf(set)}`;
  return [`${inNamespace}.svc`, `${inNamespace}.svc.${domain}`, inNamespace, short];
}

/** The URLs for the feeder: one for each member if they have names, because these stay with the source. `isCertified`: their certificate has this name. */
export function sourceURLsOf(
  found: SourceInstallation,
  settings: SourceEtcdSettings,
  services: readonly Service[],
  isCertified: (host: string) => boolean,
): SpecWithNotes<readonly string[]> {
  const { scheme, port } = clientListener(settings);
  const governing = found.services.filter((service) => isGoverning(service, found)).map(metadataNameOf);
  const ways = [
    ...governing.map((name) => ({ port, names: statefulSetPodNames(found.set).map((pod) => `${pod}.${name}`) })),
    ...services.map((service) => ({
      port: clientPortOf(service, settings)?.port ?? port,
      names: [metadataNameOf(service)],
    })),
  ].flatMap(({ port, names }) =>
    hostsOf(found, settings, '').map((_, form) => ({
      port,
      hosts: names.map((name) => hostsOf(found, settings, name)[form] ?? ''),
    })),
  );
  const certified = ways.find(({ hosts }) => hosts.every(isCertified));
  const { hosts, port: chosen } = certified ??
    ways[0] ?? { hosts: [`${metadataNameOf(found.set)}.${namespaceOf(found.set)}.svc`], port };
  const text =
    ways.length === 0
      ? 'An address of the old members. Create a Service for them, and correct spec.standby.endpoints.urls.'
      : 'An address that the certificate of the old members names. Correct spec.standby.endpoints.urls.';
  return {
    spec: hosts.map((host) => `${scheme}://${host}:${String(chosen)}`),
    notes: noteIf(certified === undefined, 'Unknown', text),
  };
}
