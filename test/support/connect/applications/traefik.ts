// Traefik, which watches its routes in etcd.
import { randomUUID } from 'node:crypto';
import { parse, stringify } from 'yaml';
import { freePorts } from '../../environments/local-etcd.ts';
import { applicationSampleOf } from '../page.ts';
import type { Site } from '../site.ts';
import { installApplications } from './install.ts';
import { putAs, startProgram, untilShown, type LoggingApplication } from './program.ts';

/** Starts a real Traefik that watches its configuration in the test etcd, as the guide shows. */
export async function startTraefik(site: Site, secret: string): Promise<LoggingApplication> {
  const [address = '', web = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const config = {
    ...parse(applicationSampleOf('Traefik')),
    global: { checkNewVersion: false, sendAnonymousUsage: false },
    entryPoints: { traefik: { address }, web: { address: web } },
    api: { insecure: true, dashboard: false },
  };
  const program = await startProgram(site, {
    secret,
    command: [(await installApplications()).traefik, '--configFile=traefik.yaml'],
    files: { 'traefik.yaml': stringify(config) },
    env: {},
  });
  return {
    ...program,
    async use() {
      const value = `/${randomUUID()}`;
      await putAs(site, secret, 'traefik/http/middlewares/probe/addPrefix/prefix', value);
      await untilShown(`http://${address}/api/http/middlewares/probe@etcd`, value);
    },
  };
}
