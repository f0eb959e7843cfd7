// What a run is made of, from our own build: the programs and the images that every node holds from the start.
// The images of the operator and the writer change with the sources; who needs them loads them.
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { promisify } from 'node:util';

import { ensureBinaries, type Report } from '../build/binaries.ts';
import { cacheFolder, cloudBuilds, clusterBuilds, type EtcdBuild } from '../build/catalog.mjs';
import { ensureImage, type ImageName } from '../build/images.ts';
import { chosenKubernetes } from '../build/kubernetes.mjs';
import { imageStorePath } from './image-store.ts';
import type { Profile } from './profiles.ts';
import type { RunConfig, RunImage } from './run-config.ts';

/** The images that every node of a local cluster always has: those of its own Pods, and etcd of the default version. */
const baseImages: readonly ImageName[] = ['pause', 'coredns', 'busybox', 'etcd-3.6'];

/** What a local cluster boots from: its binaries, the images to preload, and the path of their containerd store. */
export type RunArtifacts = Pick<RunConfig, 'programs' | 'images' | 'imageStore' | 'cloud'>;

/**
 * Builds the missing binaries and images that a local cluster boots from. `etcd` names the minors to preload besides
 * the default version.
 */
export async function ensureArtifacts(
  etcd: readonly EtcdBuild[],
  report: Report,
  profile?: Profile,
): Promise<RunArtifacts> {
  const program = await ensureBinaries(
    [...new Set([...clusterBuilds, ...(profile === 'cloud' ? cloudBuilds : []), ...etcd])],
    report,
  );
  const images: RunImage[] = [];
  for (const name of new Set([...baseImages, ...etcd])) images.push({ name, ...(await ensureImage(name, report)) });
  const programs = {
    kubernetes: dirname(program('kubernetes', 'kubectl')),
    kubernetesMinor: Number(chosenKubernetes().split('.')[1]),
    etcd: dirname(program('etcd-3.6', 'etcd')),
  };
  const archives = images.map(({ archive }) => archive);
  const { stdout: containerd } = await promisify(execFile)('containerd', ['--version']);
  const cloud = profile === 'cloud' && { cloud: { kubeRouter: program('kube-router', 'kube-router') } };
  return { programs, images, imageStore: imageStorePath(cacheFolder(), archives, containerd), ...cloud };
}
