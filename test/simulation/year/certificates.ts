// The whole controller of certificates, with real keys, over a fake API server.
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { secretKind } from '../../../src/kube/objects.ts';
import { parseCertificateBundle, type CertificateFacts } from '../../../src/pki/certificate.ts';
import { secretFieldText } from '../../../src/pki/secret-data.ts';
import type { ClockReading } from '../../../src/values/time.ts';
import { FakeKube } from '../../support/fakes/kube.ts';
import { CertificateControllerHarness, tlsSpec } from '../../support/loop/certificates.ts';
import { at } from '../../support/loop/loop.ts';
import { exampleSpec } from '../../unit/controllers/cluster/desired/example.ts';
import type { World } from './world.ts';

/** The certificate in a Secret, and the CAs beside it. */
export interface Leaf {
  readonly certificate: CertificateFacts;
  readonly authorities: readonly CertificateFacts[];
}

export class Certificates {
  /** By the name of the Secret. */
  leaves: ReadonlyMap<string, Leaf> = new Map();
  readonly kube = new FakeKube({ now: () => new Date(this.#world.clock.now) });
  readonly #world: World;
  readonly #controller = new CertificateControllerHarness(this);

  private constructor(world: World) {
    this.#world = world;
  }

  static async create(world: World): Promise<Certificates> {
    const certificates = new Certificates(world);
    const spec = exampleSpec({ tls: tlsSpec('Require', 'Require') });
    await certificates.kube.asOther().create(etcdClusters, { metadata: { ...at }, spec });
    return certificates;
  }

  get #clock(): ClockReading {
    const { clock, mutation } = this.#world;
    return mutation.certificateClock?.(clock) ?? clock;
  }

  get now(): number {
    return this.#clock.now;
  }

  /** One reconcile. Resolves to whether it has written. */
  async reconcile(): Promise<boolean> {
    const controller = this.#controller;
    controller.operatorSkewMs = this.#clock.operatorSkewMs ?? 0;
    await controller.pass();
    const [error] = controller.errors;
    if (error !== undefined) throw error;
    if (controller.writes.splice(0).length === 0) return false;
    this.leaves = await this.#readLeaves();
    return true;
  }

  async #readLeaves(): Promise<ReadonlyMap<string, Leaf>> {
    const { items } = await this.kube.asOther().list(secretKind, { namespace: at.namespace });
    return new Map(
      items.flatMap(({ metadata: { name = '' } = {}, data }) => {
        const [certificate] = name.endsWith('-tls') ? parseCertificateBundle(secretFieldText(data, 'tls.crt')) : [];
        if (certificate === undefined) return [];
        return [[name, { certificate, authorities: parseCertificateBundle(secretFieldText(data, 'ca.crt')) }]];
      }),
    );
  }
}
