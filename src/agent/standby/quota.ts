// The quota of an etcd member, of the source or of the standby.
import type { StatusResponse } from '../../etcd/gen/rpc_pb.ts';

/** Returns a function that finds a value in a page of Prometheus metrics, or undefined for a name that the page lacks. */
export const metricsIn =
  (page: string) =>
  (name: string): number | undefined => {
    const value = new RegExp(`^${name} (\\S+)$`, 'm').exec(page)?.[1];
    return value === undefined ? undefined : Number(value);
  };

/** How long a quota from the metrics is cached. It changes only with a restart, and a page of metrics is large. */
const keptMs = 10_000;

export class Quota {
  #read: { readonly bytes: number | undefined; readonly time: number } | undefined;

  /** The quota in bytes. Negative if the member has none. Status has it from etcd 3.6 on, and the metrics before. Undefined if neither has it. */
  async of({ dbSizeQuota }: StatusResponse, metrics: () => Promise<ReturnType<typeof metricsIn>>) {
    if (dbSizeQuota !== 0n) return Number(dbSizeQuota);
    if (this.#read === undefined || performance.now() - this.#read.time > keptMs) {
      const bytes = (await metrics())('etcd_server_quota_backend_bytes') ?? this.#read?.bytes;
      this.#read = { bytes, time: performance.now() };
    }
    return this.#read.bytes;
  }
}
