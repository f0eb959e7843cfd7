// Runs all applications inside a local cluster, where cluster DNS answers and Services can be dialled. worker-client.ts
// starts it.
import { on } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { domain } from '../../../../tools/cluster/layout.ts';
import { secretOf } from '../page.ts';
import { waitUntilWorking, type Site } from '../site.ts';
import { applicationSets } from './catalog.ts';
import { ApplicationMonitor } from './monitor.ts';
import type { WorkerRequest } from './worker-client.ts';

const [namespace = '', secretsFolder = '', set = ''] = process.argv.slice(2);
/** The stream of IPC messages from the parent test process, which ends when that disconnects. */
const requests = on(process, 'message', { close: ['disconnect'] });

/**
 * Gives the test applications in the worker process their Secrets from files, and Service addresses as cluster DNS
 * names.
 */
const site: Site = {
  secret: async (name) => JSON.parse(await readFile(join(secretsFolder, name), 'utf8')),
  address: (service) => Promise.resolve(service.replace(':', `.${namespace}.svc.${domain}:`)),
};

await using running = new AsyncDisposableStack();
/** One monitor for each running test application, which probes it continuously. */
const monitors: ApplicationMonitor[] = [];
for (const spec of new Map(Object.entries(applicationSets)).get(set) ?? []) {
  const application = await spec.start(site, secretOf(spec.user));
  // The first outcome shows a start that has failed.
  await waitUntilWorking(application, 'at first').catch(() => undefined);
  monitors.push(running.use(new ApplicationMonitor(spec, application)));
}

/**
 * Answers an IPC request of the scenario: reports each application's outcome, or restarts those that read a TLS file
 * only at their start.
 */
async function handleRequest(request: WorkerRequest): Promise<object> {
  if (request.kind === 'Assess') return Promise.all(monitors.map((monitor) => monitor.assess()));
  // One by one: starts take so much CPU that together they could disrupt the others.
  for (const monitor of monitors) if (monitor.spec.readsOnce.includes(request.file)) await monitor.restart();
  return [];
}

for await (const [request] of requests) process.send?.(await handleRequest(request));
