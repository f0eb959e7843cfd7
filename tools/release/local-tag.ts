// The tag of an image that goes into no registry, and so is not named by its digest.
// Danger avoided: Kubernetes and the operator compare images by name, so with the same tag old Pods keep running.
import { spawnSync } from 'node:child_process';
import { operatorVersion } from '../../src/version.ts';

/** VERSION-COMMIT-DIGEST. The digest also tells uncommitted changes apart, and sources without Git. */
export function localTag(digest: string, sources: string): string {
  const { status, stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: sources, encoding: 'utf8' });
  const commit = status === 0 ? [stdout.slice(0, 8)] : [];
  return [operatorVersion, ...commit, digest.replace('sha256:', '').slice(0, 8)].join('-');
}
