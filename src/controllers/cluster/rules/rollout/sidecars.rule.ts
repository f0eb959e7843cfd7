// Reports sidecars that fail. Their Pods are not Ready, so clients lose these members although etcd works.
import { formatMemberNames } from '../../assess/members.ts';
import { isBehindSpec } from '../../assess/outdated.ts';
import { failingSidecarOf } from '../../assess/sidecars.ts';
import { mayRestartNow } from '../membership/withdrawal.ts';
import { kubectl } from '../shared/commands.ts';
import { stalled, wait, type Rule } from '../shared/rule.ts';

export const sidecarsRule: Rule = {
  name: 'sidecars',
  does: 'Names a sidecar that does not start, or keeps exiting.',
  avoids: 'Members leave the client Service, and the status calls the cluster healthy.',
  decide(o) {
    const failing = o.members.filter((m) => failingSidecarOf(o, m) !== undefined);
    const [first] = failing;
    const sidecar = first && failingSidecarOf(o, first);
    if (first === undefined || sidecar === undefined) return undefined;
    const message = `Clients cannot use ${formatMemberNames(failing)}, because the sidecar ${sidecar.name} fails: ${sidecar.problem ?? ''}.`;
    if (failing.every((m) => isBehindSpec(o, m)) && mayRestartNow(o))
      return wait('RollingOut', message, { next: 'The spec has changed, and these members get it first.' });
    return stalled('SidecarFailing', message, {
      next: 'No other member restarts until the sidecar works, or the spec changes. No member is replaced for it.',
      action: `Read ${kubectl(o, `describe pod ${first.name}`)}, and correct \`spec.pod.sidecars\`.`,
    });
  },
};
