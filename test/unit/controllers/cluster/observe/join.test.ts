// How objects and the membership list become members, and how the operator recognizes objects of others.
import { describe, expect, test } from '@jest/globals';
import {
  foreignMembers,
  joinMembers,
  retainedObjects,
  nameConflictsOf,
} from '../../../../../src/controllers/cluster/observe/join.ts';
import { clusterLabels, memberLabels, peerURL } from '../../../../../src/controllers/cluster/desired/names.ts';
import { labels } from '../../../../../src/crd/labels.ts';
import type { KubeReads } from '../../../../../src/controllers/cluster/observe/kube.ts';
import { nodeFacts } from '../../../../../src/controllers/cluster/observed/node.ts';
import type { ObservedMembership } from '../../../../../src/controllers/cluster/observed/answer.ts';
import type { ObjectMeta } from '../../../../../src/kube/objects.ts';
import { membersToQuery } from '../../../../../src/controllers/cluster/observe/what-to-read.ts';
import {
  claim,
  kubeReads,
  membership,
  nameOf,
  ofEarlierCluster,
  orphaned,
  pod,
  ticket,
  unknownMembership,
} from '../../../../support/builders/kube-reads.ts';
import { cluster } from '../desired/example.ts';

const joined = (parts: Partial<KubeReads>, list: ObservedMembership = unknownMembership) =>
  joinMembers(cluster, kubeReads(parts), { answers: {}, membership: list });

describe('a member whose container is about to be created', () => {
  const image = 'etcd:v3.6.16';
  const waiting = { name: 'etcd', image, imageID: '', ready: false, restartCount: 0 };
  const status = (isPrepared: boolean) => ({
    conditions: [{ type: 'PodReadyToStartContainers', status: isPrepared ? 'True' : 'False' }],
    containerStatuses: [{ ...waiting, state: { waiting: { reason: 'ContainerCreating' } } }],
  });
  const stateOf = (parts: Partial<KubeReads>, imagePullPolicy = 'IfNotPresent', isPrepared = true) => {
    const spec = { nodeName: 'n', containers: [{ name: 'etcd', image, imagePullPolicy }] };
    const pods = [{ ...pod('a'), spec, status: status(isPrepared) }];
    const node = nodeFacts({ status: { images: [{ names: ['etcd@sha256:00', image] }] } }, { images: [image] });
    return joined({ pods, nodes: { n: node }, ...parts })[0]?.pod?.container.state;
  };

  test('awaits its ticket if its image is on the node', () => {
    expect(stateOf({})).toBe('awaitsTicket');
  });

  test('is not ready to start if the image is possibly missing, or volume and network are', () => {
    const withoutImages = nodeFacts({}, { images: [image] });
    expect([stateOf({ nodes: { n: withoutImages } }), stateOf({ nodes: {} })]).toEqual(['pending', 'pending']);
    expect([stateOf({}, 'Always'), stateOf({}, 'IfNotPresent', false)]).toEqual(['pending', 'pending']);
  });

  test.each([
    ['v1.34.3', 'registry.example.com/etcd:v3.6.16', [], 'awaitsTicket'],
    ['v1.35.0-eks-1', 'gcr.io/etcd-development/etcd:v3.6.16', [], 'awaitsTicket'],
    ['v1.35.0-eks-1', 'registry.example.com/etcd:v3.6.16', [], 'pending'],
    ['v1.36.3', 'gcr.io/etcd-development/etcd:v3.6.16', [{ name: 'key' }], 'pending'],
  ])(
    'waits for a kubelet that can refuse credentials: %s, %s, %j',
    (kubeletVersion, named, imagePullSecrets, state) => {
      const spec = { nodeName: 'n', containers: [{ name: 'etcd', image: named }], imagePullSecrets };
      const has = JSON.parse(
        JSON.stringify({ status: { images: [{ names: [named] }], nodeInfo: { kubeletVersion } } }),
      );
      const nodes = { n: nodeFacts(has, { images: [named] }) };
      expect(stateOf({ pods: [{ ...pod('a'), spec, status: status(true) }], nodes })).toBe(state);
    },
  );

  test('simply starts if it has its ticket', () => {
    expect(stateOf({ configMaps: [ticket('a')] })).toBe('pending');
  });
});

