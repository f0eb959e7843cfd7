// Warnings for a cluster with authentication: what a user, or any client, can do beyond its permissions. Pure.
// docs/security.md has the details of each.
import type { Reason } from '../../../../crd/reasons.ts';
import { minorOf } from '../../../../etcd/versions.ts';
import {
  fixedPatchOf,
  isVulnerable,
  versionWithAllFixes,
  type Vulnerability,
} from '../../../../etcd/vulnerabilities.ts';
import { isAuthOn, wantsAuth } from '../../assess/auth/auth.ts';
import { voterVersions } from '../../assess/members.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Warning } from '../shared/warning.ts';

interface Exposure {
  readonly vulnerability: Vulnerability;
  readonly reason: Reason;
  readonly impact: string;
  readonly cause: string;
}

/**
 * Vulnerabilities that expose keys, the worst first. The status has room for five warnings, so it names only the first
 * that applies. One upgrade ends all.
 */
const keyExposures: readonly Exposure[] = [
  {
    vulnerability: 'NestedTransaction',
    reason: 'PermissionsBypassed',
    impact: 'Each user can read and write all keys',
    cause: 'nested transactions are not checked. Compaction and alarms need no login',
  },
  {
    vulnerability: 'AlarmSkipsChecks',
    reason: 'PermissionsBypassed',
    impact: 'Users can get all rights',
    cause: 'a user who fills the database can then take the role root, and read and write all keys',
  },
  {
    vulnerability: 'EmptyRangeEnd',
    reason: 'ReadsLeak',
    impact: 'Users can read keys of others',
    cause: 'a user who can read one key can read all keys after that key',
  },
];

const watchExposure: Exposure = {
  vulnerability: 'OpenEndedWatch',
  reason: 'WatchesLeak',
  impact: 'Users can watch keys of others',
  cause: 'a user who can read one key can watch all keys after that key',
};

export function isolationWarnings(o: Observed): readonly Warning[] {
  if (!wantsAuth(o) && !isAuthOn(o)) return [];
  const versions = voterVersions(o);
  const [worst] = keyExposures.flatMap((exposure) => exposureWarning(exposure, versions) ?? []);
  return [worst, exposureWarning(watchExposure, versions)].filter((warning) => warning !== undefined);
}

function exposureWarning(
  { vulnerability, reason, impact, cause }: Exposure,
  versions: readonly string[],
): Warning | undefined {
  const version = versions.find((each) => isVulnerable(each, vulnerability));
  if (version === undefined) return undefined;
  const minor = minorOf(version) ?? '3.4';
  // Even the last patch of 3.4 has some of the vulnerabilities.
  const fix = minor === '3.4' ? undefined : fixedPatchOf(version, vulnerability);
  return {
    reason,
    message: `${impact}: with etcd ${version}, ${cause}. ${fix === undefined ? `No patch of ${minor} has all fixes.` : `etcd ${fix} has the fix.`}`,
    action: `Set spec.version to ${versionWithAllFixes(version)} or newer.`,
  };
}
