// Runs all applications inside a local cluster, where cluster DNS answers and Services can be dialled. worker-client.ts starts it.
import { on } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { domain } from '../../../../tools/cluster/layout.ts';
import { secretOf } from '../page.ts';
import { waitUntilWorking, type Site } from '../site.ts';
import { realApplications } from './catalog.ts';
import { Monitor } from './monitor.ts';
import type { WorkerRequest } from './worker-client.ts';

const [namespace = '', secretsFolder = ''] = process.argv.slice(2);
const requests = on(process, 'message', { close: ['disconnect'] });

const site: Site = {
  secret: async (name) => JSON.parse(await readFile(join(secretsFolder, name), 'utf8')),
  address: (service) => Promise.resolve(service.replace(':', `.${namespace}.svc.${domain}:`)),
};

await using running = new AsyncDisposableStack();
const monitors: Monitor[] = [];
for (const spec of realApplications) {
  const application = await spec.start(site, secretOf(spec.user));
  // The first outcome shows a start that has failed.
  await waitUntilWorking(application, 'at first').catch(() => undefined);
  monitors.push(running.use(new Monitor(spec, application)));
}

async function handleRequest(request: WorkerRequest): Promise<object> {
  if (request.kind === 'Assess') return Promise.all(monitors.map((monitor) => monitor.assess()));
  // One by one: starts take so much CPU that together they could disrupt the others.
  for (const monitor of monitors) if (monitor.spec.readsOnce.includes(request.file)) await monitor.restart();
  return [];
}

for await (const [request] of requests) process.send?.(await handleRequest(request));
