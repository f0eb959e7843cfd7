// What the operator relies on in an apiserver, one sentence a case. Run against FakeKube and against a real
// kube-apiserver, so that a test that trusts the fake trusts the truth. Nothing here needs a kubelet or a controller
// manager.
import { describe } from '@jest/globals';
import { applyCases } from './client/apply.ts';
import { cachedListCases } from './client/cached-lists.ts';
import { evictionCases } from './client/evictions.ts';
import { toolsOn, type KubeTestEnv } from './client/environment.ts';
import { expectedFieldCases } from './client/expected-fields.ts';
import { objectCases } from './client/objects.ts';
import { resizeCases } from './client/resize.ts';
import { serviceCases } from './client/services.ts';
import { watchCases } from './client/watch.ts';

export function kubeContract(title: string, start: () => Promise<KubeTestEnv>, canResize = true): void {
  describe(title, () => {
    const tools = toolsOn(start);
    objectCases(tools);
    expectedFieldCases(tools);
    evictionCases(tools);
    resizeCases(tools, canResize);
    serviceCases(tools);
    applyCases(tools);
    watchCases(tools);
    cachedListCases(tools);
  });
}
