// What an image Pod shows, from the object and the logs of its containers.
import { describe, expect, test } from '@jest/globals';
import { desiredImagePod } from '../../../../../src/controllers/cluster/desired/image-pod.ts';
import {
  containersToRead,
  imagePodFacts,
  withKnownVersions,
  type ImagePodFacts,
} from '../../../../../src/controllers/cluster/observed/image-pod.ts';
import type { Pod } from '../../../../../src/kube/objects.ts';
import { containersOf } from '../../../../../src/controllers/cluster/desired/container.ts';
import { nodeOf } from '../../../../support/fakes/images.ts';
import { pod } from '../../../../support/builders/kube-reads.ts';
import { cluster, exampleSpec, settings } from '../desired/example.ts';

const spec = exampleSpec({ version: '3.7.3', image: { pullPolicy: 'IfNotPresent', pullSecrets: [{ name: 'key' }] } });
const versions = ['3.6.16', '3.7.3'];
const input = {
  cluster,
  spec,
  settings,
  member: 'shop-aaaaa',
  uid: 'pod-a',
  node: 'node-a',
  versions,
  since: Date.parse('2026-01-01T00:00:00Z'),
};
const made = desiredImagePod(input);

type State = NonNullable<NonNullable<NonNullable<Pod['status']>['containerStatuses']>[number]['state']>;
const container = (name: string, state: State) => ({
  name,
  image: '',
  imageID: '',
  ready: false,
  restartCount: 0,
  state,
});

const ended = (exitCode: number, more: object = {}): State => ({ terminated: { exitCode, ...more } });
const runs: State = { running: {} };
const waits = (reason: string, message?: string): State => ({ waiting: { reason, ...(message && { message }) } });

const shown = (first: State, second: State, status: Pod['status'] = {}): Pod => ({
  ...made,
  metadata: { ...made.metadata, uid: 'image-a' },
  status: {
    ...status,
    initContainerStatuses: [container('v3-6-16', first)],
    containerStatuses: [container('etcd', second)],
  },
});

const facts = (shows: Pod, said: Parameters<typeof imagePodFacts>[2] = {}): ImagePodFacts =>
  imagePodFacts(shows, pod('a'), said);
const old = 'gcr.io/etcd-development/etcd:v3.6.16';
const next = 'gcr.io/etcd-development/etcd:v3.7.3';

test('an image Pod runs each image once on the node of the member, and no Service or budget selects it', () => {
  expect(containersOf(made).map(({ image, command }) => [image, command?.join(' ')])).toEqual([
    [old, '/usr/local/bin/etcd --version'],
    [next, '/usr/local/bin/etcd --version'],
  ]);
  expect([made.spec?.nodeName, nodeOf(made)]).toEqual([undefined, 'node-a']);
  expect(made.spec).toMatchObject({ restartPolicy: 'Never', imagePullSecrets: [{ name: 'key' }] });
  expect(made.metadata?.labels).toEqual({
    'app.kubernetes.io/name': 'etcd',
    'app.kubernetes.io/managed-by': 'etcd-operator',
    'etcdoperator.dev/part-of': 'shop',
    'etcdoperator.dev/cluster': 'shop',
    'etcdoperator.dev/images-for': 'shop-aaaaa',
  });
  expect(made.metadata?.ownerReferences).toMatchObject([{ kind: 'Pod', uid: 'pod-a', blockOwnerDeletion: false }]);
});

test('an image Pod has no access to the data of the member', () => {
  expect(made.spec?.volumes).toBeUndefined();
});

