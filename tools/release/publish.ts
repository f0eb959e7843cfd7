// Pushes the image and the charts of a release. It imports no npm package, so the job with the credentials installs
// none.
import { operatorVersion } from '../../src/version.ts';
import type { Report } from '../build/binaries.ts';
import type { Artifact, Content } from '../build/oci.ts';
import { credentialsFor } from './credentials.ts';
import { parseImageReference } from './reference.ts';
import { Repository } from './registry.ts';

/** What a release pushes to one OCI repository: the image or a chart, with the manifest that gets the version tag. */
export interface Publication {
  /** With the registry, without tag and digest. */
  readonly name: string;
  /** The index or manifest that gets the version as its tag. */
  readonly root: Content;
  readonly artifacts: readonly Artifact[];
}

/** The reference `repository@digest` of a released image or chart. */
export const nameWithDigest = ({ name, root }: Publication): string => `${name}@${root.digest}`;

/**
 * Pushes a release's image and charts. Sets the tags only after all uploads, so that a failed upload leaves no partial
 * release under the version.
 */
export async function publish(publications: readonly Publication[], plainHttp: boolean, report: Report): Promise<void> {
  const uploaded = new Map<Repository, Content>();
  for (const { name, root, artifacts } of publications) {
    report(`pushing ${name}`);
    const reference = parseImageReference(name);
    const credentials = await credentialsFor(reference.registry);
    const repository = new Repository(reference, { access: 'pull,push', plainHttp, credentials });
    for (const artifact of artifacts) await repository.push(artifact);
    uploaded.set(repository, root);
  }
  for (const [repository, root] of uploaded) await repository.pushManifest(root, operatorVersion);
}
