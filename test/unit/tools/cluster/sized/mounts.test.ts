import { describe, expect, test } from '@jest/globals';

import { parseMounts, podMountsOf, requireLoopMount, type Mount } from '../../../../../tools/cluster/sized/mounts.ts';

const podFolder = (uid: string) => `/run/cluster/node2/kubelet/pods/${uid}/volumes/kubernetes.io~local-volume/pv`;
const mounts = parseMounts(`20 1 254:0 / / rw,relatime shared:1 - xfs /dev/vda rw
21 20 0:30 / /run rw shared:2 - tmpfs tmpfs rw,mode=755
22 21 7:0 / /run/volumes/ours rw,relatime shared:3 - xfs /dev/loop0 rw,inode64
23 21 7:1 / /run/volumes/foreign rw,relatime - xfs /dev/loop1 rw
24 21 254:0 /data /run/volumes/bound rw shared:1 - xfs /dev/vda rw
25 21 7:0 / /run/volumes/covered rw shared:3 - xfs /dev/loop0 rw
26 25 254:0 / /run/volumes/covered rw shared:1 - xfs /dev/vda rw
27 21 7:0 /volume ${podFolder('first')} rw shared:3 - xfs /dev/loop0 rw
28 21 7:1 /volume ${podFolder('second')} rw - xfs /dev/loop1 rw
`);
const backingFiles: Record<string, string> = { '7:0': '/ours.img', '7:1': '/foreign.img' };
const check = (mountPoint: string): Mount =>
  requireLoopMount(mounts, { mountPoint, image: '/ours.img' }, ({ deviceNumber }) => backingFiles[deviceNumber]);

describe('the check before a file system is broken', () => {
  test('accepts the mount point of the image', () => {
    expect(check('/run/volumes/ours')).toMatchObject({ source: '/dev/loop0', target: '/run/volumes/ours' });
  });

  test.each([
    ['a plain folder', '/home/data', 'not a mount point'],
    ['a volume that is not mounted', '/run/volumes/unmounted', 'not a mount point'],
    ['a folder of the volume', '/run/volumes/ours/volume', 'not a mount point'],
    ["the machine's disk", '/', 'not the loop device'],
    ["a bind mount of the machine's disk", '/run/volumes/bound', 'not the loop device'],
    ["the machine's disk on top of the volume", '/run/volumes/covered', 'not the loop device'],
    ['the loop device of another image', '/run/volumes/foreign', 'not the loop device'],
  ])('refuses %s', (_, path, problem) => {
    expect(() => check(path)).toThrow(problem);
  });
});

test('the Pods of a volume are those whose kubelet has mounted its device', () => {
  expect(podMountsOf(mounts, check('/run/volumes/ours'))).toEqual([{ target: podFolder('first'), podUID: 'first' }]);
});
