// Checks that the etcd images which the operator chooses by itself are published. The tests build their own images.
import { minors } from '../../src/etcd/versions.ts';
import type { Report } from '../build/binaries.ts';
import type { Platform } from './base.ts';
import { messageOf, pullManifest } from './pull.ts';
import { parseImageReference } from './reference.ts';

/**
 * Throws unless the etcd image of each minor's newest patch is published: the default version is one of them, and an
 * upgrade passes the others.
 */
export async function verifyEtcdImages(repository: string, report: Report): Promise<void> {
  const faults: string[] = [];
  for (const [minor, { newest }] of Object.entries(minors)) {
    const image = `${repository}:v${newest}`;
    report(`verifying ${image}`);
    // etcd 3.4 has no index for several processors.
    const architectures = minor === '3.4' ? [] : ['amd64', 'arm64'];
    await verifyImage(image, architectures).catch((error: unknown) => faults.push(`${image}: ${messageOf(error)}`));
  }
  if (faults.length === 0) return;
  const advice = 'If they are not published yet, wait, or lower `newest` in src/etcd/versions.ts.';
  throw new Error([`Members could not pull these images. ${advice}`, ...faults].join('\n'));
}

/** Throws unless an image is in its registry, for Linux on each of these architectures. */
async function verifyImage(image: string, architectures: readonly string[]): Promise<void> {
  const { manifest } = await pullManifest(parseImageReference(image));
  const { manifests = [] }: { manifests?: readonly { platform?: Platform }[] } = JSON.parse(
    Buffer.concat(manifest.pieces).toString(),
  );
  const missing = architectures.find(
    (wanted) => !manifests.some(({ platform }) => platform?.os === 'linux' && platform.architecture === wanted),
  );
  if (missing !== undefined) throw new Error(`no image for linux/${missing}`);
}
