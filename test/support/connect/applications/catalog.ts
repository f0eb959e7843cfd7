// The real applications that tests take through maintenance, and what their guides in docs/integrations.md say of each.
import { parse } from 'yaml';
import { plainContainer } from '../containers.ts';
import { startControlPlane } from '../control-plane.ts';
import { blocksUnder, type UserSample } from '../page.ts';
import type { Site } from '../site.ts';
import { startEtcd3 } from './etcd3.ts';
import { startPatroni } from './patroni.ts';
import type { LoggingApplication } from './program.ts';
import { startTraefik } from './traefik.ts';
import { startVault } from './vault.ts';

/** The name of a TLS file that an application possibly reads only at its start: the CA or the client certificate. */
export type TLSFile = 'ca.crt' | 'tls.crt';

/**
 * Describes a real etcd client, such as Vault or Patroni, that tests run during maintenance: how to start it, and which
 * disruptions to expect.
 */
export interface RealApplication {
  readonly name: string;
  /** The heading of its guide. */
  readonly guide: string;
  readonly user: UserSample;
  /** The files that it reads only when it starts. */
  readonly readsOnce: readonly TLSFile[];
  /** What it logs when it gives up its lock or its watch. */
  readonly disruption?: RegExp;
  /** A restart of a plain etcd disrupts it too, so it only has to recover. */
  readonly onlyRecovers?: true;
  start(site: Site, secret: string): Promise<LoggingApplication>;
}

/**
 * Reads an application's EtcdUser sample from its section of docs/integrations.md, and returns it with the section's title.
 */
function applicationFromGuide(guide: string) {
  const user: UserSample = parse(blocksUnder(guide)[0] ?? '');
  return { name: guide, guide, user };
}

/** The test settings that both Patroni versions share: the EtcdUser, and the log pattern of a demotion. */
const patroni = { ...applicationFromGuide('Patroni'), readsOnce: [], disruption: /demot(ing|ed) self.*/i };

/** The test application for the Patroni version that Debian packages. */
export const debianPatroni: RealApplication = { ...patroni, onlyRecovers: true, start: startPatroni };

/** The path of an optional Patroni source checkout to test as well, from ETCD_OPERATOR_PATRONI. */
const patroniCheckout = process.env['ETCD_OPERATOR_PATRONI'];
/** The test application for Patroni run from a source checkout. */
const otherPatroni: RealApplication = {
  ...patroni,
  name: 'Patroni from source',
  start: (site, secret) => startPatroni(site, secret, { checkout: patroniCheckout }),
};

/** The test application for the Node.js client library etcd3. */
const etcd3: RealApplication = {
  ...applicationFromGuide('etcd3 for Node'),
  readsOnce: [],
  disruption: /Watcher canceled.*/,
  start: startEtcd3,
};

const vault: RealApplication = {
  ...applicationFromGuide('Vault'),
  readsOnce: ['ca.crt'],
  disruption: /leadership lost|vault is sealed/,
  start: startVault,
};

/**
 * All real etcd clients that tests run during cluster maintenance: kube-apiserver, Patroni, Vault, Traefik and etcd3.
 */
export const realApplications: readonly RealApplication[] = [
  {
    ...applicationFromGuide('kube-apiserver'),
    readsOnce: ['ca.crt'],
    start: (site) => startControlPlane(site, plainContainer(site)),
  },
  debianPatroni,
  ...(patroniCheckout === undefined ? [] : [otherPatroni]),
  vault,
  { ...applicationFromGuide('Traefik'), readsOnce: ['ca.crt', 'tls.crt'], start: startTraefik },
  etcd3,
  {
    ...etcd3,
    name: 'etcd3 with a password',
    user: { ...etcd3.user, metadata: { name: 'with-password' }, spec: { ...etcd3.user.spec, login: 'Password' } },
  },
];

/** The applications that a scenario runs together. */
export const applicationSets = {
  guides: realApplications,
  /** Those that replace their endpoint with the URLs in the member list. */
  discovering: [
    vault,
    {
      ...debianPatroni,
      name: 'Patroni without use_proxies',
      start: (site, secret) => startPatroni(site, secret, { etcd3: { use_proxies: false } }),
    },
  ],
} satisfies Record<string, readonly RealApplication[]>;

export type ApplicationSet = keyof typeof applicationSets;
