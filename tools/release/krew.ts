// The manifest with which krew installs the kubectl plugin from the files of a release on GitHub. Pure.
import { stringify } from 'yaml';
import { operatorVersion } from '../../src/version.ts';

/** Matches the file name of a kubectl plugin archive, and captures its operating system and architecture. */
const archiveNamePattern = /^kubectl-etcdc-(?<os>\w+)-(?<arch>\w+)\.tar\.gz$/;

/** Generates the krew manifest of the kubectl plugin. `sums` has the SHA-256 of each file of the release. */
export function krewManifest(github: string, sums: ReadonlyMap<string, string>): string {
  const platforms = [...sums].flatMap(([file, sha256]) => {
    const { os, arch } = archiveNamePattern.exec(file)?.groups ?? {};
    if (os === undefined || arch === undefined) return [];
    const uri = `https://github.com/${github}/releases/download/v${operatorVersion}/${file}`;
    const bin = os === 'windows' ? 'kubectl-etcdc.exe' : 'kubectl-etcdc';
    return [{ selector: { matchLabels: { os, arch } }, uri, sha256, bin }];
  });
  return stringify({
    apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
    kind: 'Plugin',
    metadata: { name: 'etcdc' },
    spec: {
      version: `v${operatorVersion}`,
      homepage: `https://github.com/${github}`,
      shortDescription: 'Ask and steer etcd clusters',
      description: 'Shows whether a cluster of etcd-operator works, what happens now, and what you must do.\n',
      platforms,
    },
  });
}
