// What the status says while members cannot resolve each other's names. Pure.
import type { Observed } from '../../observed/observed.ts';
import { kubectl } from '../shared/commands.ts';

export const dnsCause = 'DNS does not resolve the names of the members';

export const dnsAdvice = (o: Observed): string =>
  `Repair DNS: \`kubectl -n kube-system get pods -l k8s-app=kube-dns\`. Members also need egress to port 53: ${kubectl(o, 'get networkpolicies')}.`;
