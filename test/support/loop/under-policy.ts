// A settled cluster under an admission policy that arrives after its Pods.
import { expect } from '@jest/globals';
import { podKind, type Pod } from '../../../src/kube/objects.ts';
import type { SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import type { AdmissionPolicy } from '../fakes/admission.ts';
import { createSettled, listAll } from './lifecycle.ts';
import { TestEnv, TestOperator } from './loop.ts';

/** Runs the operator, and records which voters are stopped at the same time. */
export class UnderPolicy {
  readonly env = new TestEnv();
  readonly operator = new TestOperator(this.env);
  /** The most Pods that were terminating, or had an image that their container does not run yet. */
  mostRestarting = 0;
  /** The fewest Pods that the client Service had. */
  fewestServing = Infinity;

  static async create(policy: AdmissionPolicy, spec: SpecChanges = {}): Promise<UnderPolicy> {
    const run = new UnderPolicy();
    await createSettled(run.env, { size: 3, ...spec });
    await run.env.moves();
    run.env.policy = policy;
    // As real ones, these kubelets also start a container unasked.
    run.env.kubelet.faultOf = () => undefined;
    return run;
  }

  /** Two reconciles for each move of the kubelets, so that the operator also acts on their old reports. */
  async passes(moves: number): Promise<void> {
    for (let i = 0; i < moves; i += 1) {
      const before = await this.pods();
      await this.operator.pass();
      await this.operator.pass();
      const after = await this.pods();
      const restarting = after.filter(({ uid, image, isDeleted, isRunning }) => {
        const old = before.find((each) => each.uid === uid);
        return old?.role === 'voter' && (isDeleted || !isRunning || old.image !== image);
      });
      this.mostRestarting = Math.max(this.mostRestarting, restarting.length);
      await this.env.moves();
      const serving = (await this.pods()).filter(({ isReady, role }) => isReady && role === 'voter');
      this.fewestServing = Math.min(this.fewestServing, serving.length);
    }
  }

  async untilSettled(): Promise<void> {
    for (let i = 0; i < 120; i += 1) {
      await this.passes(1);
      const { status, metadata } = await this.env.cluster();
      if (status?.plan?.kind === 'Settled' && status.observedGeneration === metadata?.generation) return;
    }
    expect((await this.status())?.plan).toEqual({ kind: 'Settled' });
  }

  async status() {
    return (await this.env.cluster()).status;
  }

  async pods() {
    return (await listAll(this.env, podKind)).map((pod) => ({ ...metadataOf(pod), ...stateOf(pod) }));
  }
}

function metadataOf({ metadata = {} }: Pod) {
  const { name = '', uid = '', labels = {}, deletionTimestamp } = metadata;
  return { name, uid, labels, role: labels['etcdoperator.dev/role'], isDeleted: deletionTimestamp !== undefined };
}

const stateOf = ({ spec, status = {} }: Pod) => ({
  image: spec?.containers[0]?.image ?? '',
  isRunning: status.containerStatuses?.[0]?.state?.running !== undefined,
  isReady: status.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') === true,
});
