// An invalid spec that admission did not refuse.
import { messages } from '../../../../src/crd/messages.ts';
import { invalidSpec } from '../../../../src/controllers/cluster/rules/lifecycle/invalid-spec.ts';
import { minors } from '../../../../src/etcd/versions.ts';
import { observed, unborn, withSpec } from '../../../support/observed.ts';
import { table } from '../../../support/rule-table.ts';

const says = (action: string) => ({
  kind: 'stalled' as const,
  reason: 'InvalidSpec',
  message:
    'The spec is invalid. The operator keeps the members running and repairs them, but applies no change of the spec.',
  action: `${action}.`,
  holds: ['first-members', 'restore', 'bootstrap', 'recover-quorum', 'images', 'storage', 'rollout', 'authentication'],
});

table(invalidSpec, {
  'the spec is valid': {
    given: observed(),
  },
  'a size that admission refuses': {
    given: observed(withSpec({ size: 2 })),
    says: says(messages.size),
  },
  'a new cluster has no members yet': {
    given: observed(unborn, withSpec({ size: 2 })),
    says: { ...says(messages.size), message: 'The spec is invalid, so the new cluster does not start.' },
  },
  'a smaller size is valid': {
    given: observed(withSpec({ size: 1 })),
  },
  'another version that the members can reach': {
    given: observed(withSpec({ version: '3.5.35' })),
  },
  'a version that the members cannot reach': {
    given: observed(withSpec({ version: '3.4.31' })),
    says: says(
      `version cannot change from 3.6.16 to 3.4.31: etcd goes down one minor version at a time. Choose ${minors['3.5'].newest} first`,
    ),
  },
});
