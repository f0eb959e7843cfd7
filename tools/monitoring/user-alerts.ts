// The alerts about EtcdUsers.
import type { Alert } from './alert.ts';

/** PromQL for a metric by EtcdUser, without Pod labels. */
const userMetric = (metric: string): string => `max by (namespace, name) (etcd_operator_user_${metric})`;

export const userAlerts: readonly Alert[] = [
  {
    name: 'EtcdUserNotReady',
    severity: 'warning',
    expr: `${userMetric('ready')} == 0`,
    for: '1h',
    summary: 'EtcdUser {{ $labels.namespace }}/{{ $labels.name }} is not Ready',
    meaning: 'The user is refused, the operator cannot write its Secret, or its cluster does not serve.',
    impact: 'The application possibly cannot log in. The certificate of a refused user is not renewed, and expires.',
    diagnosis: '`kubectl -n NAMESPACE get etcdusers.etcdoperator.dev NAME -o wide` has the reason and the field.',
    mitigation: 'Do what the message says. See [applications](applications.md#when-an-etcduser-is-not-ready).',
  },
];
