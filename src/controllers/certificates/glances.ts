// The operator is not allowed to watch Secrets. So between two full reconciles it polls those that the spec names, and nothing else.
import { orAbsent } from '../../kube/absent.ts';
import { secrets } from '../../kube/objects.ts';
import type { PassSources } from '../runtime/passes.ts';
import { versionOf, type Versions } from './given.ts';

/** Which Secrets to poll between two full reconciles, how often, and until when. */
export interface Glance {
  /** Their versions, as the last reconcile has read them. */
  readonly given: Versions;
  readonly everyMs: number;
  /** When a full reconcile is due in any case; milliseconds since the epoch. */
  readonly until: number;
}

interface Ports extends PassSources {
  readonly later: (key: string, ms: number) => void;
  readonly pass: (key: string) => Promise<Glance | undefined>;
}

/** Wraps the reconcile: while the polled Secrets are unchanged and none is due, it is skipped. */
export function glances({ kube, now, later, pass }: Ports) {
  /** `running`: a reconcile has begun, and nothing has changed since. */
  const known = new Map<string, Glance | 'running'>();
  const isAsBefore = async (key: string, { given, until }: Glance): Promise<boolean> => {
    const [namespace = ''] = key.split('/');
    if (now() >= until) return false;
    const read = (name: string) => orAbsent(kube.get(secrets, { namespace, name })).then(versionOf, () => undefined);
    const all = await Promise.all(Object.entries(given).map(async ([name, version]) => version === (await read(name))));
    return all.every(Boolean);
  };
  const next = (key: string, { everyMs, until }: Glance) => later(key, Math.min(everyMs, until - now()));
  return {
    /** Something else has changed, so a full reconcile follows. */
    forget: (key: string): void => void known.delete(key),
    glanceOrPass: async (key: string): Promise<void> => {
      const before = known.get(key);
      if (typeof before === 'object' && (await isAsBefore(key, before))) return next(key, before);
      known.set(key, 'running');
      const glance = await pass(key);
      if (!known.delete(key) || glance === undefined) return undefined;
      known.set(key, glance);
      return next(key, glance);
    },
  };
}