describe('a member', () => {
  test('has objects with its labels, and an entry with its peer URL', () => {
    const listed = { id: 'a1', name: '', peerURLs: [peerURL(cluster, nameOf('a'))], isLearner: true };
    const list = { known: true, members: [listed] } as const;
    expect(joined({ pods: [pod('a')], claims: [claim('a')] }, list)).toMatchObject([
      { name: nameOf('a'), listed, claim: { uid: 'claim-a' }, pod: { uid: 'pod-a' }, answer: { reachable: false } },
    ]);
  });

  test('has lost its volume only after a read of the volume by its name', () => {
    const claims = [claim('a'), claim('b'), claim('c')];
    const found = joined({ claims, volumes: { 'volume-a': { uid: 'u' }, 'volume-b': 'gone' } });
    expect(found.map((m) => [m.claim?.volumeUID, m.claim?.volumeGone])).toEqual([
      ['u', undefined],
      [undefined, true],
      [undefined, undefined],
    ]);
  });

  test('has lost its PVC only after a read by its name: a list is no proof', () => {
    const [a, b] = joined({ found: { [nameOf('b')]: 'gone' } }, membership('a', 'b'));
    expect([a?.claimGone, b?.claimGone]).toEqual([undefined, true]);
  });

  test('keeps a PVC without labels', () => {
    const bare = claim('a', { memberID: 'a1' }, { labels: {} });
    const [a] = joined({ found: { [nameOf('a')]: bare } }, membership('a'));
    expect(a).toMatchObject({ claim: { uid: 'claim-a' }, latch: { memberID: 'a1' } });
    expect(a).not.toHaveProperty('claimGone');
  });

  test('needs no patch of its Pod for the label that only people use, but one of its PVC', () => {
    const { [labels.partOf]: _, ...earlier } = memberLabels(cluster, nameOf('a'));
    const claims = [claim('a')].map((each) => ({ ...each, metadata: { ...each.metadata, labels: earlier } }));
    const [a] = joined({ pods: [pod('a', undefined, { labels: earlier })], claims });
    expect([a?.pod?.uid, a?.pod?.unlabelled, a?.claim?.unlabelled]).toEqual(['pod-a', undefined, true]);
  });

  test('keeps a Pod without labels that the cluster owns, and has lost its Pod only after a read by its name', () => {
    const bare = (short: string, more = {}) => pod(short, undefined, { labels: {}, ...more });
    const foundPods = { [nameOf('a')]: bare('a'), [nameOf('b')]: bare('b', orphaned), [nameOf('c')]: 'gone' as const };
    const [a, b, c, d] = joined({ foundPods }, membership('a', 'b', 'c', 'd'));
    expect(a).toMatchObject({
      pod: { uid: 'pod-a', unlabelled: true },
      answer: { reachable: false, why: expect.stringContaining('labels') },
    });
    expect([b, c, d].map((m) => [m?.pod, m?.podGone])).toEqual([
      [undefined, undefined],
      [undefined, true],
      [undefined, undefined],
    ]);
  });

  test('has its PVC and ticket also while the operator adopts them from an earlier cluster', () => {
    const parts = {
      pods: [pod('a')],
      claims: [claim('a', { memberID: 'a1' }, ofEarlierCluster('a'))],
      configMaps: [ticket('a', { ...ofEarlierCluster('a'), ...orphaned })],
    };
    expect(joined(parts)).toMatchObject([
      { claim: { uid: 'claim-a' }, latch: { memberID: 'a1' }, ticket: { uid: 'ticket-a', orphaned: true } },
    ]);
  });

  test('does not have a ticket that an earlier cluster still owns', () => {
    const ownerReferences = [{ apiVersion: '', kind: 'EtcdCluster', name: 'shop', uid: 'an-earlier-one' }];
    const [a] = joined({ pods: [pod('a')], configMaps: [ticket('a', { ...ofEarlierCluster('a'), ownerReferences })] });
    expect(a).not.toHaveProperty('ticket');
  });

  test('does not include copies of its objects, also with the same labels', () => {
    const copy = (metadata: ObjectMeta = {}) => ({ metadata: { ...metadata, name: 'a-copy', uid: 'copy' } });
    const real = pod('a');
    const its = ticket('a');
    const parts = {
      pods: [{ ...real, ...copy(real.metadata) }, real],
      configMaps: [{ ...its, ...copy(its.metadata) }, its],
    };
    const [a, ...others] = joined(parts);
    expect(others).toEqual([]);
    expect(a).toMatchObject({ name: nameOf('a'), pod: { uid: 'pod-a' }, ticket: { uid: 'ticket-a' } });
    const asked = membersToQuery(cluster, kubeReads({ pods: [{ ...real, ...copy(real.metadata) }, real] }), 0);
    expect(asked.map(({ name }) => name)).toEqual([nameOf('a')]);
  });

  test.each<[string, Partial<KubeReads>, true | undefined]>([
    ['with an owner is not orphaned', { pods: [pod('a')] }, undefined],
    ['without an owner is orphaned', { pods: [pod('a', undefined, orphaned)] }, true],
  ])('whose Pod is one %s', (_, parts, is) => {
    expect(joined(parts)[0]?.pod?.orphaned).toBe(is);
  });
});

