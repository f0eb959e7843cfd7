// Patroni with one PostgreSQL, and with its default timeouts.
import { randomUUID } from 'node:crypto';
import { globSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import { freePorts } from '../../environments/local-etcd.ts';
import { applicationSampleOf } from '../page.ts';
import { fileOf, type Site } from '../site.ts';
import { installApplications } from './install.ts';
import { callAPI, putAs, startProgram, untilShown, type LoggingApplication } from './program.ts';

/**
 * The `unshare` command prefix that runs Patroni as `nobody` in new Linux namespaces: PostgreSQL refuses to run as
 * root, and would outlive Patroni. The user namespace comes last. Linux lets it mount no /proc where a part of that is
 * covered, as /proc/sys is in the local cluster.
 */
const unshareCommand = [
  ...'unshare --ipc --pid --kill-child --mount-proc --propagation=slave'.split(' '),
  ...'unshare --map-user=nobody'.split(' '),
];

interface PatroniOptions {
  /** A source folder to use instead of Debian's package. */
  readonly checkout?: string | undefined;
  /** Settings of the section `etcd3` that differ from the guide. */
  readonly etcd3?: object;
}

/** Starts a real Patroni with one PostgreSQL against the test etcd. */
export async function startPatroni(
  site: Site,
  secret: string,
  { checkout, etcd3 }: PatroniOptions = {},
): Promise<LoggingApplication> {
  const sample = parse(applicationSampleOf('Patroni'));
  const { patroniRoot: root } = await installApplications();
  const [api = '', database = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const scope = randomUUID();
  const login = await site.secret(secret);
  const program = await startProgram(site, {
    secret,
    command: [...unshareCommand, 'python3', '-m', 'patroni', 'patroni.yaml'],
    files: {
      'patroni.yaml': stringify({
        ...sample,
        etcd3: { ...sample.etcd3, ...etcd3 },
        scope,
        ...nodeConfig(api, database),
      }),
    },
    env: {
      PATRONI_ETCD3_USERNAME: fileOf(login, 'username'),
      PATRONI_ETCD3_PASSWORD: fileOf(login, 'password'),
      PATRONI_ETCD3_PROTOCOL: 'https',
      // Each dependency is either unpacked, or was on the machine before.
      PATH:
        [root, ''].flatMap((at) => globSync(`${at}/usr/lib/postgresql/*/bin`)).join(':') + `:/usr/bin:${root}/usr/bin`,
      LD_LIBRARY_PATH: globSync(`${root}/usr/lib/*-linux-gnu`).join(':'),
      PYTHONPATH: [checkout ?? [], `${root}/usr/lib/python3/dist-packages`].flat().join(':'),
    },
  });
  return {
    ...program,
    async use() {
      await callAPI(`http://${api}/primary`);
      const probe = randomUUID();
      await putAs(site, secret, `/service/${scope}/config`, JSON.stringify({ probe }));
      await untilShown(`http://${api}/config`, probe);
    },
  };
}

/** The Patroni settings for its REST API and PostgreSQL, which the guide leaves out because they are not about etcd. */
const nodeConfig = (api: string, database: string) => ({
  name: 'first',
  restapi: { listen: api },
  watchdog: { mode: 'off' },
  bootstrap: { dcs: {}, initdb: ['no-sync'] },
  postgresql: {
    listen: database,
    data_dir: 'data',
    authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
    parameters: { unix_socket_directories: '', dynamic_shared_memory_type: 'sysv', fsync: 'off' },
  },
});
