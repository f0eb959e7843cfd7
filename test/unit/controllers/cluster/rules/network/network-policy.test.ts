// Which of the two rules writes the NetworkPolicy, and what holds a new cluster back.
import { describe } from '@jest/globals';
import { wantedPolicy } from '../../../../../../src/controllers/cluster/assess/network/network-policy.ts';
import type { NetworkPolicyFacts } from '../../../../../../src/controllers/cluster/observed/network-policy.ts';
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { networkPolicyRule } from '../../../../../../src/controllers/cluster/rules/network/network-policy.rule.ts';
import { tenantNamespacesRule } from '../../../../../../src/controllers/cluster/rules/network/tenant-namespaces.rule.ts';
import { delegatingAuth } from '../../../../../support/loop/accounts.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import {
  now,
  observed,
  beforeBootstrap,
  withSpec,
  withStatus,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const enabled = withSpec({
  networkPolicy: { enabled: true },
  tls: tlsSpec('Require', 'Require'),
  auth: delegatingAuth,
});
const disabled = withSpec({ networkPolicy: { enabled: false } });
const withClient = withSpec({ networkPolicy: { enabled: true, clients: [{ podSelector: {} }] } });

const found =
  (facts: Omit<NetworkPolicyFacts, 'at'>): Modifier =>
  (o) => ({ ...o, networkPolicy: { at: now, ...facts } });

const stored: Modifier = (o) => {
  const policy = wantedPolicy(o);
  return found({ live: { ...policy, metadata: { ...policy.metadata, uid: 'policy' } } })(o);
};

const tenantIn =
  (namespace: string): Modifier =>
  (o) => {
    const grant = { uid: 'u', namespace, name: 'app', user: 'app', login: 'Certificate' } as const;
    const notes = { clusterID: 'c1', grants: [grant], uid: 'notes', owners: [] };
    return {
      ...withStatus({ auth: { enabled: true } })(o),
      grants: { users: [], listed: [], found: {}, ending: [], notes },
    };
  };

const withTenant = tenantIn('team-a');

const fencing: Modifier = (o) => ({ ...o, standby: { phase: 'Fencing', pods: [] } });

const applies = { kind: 'act', reason: 'ApplyingNetworkPolicy', steps: ['ApplyNetworkPolicy shop-members'] } as const;
const holds = rulesBlockedBy('everything');
const unreadable = found({ unreadable: 'forbidden' });

describe('network-policy', () =>
  testRuleTable(networkPolicyRule, {
    'nothing without the field': { given: observed() },
    'a missing policy is created': { given: observed(enabled, found({})), expected: applies },
    'a refused policy is tried again': { given: observed(enabled, found({ refusedAt: now })), expected: applies },
    'a refused policy waits for the end of a cutover': { given: observed(enabled, found({ refusedAt: now }), fencing) },
    'a policy that is as wanted stays': { given: observed(enabled, stored) },
    'a new client is added': { given: observed(enabled, stored, withClient), expected: applies },
    'a new tenant is left to the other rule': { given: observed(enabled, stored, withTenant) },
    'a disabled policy is deleted': {
      given: observed(enabled, stored, disabled),
      expected: { kind: 'act', reason: 'RemovingNetworkPolicy', steps: ['DeleteNetworkPolicy shop-members'] },
    },
    'a foreign policy is not deleted': { given: observed(disabled, found({ foreign: {} })) },
    'a foreign policy holds a new cluster back': {
      given: observed(beforeBootstrap, enabled, found({ foreign: {} })),
      expected: { kind: 'stalled', reason: 'NetworkPolicyMissing', holds },
      commands: ['kubectl -n prod delete networkpolicy shop-members'],
    },
    'a new cluster waits until the policy of the deleted one is gone': {
      given: observed(beforeBootstrap, enabled, found({ foreign: { owner: 'EtcdCluster/shop' } })),
      expected: { kind: 'wait', reason: 'WaitingForOldCluster', holds },
    },
    'a missing permission holds a new cluster back': {
      given: observed(beforeBootstrap, enabled, unreadable),
      expected: { kind: 'stalled', reason: 'NetworkPolicyMissing', holds },
      commands: ['kubectl apply --server-side -k manifests/rbac'],
    },
    'a missing permission does not hold back a cluster that has lost all members': {
      given: observed(beforeBootstrap, withStatus({ clusterID: 'c1' }), enabled, unreadable),
    },
  }));

describe('tenant-namespaces', () =>
  testRuleTable(tenantNamespacesRule, {
    'a new tenant is admitted': { given: observed(enabled, stored, withTenant), expected: applies },
    'an admitted tenant stays': { given: observed(enabled, withTenant, stored) },
    'a tenant with an invalid namespace is left out': { given: observed(enabled, stored, tenantIn('team-a b')) },
    'a tenant with too long a namespace is left out': {
      given: observed(enabled, stored, tenantIn('team-'.padEnd(64, 'a'))),
    },
    'any other change is left to the plan': { given: observed(enabled, stored, withTenant, withClient) },
  }));
