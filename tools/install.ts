// Installs the operator from manifests/ with kubectl, for tests, demo and benchmark. The chart installs the same
// objects: a contract test compares them, another one installs the chart.
import { join } from 'node:path';
import { Document } from 'yaml';
import { buildKustomization, type InstalledObject } from '../test/support/install-objects.ts';
import { checkout } from './build/catalog.mjs';
import type { ExecOptions } from './cluster/exec.ts';

/** The kubectl arguments that name the operator's Deployment. */
const deploymentArgs = ['deployment/etcd-operator', '--namespace', 'etcd-operator-system'];
/** The path of the operator's container within its Deployment manifest. */
const containerPath = ['spec', 'template', 'spec', 'containers', 0];
/** How long to wait for the operator's rollout, or for its removal. */
const readySeconds = 120;

/** The options for installing the operator with kubectl: its images, manifests and progress output. */
export interface Installation {
  readonly kubectl: (args: readonly string[], options?: ExecOptions) => Promise<unknown>;
  /** As a Pod names it. */
  readonly image: string;
  /** Where etcd's images come from, when not from their public repository. */
  readonly etcdRepository?: string | undefined;
  /** The image of the agents, when not that of the operator. */
  readonly agentImage?: string | undefined;
  /** Those of another version, when not those of this checkout. */
  readonly manifests?: string;
  readonly report: (line: string) => void;
}

/** Applies the operator's manifests with kubectl, and resolves when every replica is available. */
export async function installOperator({ kubectl, report, manifests, ...images }: Installation): Promise<void> {
  report(`installing ${images.image}`);
  const input = yamlOf((await operatorObjects(manifests)).map((object) => withImages(object, images)));
  await kubectl(['apply', '--server-side', '--force-conflicts', '--filename=-'], { input });
  const status = ['rollout', 'status', ...deploymentArgs, `--timeout=${readySeconds}s`];
  await kubectl(status, { seconds: readySeconds + 10 });
}

/** Removes the operator. Its namespace, the kinds and every cluster stay. */
export async function uninstallOperator(kubectl: Installation['kubectl']): Promise<void> {
  const own = (await operatorObjects()).filter(({ kind }) => !['Namespace', 'CustomResourceDefinition'].includes(kind));
  const args = ['delete', '--ignore-not-found', '--cascade=foreground', '--filename=-'];
  await kubectl(args, { input: yamlOf(own.map((object) => new Document(object))), seconds: readySeconds });
}

/** The Kubernetes objects that install the operator, built from the kustomization in manifests/. */
export function operatorObjects(manifests: string = join(checkout, 'manifests')): Promise<InstalledObject[]> {
  return buildKustomization(manifests);
}

/**
 * A manifest as a YAML document. In the operator's Deployment, sets the image and the flags for the etcd and agent
 * images.
 */
export function withImages(
  object: InstalledObject,
  { image, etcdRepository, agentImage }: Pick<Installation, 'image' | 'etcdRepository' | 'agentImage'>,
): Document {
  const document = new Document(object);
  if (object.kind !== 'Deployment') return document;
  document.setIn([...containerPath, 'image'], image);
  const args = [
    ...(etcdRepository === undefined ? [] : [`--etcd-image-repository=${etcdRepository}`]),
    ...(agentImage === undefined ? [] : [`--agent-image=${agentImage}`]),
  ];
  if (args.length > 0) document.setIn([...containerPath, 'args'], args);
  return document;
}

/** Joins YAML documents into one multi-document text. */
export function yamlOf(documents: readonly Document[]): string {
  return documents.map(String).join('---\n');
}
