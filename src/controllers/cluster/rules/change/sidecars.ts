// Reports sidecars that fail. Their Pods are not Ready, so clients lose these members although etcd works.
import { formatMemberNames } from '../../assess/members.ts';
import { failingSidecarOf } from '../../assess/sidecars.ts';
import { kubectl } from '../../gates/commands.ts';
import { stalled, type Rule } from '../../gates/rule.ts';

export const sidecarsRule: Rule = {
  name: 'sidecars',
  does: 'Names a sidecar that does not start, or keeps exiting.',
  avoids: 'Members leave the client Service, and the status calls the cluster healthy.',
  decide(o) {
    const failing = o.members.filter((m) => failingSidecarOf(o, m) !== undefined);
    const [first] = failing;
    const sidecar = first && failingSidecarOf(o, first);
    if (first === undefined || sidecar === undefined) return undefined;
    return stalled(
      'SidecarFailing',
      `Clients cannot use ${formatMemberNames(failing)}, because the sidecar ${sidecar.name} fails: ${sidecar.problem ?? ''}.`,
      {
        next: 'No other member restarts until the sidecar works, or the spec changes. No member is replaced for it.',
        action: `Read ${kubectl(o, `logs ${first.name} -c ${sidecar.name}`)}, and correct \`spec.pod.sidecars\`.`,
      },
    );
  },
};
