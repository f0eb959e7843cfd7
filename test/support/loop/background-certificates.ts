// The certificate controller for tests that are about something else, and only need a cluster to get its certificates.
import type { CertificateSources } from '../../../src/controllers/certificates/observe.ts';
import { reconcileCertificates } from '../../../src/controllers/certificates/reconcile.ts';
import { ClusterChangeFilter } from '../../../src/controllers/certificates/watch-filter.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { orAbsent } from '../../../src/kube/absent.ts';
import type { Name } from '../../../src/kube/kube.ts';
import { joinKey } from '../../../src/values/object-key.ts';
import type { FakeKube } from '../fakes/kube.ts';

/** Ends a controller that never runs out of steps. */
const maxReconcilesInARow = 20;

/**
 * Reconciles when the real controller would: after a change that its watch filter passes, and after its requeue delay.
 * It has its own client, so the faults that a test injects and the calls that it counts are those of the controller
 * under test. No member answers its TLS probes.
 */
export class BackgroundCertificates {
  readonly #filter = new ClusterChangeFilter();
  readonly #last: CertificateSources['last'] = new Map();
  readonly #at: Required<Name>;
  readonly #domain: string;
  #seenVersion: string | undefined;
  #dueAt = Infinity;

  constructor(at: Required<Name>, domain: string) {
    this.#at = at;
    this.#domain = domain;
  }

  /** Runs the reconciles that are due. After one that throws, the next call tries again. */
  async catchUp({ kube: shared, now }: { readonly kube: FakeKube; readonly now: number }): Promise<void> {
    const kube = shared.again();
    const cluster = await orAbsent(kube.get(etcdClusters, this.#at));
    if (cluster === undefined) return;
    const version = cluster.metadata?.resourceVersion;
    if (version !== this.#seenVersion && this.#filter.recordEvent(cluster, 'MODIFIED')) this.#dueAt = now;
    this.#seenVersion = version;
    const key = joinKey(this.#at.namespace, this.#at.name);
    for (let count = 0; this.#dueAt <= now; count += 1) {
      if (count === maxReconcilesInARow) throw new Error('the certificate controller does not become idle');
      let delayMs = Infinity;
      await reconcileCertificates(
        {
          kube,
          sources: {
            kube,
            domain: this.#domain,
            now: () => now,
            issuerAt: () => Promise.resolve(undefined),
            connectAnew: () => Promise.resolve({ kind: 'Silent' }),
            last: this.#last,
          },
          mayWrite: () => undefined,
          later: (_, ms) => (delayMs = ms),
          recordEvent: () => undefined,
          onObserved: (o) => this.#filter.recordObservation(key, o),
        },
        key,
      );
      this.#dueAt = now + delayMs;
    }
  }
}
