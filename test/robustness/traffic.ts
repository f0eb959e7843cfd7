// The clients of a run: `writer traffic` in a Pod, on the node that no fault touches.
import { podKind } from '../support/e2e/kinds.ts';
import { infrastructureNode } from '../support/e2e/nodes.ts';
import { until } from '../support/e2e/wait.ts';
import { writerPod, writerProxy } from '../support/e2e/writer.ts';
import { currentCluster, firstName, password, type Subject } from './subject.ts';

const name = 'traffic';
const requestsPerSecond = 40;
const timeoutSeconds = 60;

const ask = (subject: Subject, method: string, path: string): Promise<string> =>
  subject.api.raw(method, `${writerProxy(subject, name)}${path}`, { deadlineMs: timeoutSeconds * 1000 });

export async function startTraffic(subject: Subject, seed: number): Promise<void> {
  const { access } = subject.configuration;
  const pod = writerPod(subject, name, (await currentCluster(subject)).status?.endpoint ?? '', {
    command: ['traffic', `--seed=${seed}`],
    rate: requestsPerSecond,
    node: infrastructureNode,
    secret: `${firstName}-client-tls`,
    user: access === 'password' ? `admin:${password}` : '',
  });
  await subject.api.create(podKind, pod);
  await waitUntilEachClientWrites(subject);
}

export async function waitUntilEachClientWrites(subject: Subject): Promise<void> {
  const since = Date.now() * 1e6;
  const look = async () => {
    const lastWrites: { start: number }[] = JSON.parse(await ask(subject, 'GET', '/progress'));
    const failing = lastWrites.filter(({ start }) => start < since).length;
    return failing === 0 ? { is: true } : { seen: `${failing} of ${lastWrites.length} do not` };
  };
  await until('each client to write', look, timeoutSeconds);
}

/** Adds up to 10 MB of keys, because etcd notices a full volume only when it needs more space. */
export async function growDatabase(subject: Subject): Promise<void> {
  // With the API server stopped, the fault goes on without this load.
  subject.logProgress((await ask(subject, 'POST', '/grow').catch(String)).trim());
}

export const stopTraffic = (subject: Subject): Promise<string> => ask(subject, 'POST', '/stop');

/** Adds a read of all keys to the record. Default: those of the cluster under test. */
export const readAllKeys = (subject: Subject, endpoint = ''): Promise<string> =>
  until('all keys', async () => ({ is: await ask(subject, 'POST', `/read?endpoint=${endpoint}`) }), timeoutSeconds);

export const fetchRecord = (subject: Subject): Promise<string> => ask(subject, 'GET', '/record');
