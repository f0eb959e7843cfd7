// All checks of an audit, for one cluster. Pure.
// Danger avoided: a cluster counts as safe because the evidence is missing or old.
import { vulnerabilitySources } from '../../etcd/vulnerabilities.ts';
import { freshnessOf } from '../freshness.ts';
import { formatAge } from '../text.ts';
import { checkAuthentication, checkDeletionProtection, checkNetworkPolicy, checkTLS } from './access.ts';
import { checkExpiry } from './expiry.ts';
import { checkBackup, checkEncryption, checkRestoreTest } from './backups.ts';
import { unknown, worstOf, type AuditInput, type Finding, type Verdict } from './finding.ts';
import { checkVersion } from './version.ts';

/** `name` is the key in the data, and `heading` the text on a screen. */
export const auditChecks = [
  { name: 'version', heading: 'VERSION', check: checkVersion },
  { name: 'tls', heading: 'TLS', check: checkTLS },
  { name: 'authentication', heading: 'AUTH', check: checkAuthentication },
  { name: 'networkPolicy', heading: 'NETWORK POLICY', check: checkNetworkPolicy },
  { name: 'expiry', heading: 'EXPIRY', check: checkExpiry },
  { name: 'deletionProtection', heading: 'PROTECTION', check: checkDeletionProtection },
  { name: 'backup', heading: 'BACKUP', check: checkBackup },
  { name: 'backupEncryption', heading: 'ENCRYPTION', check: checkEncryption },
  { name: 'restoreTest', heading: 'RESTORE TEST', check: checkRestoreTest },
  { name: 'observed', heading: 'OBSERVED', check: checkFreshness },
] as const;

export interface ClusterAudit {
  readonly namespace: string;
  readonly name: string;
  /** The worst of all checks. */
  readonly verdict: Verdict;
  readonly vulnerabilitiesAsOf: string;
  /** By name, in the order of `auditChecks`. */
  readonly checks: Readonly<Record<string, Finding>>;
}

export function auditOf(input: AuditInput): ClusterAudit {
  const { namespace = '', name = '' } = input.cluster.metadata ?? {};
  const isOld = freshnessOf(input.cluster, input).state === 'old';
  const findings = auditChecks.map(
    (each) => [each.name, isOld ? asOutdated(each.check(input)) : each.check(input)] as const,
  );
  return {
    namespace,
    name,
    verdict: worstOf(findings.map(([, { verdict }]) => verdict)),
    vulnerabilitiesAsOf: vulnerabilitySources.date,
    checks: Object.fromEntries(findings),
  };
}

const asOutdated = (finding: Finding): Finding =>
  finding.verdict === 'OK'
    ? { ...finding, verdict: 'Unknown', details: [...finding.details, 'This is from an old status.'] }
    : finding;

function checkFreshness({ cluster, ...context }: AuditInput): Finding {
  const freshness = freshnessOf(cluster, context);
  if (freshness.state === 'old') return unknown(`The status is old: ${freshness.cause}`, freshness.action);
  if (freshness.state === 'unknown') return unknown(`The last observation is unknown: ${freshness.cause}.`);
  const value = `${formatAge(context.now - freshness.observedAt)} ago`;
  return { verdict: 'OK', value, details: ['The status is current.'] };
}