describe('facts', () => {
  test.each<[string, Pod, Parameters<typeof imagePodFacts>[2], readonly object[]]>([
    [
      'are empty while the node pulls images',
      shown(waits('ContainerCreating'), waits('PodInitializing')),
      {},
      [
        { image: old, version: '3.6.16' },
        { image: next, version: '3.7.3' },
      ],
    ],
    [
      'have the version that the image prints',
      shown(ended(0), ended(0)),
      {
        'image-a': {
          'v3-6-16': { text: 'etcd Version: 3.6.16\nGit SHA: abc\nGo Version: go1.24\n' },
          etcd: { text: 'hello' },
        },
      },
      [
        { image: old, version: '3.6.16', says: '3.6.16' },
        { image: next, version: '3.7.3', says: '' },
      ],
    ],
    [
      'have the reason why an image cannot be pulled or does not run',
      shown(
        waits('ErrImagePull', 'rpc error: code = NotFound desc = no such tag'),
        ended(128, {
          reason: 'StartError',
          message:
            'failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init: error setting cgroup config for procHooks process: no such file',
        }),
      ),
      {},
      [
        { image: old, version: '3.6.16', trouble: expect.stringContaining('no such tag') },
        { image: next, version: '3.7.3', trouble: 'etcd ended with code 128 (StartError): no such file' },
      ],
    ],
    [
      'have the version of a running container as soon as the log has it',
      shown(runs, runs),
      {
        'image-a': {
          'v3-6-16': { text: 'etcd Version: 3.6.16\nGit SHA: abc\n' },
          etcd: { text: '' },
        },
      },
      [
        { image: old, version: '3.6.16', says: '3.6.16' },
        { image: next, version: '3.7.3' },
      ],
    ],
    [
      'of a running container have no half version and no error of its log',
      shown(runs, runs),
      { 'image-a': { 'v3-6-16': { text: 'etcd Version: 3.6' }, etcd: { why: 'wait' } } },
      [
        { image: old, version: '3.6.16' },
        { image: next, version: '3.7.3' },
      ],
    ],
    [
      'have the error of a log that cannot be read',
      shown(ended(0), waits('ContainerCreating')),
      { 'image-a': { 'v3-6-16': { why: 'forbidden' } } },
      [
        { image: old, version: '3.6.16', trouble: 'the operator cannot read its log: forbidden' },
        { image: next, version: '3.7.3' },
      ],
    ],
  ])('%s', (_, shows, said, images) => {
    expect(facts(shows, said).images).toEqual(images);
  });

  test('have the reason why the kubelet rejected the Pod', () => {
    const refused = { phase: 'Failed', reason: 'OutOfpods', message: 'no room' };
    expect(facts({ ...shown(ended(0), ended(0)), status: refused }).failed).toBe('OutOfpods: no room');
    expect(facts({ ...shown(ended(0), ended(0)), status: refused }).hasNoRoom).toBe(true);
    expect(
      facts({ ...shown(ended(0), ended(0)), status: { ...refused, reason: 'Evicted' } }).hasNoRoom,
    ).toBeUndefined();
    expect(facts(shown(ended(1), ended(0), { phase: 'Failed' })).failed).toBeUndefined();
  });

  test('say `deleting` if the image Pod belongs to an earlier Pod of the member', () => {
    expect(imagePodFacts(shown(ended(0), ended(0)), pod('b'), {}).deleting).toBe(true);
    expect(imagePodFacts(shown(ended(0), ended(0)), undefined, {}).deleting).toBe(true);
    expect(facts(shown(ended(0), ended(0))).deleting).toBe(false);
  });
});

describe('a known version', () => {
  const heard = facts(shown(ended(0), ended(0)), { 'image-a': { 'v3-6-16': { text: 'etcd Version: 3.6.16\n' } } });

  test('is not read again', () => {
    expect(containersToRead(shown(ended(0), ended(0)), undefined)).toEqual(['v3-6-16', 'etcd']);
    expect(containersToRead(shown(ended(0), ended(0)), heard)).toEqual(['etcd']);
    expect(containersToRead(shown(ended(1), waits('ContainerCreating')), heard)).toEqual([]);
  });

  test('is read from running containers until the log has it', () => {
    expect(containersToRead(shown(runs, runs), undefined)).toEqual(['v3-6-16', 'etcd']);
    expect(containersToRead(shown(runs, runs), heard)).toEqual(['etcd']);
  });

  test('is kept for the same Pod', () => {
    const now = facts(shown(ended(0), ended(0)));
    expect(withKnownVersions(now, heard).images.map(({ says }) => says)).toEqual(['3.6.16', undefined]);
    expect(withKnownVersions({ ...now, uid: 'another' }, heard).images.map(({ says }) => says)).toEqual([
      undefined,
      undefined,
    ]);
  });

  test('and the details of a failed pull are kept while the kubelet reports less', () => {
    const tells = (message: string) => facts(shown(waits('ImagePullBackOff', message), ended(0)));
    const more = tells(`Back-off pulling image "${old}": ErrImagePull: no such tag`);
    const less = tells(`Back-off pulling image "${old}"`);
    expect(withKnownVersions(less, more).images[0]?.trouble).toBe(more.images[0]?.trouble);
  });
});
