// A real kube-apiserver, with the flags and the files that a guide leads to.
import { randomUUID } from 'node:crypto';
import { startApiserverOver } from '../environments/apiserver.ts';
import { rawApi, type ApiResponse, type RawApi } from '../environments/raw-api.ts';
import { mountFiles, type Application, type Files, type Site } from './site.ts';

/** The etcd flags and mounted TLS files with which a test starts a kube-apiserver. */
export interface Container {
  /** Those about etcd. */
  readonly flags: readonly string[];
  readonly mountPath: string;
  /** What is mounted there now. */
  readonly files: () => Promise<Files>;
}

/** A running kube-apiserver that a test uses as an etcd client, with access to its log. */
export interface ControlPlane extends Application {
  log(): Promise<string>;
}

/** Starts a real kube-apiserver against the test etcd, with the flags and TLS files from a guide. */
export async function startControlPlane(site: Site, { flags, mountPath, files }: Container): Promise<ControlPlane> {
  await using made = new AsyncDisposableStack();
  const mounted = made.use(await mountFiles(files));
  const here = async (flag: string) => {
    const service = /https:\/\/(.+)/.exec(flag)?.[1];
    return service === undefined
      ? flag.replace(`=${mountPath}/`, `=${mounted.folder}/`)
      : flag.replace(service, await site.address(service));
  };
  const args: string[] = [];
  for (const flag of flags) args.push(await here(flag));
  const server = await startApiserverOver(args);
  made.defer(() => server.stop());
  const api = await rawApi(server.kubeconfig);
  made.defer(() => api.close());
  const all = made.move();
  return {
    refreshMounts: () => mounted.follow(),
    restart: () => server.restart(),
    use: () => exerciseApiserver(api),
    log: () => server.log(),
    [Symbol.asyncDispose]: () => all.disposeAsync(),
  };
}

/** The API path of the Kubernetes namespace `default`. */
const defaultNamespacePath = '/api/v1/namespaces/default';

/**
 * Checks that a kube-apiserver can use its etcd: creates and deletes objects, watches the deletion, and reads
 * `/readyz`.
 */
async function exerciseApiserver(api: RawApi): Promise<void> {
  const name = randomUUID();
  const create = (plural: string, object: object) =>
    expectSuccess(api.create(`${defaultNamespacePath}/${plural}?timeout=5s`, { metadata: { name }, ...object }));
  const { metadata } = await create('configmaps', {});
  // An Event has a lease.
  await create('events', { involvedObject: { namespace: 'default' } });
  await expectSuccess(api.delete(`${defaultNamespacePath}/configmaps/${name}`));
  // The cache that answers this has the deletion from a watch of etcd.
  const since = `resourceVersion=${String(Object(metadata).resourceVersion)}&fieldSelector=metadata.name=${name}`;
  const { type } = await expectSuccess(
    api.get(`${defaultNamespacePath}/configmaps?watch=true&timeoutSeconds=1&${since}`),
  );
  if (type !== 'DELETED') throw new Error(`the watch has ${String(type)} instead of the deletion`);
  await expectSuccess(api.get('/readyz'));
}

/** Returns the object in a kube-apiserver response. Throws if the HTTP status is 300 or more. */
async function expectSuccess(asked: Promise<ApiResponse>): Promise<ApiResponse['object']> {
  const { status, message, object } = await asked;
  if (status >= 300) throw new Error(`kube-apiserver says ${status}: ${message}`);
  return object;
}
