// What `kubectl apply -k manifests` and the chart install, as objects: for tests that compare or apply them.
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse, parseAllDocuments } from 'yaml';

/** A Kubernetes object that our manifests or Helm chart install. */
export interface InstalledObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

/** The fields of a kustomization.yaml that ours use: resources and images. */
interface Kustomization {
  readonly resources: readonly string[];
  readonly images?: readonly { readonly name: string; readonly newName: string; readonly newTag: string }[];
}

/** A kustomization as kubectl would build it, as far as ours go: resources and images. */
export async function buildKustomization(folder: string): Promise<InstalledObject[]> {
  const kustomization: Kustomization = parse(await readFile(join(folder, 'kustomization.yaml'), 'utf8'));
  const objects: InstalledObject[] = [];
  for (const resource of kustomization.resources) {
    const path = join(folder, resource);
    objects.push(
      ...(resource.endsWith('.yaml') ? parseManifests(await readFile(path, 'utf8')) : await buildKustomization(path)),
    );
  }
  const images = kustomization.images ?? [];
  return objects.map((object) => images.reduce(withImageReplaced, object));
}

/** The Helm flags that set the operator's image repository, which every user of the chart must set. */
export const imageFlags = ['--set', 'image.repository=registry.example.com/etcd-operator'];

/** Runs `helm template` on a chart, and returns the objects. Later flags win. */
export async function renderChart(
  helm: string,
  chart: string,
  ...flags: readonly string[]
): Promise<InstalledObject[]> {
  const place = ['--namespace', 'etcd-operator-system', '--kube-version', '1.30.0'];
  const fixed = ['template', 'etcd-operator', chart, ...place, ...imageFlags];
  const { stdout } = await promisify(execFile)(helm, [...fixed, ...flags], { maxBuffer: 16 * 1024 * 1024 });
  return parseManifests(stdout);
}

export function parseManifests(text: string): InstalledObject[] {
  return parseAllDocuments(text).flatMap((document) => {
    const object: InstalledObject | null = document.toJS();
    return object === null ? [] : [object];
  });
}

/** A copy of a Kubernetes object with one image override of a kustomization applied. */
function withImageReplaced(
  object: InstalledObject,
  image: NonNullable<Kustomization['images']>[number],
): InstalledObject {
  const named = `"image":${JSON.stringify(image.name)}`;
  const text = JSON.stringify(object).replaceAll(
    named,
    `"image":${JSON.stringify(`${image.newName}:${image.newTag}`)}`,
  );
  const result: InstalledObject = JSON.parse(text);
  return result;
}
