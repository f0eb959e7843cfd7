// The debug pages: the last observation of a cluster as a dump, and an explanation of it. They listen on loopback: use
// a port-forward.
import type { ClusterController } from './controllers/cluster/controller.ts';
import type { HTTPPage, HTTPRoutes } from './process/http.ts';
import { dumpOf, formatDump, type Dump } from './explain/dump.ts';
import { explain, explanationOf, type Detail } from './explain/explain.ts';

type ObservationSource = Pick<ClusterController, 'observed' | 'visit'>;

/**
 * The handlers of /observed, /explain and /explain.json. `clusters`: undefined while the replica waits for CRDs. `lease`:
 * `namespace/name` of the Lease that lists the replicas.
 */
export function debugPages(clusters: () => ObservationSource | undefined, lease: string): HTTPRoutes {
  const page =
    (type: string, body: (dump: Dump, isOwn: boolean, detail: Detail) => string) =>
    async (query: URLSearchParams): Promise<HTTPPage> => {
      const key = query.get('cluster') ?? '';
      const own = clusters()?.observed(key);
      const seen = own ?? (await clusters()?.visit(key));
      return seen === undefined
        ? clusterNotFoundPage(key, lease)
        : { status: 200, type, body: body(dumpOf(seen), seen === own, query.has('brief') ? 'brief' : 'all') };
    };
  return {
    '/observed': page('application/json', formatDump),
    '/explain': page(
      'text/plain; charset=utf-8',
      (dump, isOwn, detail) => `${explain(dump, detail)}${isOwn ? '' : notOwnerNotice}`,
    ),
    '/explain.json': page('application/json', (dump, _, detail) => JSON.stringify(explanationOf(dump, detail))),
  };
}

/** The text that a debug page adds if this replica does not own the cluster. */
const notOwnerNotice = `
This replica does not work on the cluster, and has observed it just now. So the answer lacks timers, refusals and comparisons of data.
\`kubectl etcdc explain\` asks the replica that works on it.
`;

/**
 * The 404 response of the operator's debug pages when the request names no cluster, or one that this replica has not
 * observed.
 */
function clusterNotFoundPage(key: string, lease: string): HTTPPage {
  const what =
    key === '' ? 'Name a cluster: ?cluster=NAMESPACE/NAME.' : `This replica has not observed a cluster ${key}.`;
  const body = `${what} The replicas that share the Lease ${lease} observe clusters: spec.holderIdentity begins with the name of one Pod.\n`;
  return { status: 404, type: 'text/plain; charset=utf-8', body };
}
