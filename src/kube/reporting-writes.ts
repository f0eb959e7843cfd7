// Tells which kinds of object a piece of work writes.
import type { Kube } from './kube.ts';
import { podKind, type Kind, type KubeObject } from './objects.ts';

/** The client, which reports the kind of each write before it sends it. A write that fails can have had its effect. */
export function reportingWrites(kube: Kube, report: (kind: Kind<KubeObject>) => void): Kube {
  function writing(kind: Kind<KubeObject>): Kube {
    report(kind);
    return kube;
  }
  return {
    get: (...call) => kube.get(...call),
    list: (...call) => kube.list(...call),
    watch: (...call) => kube.watch(...call),
    log: (...call) => kube.log(...call),
    create: (kind, ...call) => writing(kind).create(kind, ...call),
    apply: (kind, ...call) => writing(kind).apply(kind, ...call),
    patch: (kind, ...call) => writing(kind).patch(kind, ...call),
    delete: (kind, ...call) => writing(kind).delete(kind, ...call),
    evict: (...call) => writing(podKind).evict(...call),
  };
}
