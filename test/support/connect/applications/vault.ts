// One Vault server that holds the lock of high availability. As by default, it replaces its address with the member
// list.
import { randomUUID } from 'node:crypto';
import { freePorts } from '../../environments/local-etcd.ts';
import { applicationSampleOf } from '../page.ts';
import type { Site } from '../site.ts';
import { installApplications } from './install.ts';
import { callAPI, startProgram, type LoggingApplication } from './program.ts';

/** Starts a real Vault server with the test etcd as its storage backend, as the guide shows. */
export async function startVault(site: Site, secret: string): Promise<LoggingApplication> {
  const [api = '', cluster = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const server = {
    listener: { tcp: { address: api, cluster_address: cluster, tls_disable: true } },
    api_addr: `http://${api}`,
    cluster_addr: `https://${cluster}`,
    disable_mlock: true,
  };
  const program = await startProgram(site, {
    secret,
    command: [(await installApplications()).vault, 'server', '-config=storage.hcl', '-config=server.json'],
    files: { 'storage.hcl': applicationSampleOf('Vault'), 'server.json': JSON.stringify(server) },
    // No update check, no usage report, and no D-Bus daemon, which one of its libraries would start.
    env: { CHECKPOINT_DISABLE: '1', OPTOUT_LICENSE_REPORTING: 'true', DBUS_SESSION_BUS_ADDRESS: 'disabled:' },
  });
  const url = `http://${api}/v1`;
  let init: { readonly keys: readonly string[]; readonly root_token: string } | undefined;
  return {
    ...program,
    async use() {
      init ??= JSON.parse(await callAPI(`${url}/sys/init`, { secret_shares: 1, secret_threshold: 1 }));
      // This has an effect only after a start.
      await callAPI(`${url}/sys/unseal`, { key: init?.keys[0] });
      await callAPI(`${url}/cubbyhole/probe`, { value: randomUUID() }, { 'x-vault-token': init?.root_token ?? '' });
    },
  };
}
