// The operator pulls and checks new images on the nodes of the members, before any member restarts.
import { describe } from '@jest/globals';
import type { ImageFacts, ImagePodFacts } from '../../../../../../src/controllers/cluster/observed/image-pod.ts';
import { rolloutRule } from '../../../../../../src/controllers/cluster/rules/rollout/rollout.rule.ts';
import { imagesRule } from '../../../../../../src/controllers/cluster/rules/versions/images.rule.ts';
import { minors } from '../../../../../../src/etcd/versions.ts';
import {
  imagesVerified,
  latched,
  members,
  observed,
  pod,
  withSpec,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';
import { allAt, voterAt, wantsVersion } from '../../../../../support/builders/versions.ts';

const to = (version: string) => withSpec({ version });
const paused = withSpec({ rollout: { paused: true } });
const between = minors['3.6'].newest;
const first = 'gcr.io/etcd-development/etcd:v3.6.16';
const second = 'gcr.io/etcd-development/etcd:v3.7.3';

/** Changes the results of the image Pods of these members only. */
const shows =
  (changes: Partial<ImagePodFacts>, ...shorts: readonly string[]): Modifier =>
  (o) => ({
    ...o,
    members: o.members.map((m) =>
      m.imagePod !== undefined && shorts.some((short) => m.name === `shop-${short.repeat(5)}`)
        ? { ...m, imagePod: { ...m.imagePod, ...changes } }
        : m,
    ),
  });
const image = (changes: Partial<ImageFacts>): Partial<ImagePodFacts> => ({
  images: [{ image: first, version: '3.6.16', ...changes }],
});

const deletes = (...names: readonly string[]) =>
  ({ kind: 'act', reason: 'DeletingImagePods', steps: names.map((name) => `DeleteImagePod ${name}`) }) as const;

describe('images', () => {
  testRuleTable(imagesRule, {
    'no new image': { given: observed(allAt('3.6.16'), to('3.6.16')) },
    'no check of a version that a newer operator chose': {
      given: observed(allAt('3.99.0', {}, pod({ imageHash: 'its own' }))),
    },
    'each node gets the images that its member is about to run': {
      given: observed(allAt('3.5.35'), to('3.7.3')),
      expected: {
        kind: 'act',
        reason: 'PullingImages',
        steps: ['CreateImagePod shop-aaaaa', 'CreateImagePod shop-bbbbb', 'CreateImagePod shop-ccccc'],
      },
    },
    'no check where the Pod is being deleted or has no node': {
      given: observed(
        members(voterAt('3.5.35', 'a', {}, pod({ deleting: true })), voterAt('3.5.35', 'b'), voterAt('3.6.16', 'c')),
        to('3.6.16'),
      ),
      expected: { kind: 'act', reason: 'PullingImages', steps: ['CreateImagePod shop-bbbbb'] },
    },
    'no check while the rollout is paused': { given: observed(allAt('3.5.35'), to('3.6.16'), paused) },
    'no check for a change that keeps the image': {
      given: observed(
        allAt('3.6.16'),
        (o) => members(...o.members.map(pod({ podHash: 'earlier' })))(o),
        withSpec({ version: '3.6.16' }),
      ),
    },
    'image Pods stay until they have checked all images': { given: observed(allAt('3.5.35'), wantsVersion('3.7.3')) },
    'a sidecar is stopped after the check': {
      given: observed(allAt('3.5.35'), wantsVersion('3.6.16'), shows({ lingers: true }, 'a')),
      expected: { kind: 'act', reason: 'DeletingImagePods', steps: ['StopImagePod shop-aaaaa'] },
    },
    'but not before the operator knows the result': {
      given: observed(allAt('3.5.35'), wantsVersion('3.6.16'), shows({ lingers: true, ...image({}) }, 'a')),
    },
    'other annotations reach the image Pods': {
      given: observed(
        allAt('3.5.35'),
        wantsVersion('3.6.16'),
        withSpec({ backup: { agent: { annotations: { mesh: 'no' } } } }),
      ),
      expected: deletes('shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'),
    },
    'image Pods stay in the middle of an upgrade': {
      given: observed(allAt('3.5.35'), wantsVersion('3.7.3'), (o) =>
        members(
          ...o.members.map((m) => {
            const { imagePod } = m;
            return imagePod === undefined ? m : { ...voterAt('3.6.16', m.name.at(-1) ?? ''), imagePod };
          }),
        )(o),
      ),
    },
    'image Pods for an old spec are deleted': {
      given: observed(allAt('3.5.35'), wantsVersion('3.6.16'), shows({ podHash: 'earlier' }, 'a', 'b')),
      expected: deletes('shop-aaaaa', 'shop-bbbbb'),
    },
    'image Pods without a needed image are deleted': {
      given: observed(allAt('3.5.35'), wantsVersion('3.6.16'), shows({ images: [] }, 'b')),
      expected: deletes('shop-bbbbb'),
    },
    'an image Pod that is being deleted needs no step': {
      given: observed(allAt('3.5.35'), wantsVersion('3.6.16'), shows({ podHash: 'earlier', deleting: true }, 'a')),
    },
    'image Pods are deleted after the upgrade': {
      given: observed(allAt('3.5.35'), wantsVersion('3.6.16'), (o) =>
        members(...o.members.map((m) => ({ ...m, ...voterAt('3.6.16', m.name.at(-1) ?? '') })))(o),
      ),
      expected: { ...deletes('shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'), reason: 'DeletingImagePods' },
    },
  });
});

describe('no member restarts', () => {
  const proven = latched({ version: '3.5.35', raftSnapshot: '3.5' });
  const stops = { kind: 'stalled', reason: 'RolloutStalled', holds: [] } as const;
  const pulls = { kind: 'wait', reason: 'PullingImages', holds: [] } as const;
  testRuleTable(rolloutRule, {
    'before the images are pulled': {
      given: observed(allAt('3.5.35', {}, proven), to('3.6.16')),
      expected: pulls,
      names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
    },
    'while the version of an image is unknown': {
      given: observed(allAt('3.5.35', {}, proven), wantsVersion('3.6.16'), shows(image({}), 'a')),
      expected: pulls,
      names: ['shop-aaaaa'],
    },
    'for an image with another etcd version': {
      given: observed(allAt('3.5.35', {}, proven), wantsVersion('3.6.16'), shows(image({ says: '3.5.9' }), 'c')),
      expected: stops,
      commands: [],
      printed: true,
    },
    'for members on the same node, and the status names the node once': {
      given: observed(
        allAt('3.5.35', {}, proven, pod({ node: 'node-x' })),
        wantsVersion('3.6.16'),
        shows(image({ says: '3.5.9' }), 'a', 'c'),
      ),
      expected: stops,
      mentions: ['node-x', '3.6.16', '3.5.9', 'spec.image'],
      commands: [],
    },
    'for an image without etcd': {
      given: observed(allAt('3.5.35', {}, proven), wantsVersion('3.6.16'), shows(image({ says: '' }), 'c')),
      expected: stops,
      commands: [],
      printed: true,
    },
    'for an image that cannot be pulled': {
      given: observed(
        allAt('3.5.35', {}, proven),
        wantsVersion('3.6.16'),
        shows(image({ trouble: 'no such image' }), 'b'),
      ),
      expected: stops,
      mentions: ['node-b', '3.6.16', 'no such image', 'spec.image'],
      commands: [],
    },
    'for the first of two versions, if the second image cannot be pulled': {
      given: observed(
        allAt('3.5.35', {}, proven),
        wantsVersion('3.7.3'),
        shows(
          {
            images: [
              { image: `gcr.io/etcd-development/etcd:v${between}`, version: between, says: between },
              { image: second, version: '3.7.3', trouble: 'no such image' },
            ],
          },
          'a',
        ),
      ),
      expected: stops,
      mentions: ['node-a', '3.7.3', 'no such image', 'spec.image'],
      commands: [],
    },
    'and no downgrade starts before the images are checked': {
      given: observed(allAt('3.7.3'), to('3.6.16')),
      expected: pulls,
      names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
    },
    'after a check for an old spec': {
      given: observed(allAt('3.5.35', {}, proven), wantsVersion('3.6.16'), shows({ podHash: 'earlier' }, 'b')),
      expected: pulls,
      names: ['shop-bbbbb'],
    },
    'until all images are checked': {
      given: observed(allAt('3.5.35', {}, proven), to('3.6.16'), imagesVerified),
      expected: {
        kind: 'act',
        reason: 'RestartingMember',
        steps: ['WriteTicket shop-bbbbb', 'Latch shop-bbbbb', 'ChangeImage shop-bbbbb'],
      },
      mentions: ['3.6.16'],
    },
  });
});
