// The cluster that is made by hand, with which the operator is compared.
import { describe, expect, test } from '@jest/globals';
import { memberPod, memberService } from '../../../../tools/bench/manifests.ts';

describe('a cluster by hand', () => {
  test('has a peer URL for each member that its Service serves before the member is Ready', () => {
    const member = { namespace: 'shop', name: 'etcd-1' };
    const [container] = memberPod(member, { state: 'new', members: ['etcd-1', 'etcd-2'] }).spec?.containers ?? [];
    const url = (name: string) => `https://${name}.shop.svc.cluster.local:2380`;
    expect(container?.args).toContain(`--initial-advertise-peer-urls=${url('etcd-1')}`);
    expect(container?.args).toContain(`--initial-cluster=etcd-1=${url('etcd-1')},etcd-2=${url('etcd-2')}`);
    const { metadata, spec } = memberService(member);
    expect(metadata).toEqual(member);
    expect(spec).toMatchObject({ publishNotReadyAddresses: true, selector: { 'etcdoperator.dev/member': 'etcd-1' } });
  });
});
