// The samples of docs/integrations.md. Tests take them from there, so a wrong sample fails a test.
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { tokensOf } from '../documents/commands.ts';

/** An etcd permission in an EtcdUser sample: the access type and the key prefix. */
export interface Permission {
  readonly access: string;
  readonly prefix: string;
}

/** The fields that tests read from an EtcdUser manifest in the documentation. */
export interface UserSample {
  readonly kind: 'EtcdUser';
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly cluster: { readonly name: string };
    readonly login: 'Certificate' | 'Password';
    readonly secretName?: string;
    readonly permissions: readonly Permission[];
  };
}

/** The fields that tests read from a sample EtcdCluster manifest. */
export interface ClusterSample {
  readonly kind: 'EtcdCluster';
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly version?: string;
    readonly auth: { readonly users?: readonly { readonly name: string; readonly roles: readonly string[] }[] };
  };
}

/** The YAML, HCL and JavaScript code blocks of docs/integrations.md between this heading and the next one. */
export function blocksUnder(heading: string): readonly string[] {
  const tokens = tokensOf('docs/integrations.md');
  const start = tokens.findIndex((token) => token.type === 'heading' && token['text'] === heading);
  if (start < 0) throw new Error(`docs/integrations.md has no heading ${heading}`);
  const end = tokens.findIndex(({ type }, at) => type === 'heading' && at > start);
  return tokens
    .slice(start, end < 0 ? undefined : end)
    .flatMap((token) =>
      token.type === 'code' && ['yaml', 'hcl', 'js'].includes(token['lang']) ? [String(token['text'])] : [],
    );
}

/** Parses the first code block of a connection guide: its EtcdUser or EtcdCluster manifest. */
export const operatorSampleOf = (guide: string): UserSample | ClusterSample => parse(blocksUnder(guide)[0] ?? '');

/** The text of the last code block of a connection guide, which configures the guide's software. */
export const applicationSampleOf = (guide: string): string => blocksUnder(guide).at(-1) ?? '';

/** Reads the sample EtcdCluster with this name from manifests/samples. */
export const clusterSample = (name: string): ClusterSample =>
  parse(readFileSync(`manifests/samples/${name}.yaml`, 'utf8'));

/** The EtcdCluster manifest that a connection guide uses: its own, or the sample that its EtcdUser refers to. */
export function clusterOf(guide: string): ClusterSample {
  const object = operatorSampleOf(guide);
  return object.kind === 'EtcdCluster' ? object : clusterSample(object.spec.cluster.name);
}

/** The name of the Secret with an EtcdUser's credentials. */
export const secretOf = ({ metadata, spec }: UserSample): string => spec.secretName ?? `${metadata.name}-etcd`;
