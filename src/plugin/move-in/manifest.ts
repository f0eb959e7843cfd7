// The EtcdCluster that takes the place of an installation, as a file with what the user must know. Pure.
import { apiVersion, etcdClusters } from '../../crd/kinds.ts';
import { sizes } from '../../crd/schema/patterns.ts';
import { quoted } from '../../values/sentence.ts';
import { Complaint } from '../kubectl.ts';
import { wrapped } from '../words.ts';
import { yamlComment, yamlDocument } from '../yaml.ts';
import { clientTLS, feederSecret, oldTLS } from './certificates.ts';
import { nameOf, namespaceOf, noteIf, podNames, type Finding, type Installation, type Note } from './installation.ts';
import { passwordOf } from './login.ts';
import { hostsOf, servicesOf, urlsOf } from './services.ts';
import { clientListener, type Settings } from './settings.ts';
import { compactionOf, limitsOf, placementOf, spaceOf, versionOf } from './tuning.ts';

export interface Manifest {
  readonly object: object;
  readonly notes: readonly Note[];
}

export function manifestOf(found: Installation, settings: Settings, name: string): Manifest {
  const { set } = found;
  const members = podNames(set).length;
  if (members === 0)
    throw new Complaint(`The StatefulSet ${nameOf(set)} has no replicas. A move needs members that run.`);
  const size = sizes.find((each) => each >= members) ?? Math.max(...sizes);
  const version = versionOf(found, settings);
  const space = spaceOf(found, settings);
  const compaction = compactionOf(settings);
  const limits = limitsOf(settings);
  const access = accessOf(found, settings, name);
  const spec = {
    size,
    ...version.spec,
    storage: space.storage,
    ...placementOf(found, settings),
    etcd: { backendQuota: space.backendQuota, autoCompaction: compaction.spec, ...limits.spec },
    ...access.spec,
  };
  return {
    object: { apiVersion, kind: etcdClusters.kind, metadata: { name, namespace: namespaceOf(set) }, spec },
    notes: [
      ...[settings, access, version, space, compaction, limits].flatMap(({ notes }) => notes),
      ...noteIf(size !== members, 'Differs', `The size is ${String(size)} instead of ${String(members)}.`),
      ...(set.metadata?.ownerReferences ?? []).map(({ kind, name }): Note => ({
        kind: 'Do',
        text: `The ${quoted(kind)} ${quoted(name)} owns the StatefulSet. Stop its operator before the switch: it would undo changes of the Services, and can end the alarm that stops writes.`,
      })),
    ],
  };
}

/** The `tls`, `auth` and `standby` of the spec. With a password, the operator needs https for itself. Mode Allow leaves http to the applications. */
function accessOf(found: Installation, settings: Settings, name: string): Finding<object> {
  const services = servicesOf(found, settings);
  const password = passwordOf(found, settings, name);
  const old = clientListener(settings).scheme === 'https' ? oldTLS(found, settings) : undefined;
  const isCertified = (host: string) => old?.certificate === undefined || old.certificate.checkHost(host) !== undefined;
  const urls = urlsOf(found, settings, services.spec, isCertified);
  const oldNames = services.spec.flatMap((service) => hostsOf(found, settings, nameOf(service)));
  const feeder = old && feederSecret(found, settings, old, name);
  const plain = { spec: password.spec && { mode: 'Allow' }, notes: [] };
  const client = old === undefined ? plain : clientTLS(found, old, name, oldNames);
  const endpoints = { urls: urls.spec, passwordSecret: password.spec, tlsSecret: feeder?.spec };
  return {
    spec: {
      tls: client.spec && { client: client.spec, peer: { mode: 'Require' } },
      auth: password.spec && { enabled: true, rootPasswordSecret: password.spec },
      standby: { source: 'Endpoints', endpoints, services: services.spec.map(nameOf) },
    },
    notes: [password, feeder, client, urls, services].flatMap((part) => part?.notes ?? []),
  };
}

const headings = { Do: 'TO DO', Unknown: 'NOT FOUND OUT', Differs: 'DIFFERENT FROM TODAY' } as const;

/** The notes for the user, as YAML comments. */
export function commentOn({ notes }: Manifest, { set }: Installation, name: string): string {
  const parts = Object.entries(headings).flatMap(([kind, heading]) => {
    const texts = notes.filter((note) => note.kind === kind).map(({ text }) => wrapped(text, 92));
    const lines = texts.flatMap((text) => text.map((line, index) => `${index === 0 ? '-' : ' '} ${line}`));
    return lines.length === 0 ? [] : ['', heading, ...lines];
  });
  const all = [
    `${name} copies the etcd of the StatefulSet ${nameOf(set)}, and follows it. Nothing changes there until the switch.`,
    ...parts,
    '',
    `Apply this file. Then follow the move: kubectl etcdc status ${name} -n ${namespaceOf(set)} -w`,
  ];
  return yamlComment(all);
}

export const yamlOf = ({ object }: Manifest): string => yamlDocument(object);