describe('an earlier cluster with the same name', () => {
  test('has objects that are no members of this cluster', () => {
    const earlier = kubeReads({
      pods: [
        pod('a', undefined, { ...ofEarlierCluster('a'), ...orphaned }),
        pod('b', undefined, ofEarlierCluster('b')),
      ],
      claims: [claim('a', { memberID: 'a1' }, { ...ofEarlierCluster('a'), deletionTimestamp: '2026-01-01T00:00:00Z' })],
      configMaps: [ticket('a', ofEarlierCluster('a'))],
    });
    expect(joinMembers(cluster, earlier, { answers: {}, membership: unknownMembership })).toEqual([]);
    const all = { clusterUID: 'an-earlier-one', latch: {}, deleting: false };
    expect(retainedObjects(cluster, earlier)).toEqual([
      {
        ...all,
        kind: 'Claim',
        name: nameOf('a'),
        uid: 'claim-a',
        orphaned: true,
        deleting: true,
        latch: { memberID: 'a1' },
      },
      { ...all, kind: 'Pod', name: nameOf('a'), uid: 'pod-a', orphaned: true },
      { ...all, kind: 'Pod', name: nameOf('b'), uid: 'pod-b', orphaned: false },
    ]);
  });
});

test('a member in the list with another URL is foreign', () => {
  const other = { id: 'f00', name: 'x', peerURLs: ['http://10.1.2.3:2380'], isLearner: false };
  expect(foreignMembers([], { known: true, members: [other] })).toEqual([other]);
});

describe('an object with a name that the cluster needs', () => {
  const owned = (kind: string, name: string, uid: string) => [{ apiVersion: 'v1', kind, name, uid }];
  const ours = clusterLabels(cluster);
  const earlier = { ...ours, [labels.clusterUID]: 'an-earlier-one' };
  const { [labels.managedBy]: _, ...unmanaged } = ours;

  test.each<[string, Partial<ObjectMeta>, string | undefined]>([
    ['belongs to the cluster that owns it', { ownerReferences: owned('EtcdCluster', 'shop', cluster.uid) }, undefined],
    [
      'does not belong to the cluster if another object owns it',
      { ownerReferences: owned('Thing', 'theirs', 'u') },
      'Thing/theirs',
    ],
    [
      'does not belong to the cluster if an earlier cluster still owns it',
      { labels: earlier, ownerReferences: owned('EtcdCluster', 'shop', 'an-earlier-one') },
      'EtcdCluster/shop',
    ],
    ['belongs to the cluster if an earlier cluster left it without an owner', { labels: earlier }, undefined],
    ['does not belong to the cluster without owner and labels', {}, 'owner'],
    [
      'does not belong to the cluster with the label of another cluster',
      { labels: { ...ours, [labels.cluster]: 'x' } },
      'owner',
    ],
    ['does not belong to the cluster without the label of the operator', { labels: unmanaged }, 'owner'],
  ])('%s', (_, metadata, owner) => {
    const service = { kind: 'Service', metadata: { name: 'shop-client', ...metadata } };
    const budget = { kind: 'PodDisruptionBudget', metadata: { name: 'shop', ...metadata } };
    const objects = ['Service/shop-client', 'PodDisruptionBudget/shop'];
    expect(nameConflictsOf(cluster, kubeReads({ services: [service], budget }), [])).toEqual(
      owner === undefined ? [] : objects.map((object) => ({ object, owner: expect.stringContaining(owner) })),
    );
  });
});
