// Missing permissions. test/unit/controllers/cluster/loop/operator/missing-permissions.test.ts tests each verb.
import { podKind } from '../../../src/kube/objects.ts';
import type { Situation } from './situation.ts';

/** Status test cases in which the operator lacks an RBAC permission. */
export const permissionSituations: readonly Situation[] = [
  {
    title: 'no permission to list Pods',
    happens: async (s) => s.env.kube.forbid('list', 'Pod'),
    until: 'MissingPermission',
  },
  {
    title: 'no permission to list PVCs and to list Services',
    async happens(s) {
      s.env.kube.forbid('list', 'PersistentVolumeClaim');
      s.env.kube.forbid('list', 'Service');
    },
    until: 'MissingPermission',
  },
  {
    title: 'no permission to write the status',
    async happens(s) {
      s.env.kube.forbid('apply', 'EtcdCluster/status');
      await s.env.resize(5);
    },
  },
  {
    title: 'no permission to create Pods',
    async happens(s) {
      s.env.kube.forbid('create', 'Pod');
      await s.remove(podKind, await s.follower());
    },
  },
  {
    title: 'no permission to delete Pods',
    async happens(s) {
      s.env.kube.forbid('delete', 'Pod');
      await s.env.resize(1);
      // The first cleanup is refused before the second member has left.
      await s.until('CleaningUpMember');
      await s.ticks(4);
    },
    until: 'CleaningUpMember',
  },
  {
    title: 'no permission to read Nodes and volumes, and a node is down',
    async happens(s) {
      s.env.kube.forbid('get', 'Node');
      s.env.kube.forbid('get', 'PersistentVolume');
      await s.env.kubelet.loseNode(s.env.kubelet.nodeOf(await s.follower()));
    },
    until: 'MemberDown',
  },
];
