// A server with the API of S3, in a Pod of its own.
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import type { Destination } from '../../../src/crd/schema/destination.ts';
import { joinHostPort } from '../../../src/values/server-name.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { ensureImage, imageReference } from '../../../tools/build/images.ts';
import { testPodLabel } from '../../../tools/cluster/cloud/slow-starts.ts';
import { runFolder } from '../../../tools/cluster/layout.ts';
import { assertInvariant } from './failures.ts';
import { podKind } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

const s3Credentials = { accessKeyID: 'the-access-key', secretAccessKey: 'the-secret-key' };

const secretKind: Kind<KubeObject> = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };

/** Creates the Secret with the credentials that the test S3 server accepts. */
export async function createS3Credentials({ api, namespace }: ScenarioRun, name = 'keys'): Promise<void> {
  await createSecret({ api, namespace }, name, s3Credentials);
}

export async function createSecret(
  { api, namespace }: Pick<ScenarioRun, 'api' | 'namespace'>,
  name: string,
  stringData: Readonly<Record<string, string>>,
): Promise<void> {
  const secret: object = { metadata: { name, namespace }, stringData };
  await api.create(secretKind, secret);
}

/** Starts an S3 server in a Pod, with one bucket backed by a folder. Resolves to the backup destination for it. */
export async function startS3({ api, namespace, local }: ScenarioRun, node?: string): Promise<Destination> {
  const { archive, reference } = await ensureImage('versitygw', () => undefined);
  await local?.loadImage(archive);
  const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  const args = serverArguments(':7070', '/data');
  const bucket = {
    name: 'bucket',
    image: await imageReference('busybox'),
    command: ['/bin/mkdir', '-p', '/data/backups'],
  };
  const spec = {
    ...(node === undefined ? {} : { nodeName: node }),
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65532,
      fsGroup: 65532,
      seccompProfile: { type: 'RuntimeDefault' },
    },
    initContainers: [{ ...bucket, securityContext, volumeMounts }],
    containers: [
      { name: 's3', image: reference, args, securityContext, volumeMounts },
      { ...bucket, name: 'files', command: ['/bin/sleep', 'infinity'], securityContext, volumeMounts },
    ],
    terminationGracePeriodSeconds: 1,
    volumes: [{ name: 'data', emptyDir: {} }],
  };
  await api.create(podKind, { metadata: { name: 's3', namespace, labels: { [testPodLabel]: 's3' } }, spec });
  const ip = await until('an address of the S3 server', async () => {
    const { status } = await api.get(podKind, { namespace, name: 's3' });
    const isReady = status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True');
    return isReady === true && status?.podIP !== undefined ? { is: status.podIP } : { seen: status?.phase ?? '' };
  });
  return destinationAt(joinHostPort(ip, 7070));
}

/** An address for documentation, which no private range has. It exists only in the network of the local cluster. */
export const externalAddress = '203.0.113.10';

/** Starts an S3 server outside of Kubernetes, by default at the port of a cloud's store, but without TLS. */
export async function startExternalS3(run: ScenarioRun, port = 443): Promise<Destination> {
  const { local, namespace } = run;
  assertInvariant(local !== undefined, 'the network is not ours');
  const program = (await ensureBinaries(['versitygw'], () => undefined))('versitygw', 'versitygw');
  const folder = `${runFolder}/${namespace}`;
  const address = `${externalAddress}:${port}`;
  const script = `mkdir -p ${folder}/backups && ip address replace ${externalAddress}/32 dev lo && exec "$0" "$@"`;
  const server = local.run(['sh', '-c', script, program, ...serverArguments(address, folder)], { stdio: 'ignore' });
  run.atEnd(async () => {
    server.kill('SIGKILL');
    await server.exited;
  });
  return destinationAt(address);
}

const serverArguments = (address: string, folder: string): string[] => [
  `--access=${s3Credentials.accessKeyID}`,
  `--secret=${s3Credentials.secretAccessKey}`,
  `--port=${address}`,
  'posix',
  folder,
];

const destinationAt = (address: string): Destination => ({
  type: 'S3',
  s3: { bucket: 'backups', endpoint: `http://${address}`, pathStyle: true, credentialsSecret: 'keys' },
});

/** The names of the objects in one folder of the bucket, as the disk of the server has them. */
export async function listStoredObjects(run: ScenarioRun, folder: string): Promise<readonly string[]> {
  const list = ['/bin/ls', `/data/backups/${folder}`];
  const names = await run.kubectl(['exec', 's3', '--container=files', '--namespace', run.namespace, '--', ...list]);
  return names.trim().split('\n');
}
