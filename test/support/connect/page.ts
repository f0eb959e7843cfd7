// The samples of docs/connect.md. Tests take them from there, so a wrong sample fails a test.
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { tokensOf } from '../documents/commands.ts';

export interface Permission {
  readonly access: string;
  readonly prefix: string;
}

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

export interface ClusterSample {
  readonly kind: 'EtcdCluster';
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly version?: string;
    readonly auth: { readonly users?: readonly { readonly name: string; readonly roles: readonly string[] }[] };
  };
}

/** The samples, without commands, between this heading and the next one. */
export function blocksUnder(heading: string): readonly string[] {
  const tokens = tokensOf('docs/connect.md');
  const start = tokens.findIndex((token) => token.type === 'heading' && token['text'] === heading);
  if (start < 0) throw new Error(`docs/connect.md has no heading ${heading}`);
  const end = tokens.findIndex(({ type }, at) => type === 'heading' && at > start);
  return tokens
    .slice(start, end < 0 ? undefined : end)
    .flatMap((token) =>
      token.type === 'code' && ['yaml', 'hcl', 'js'].includes(token['lang']) ? [String(token['text'])] : [],
    );
}

/** The first sample of a guide is for the operator. */
export const operatorSampleOf = (guide: string): UserSample | ClusterSample => parse(blocksUnder(guide)[0] ?? '');

/** The last sample of a guide, which configures its software. */
export const applicationSampleOf = (guide: string): string => blocksUnder(guide).at(-1) ?? '';

export const clusterSample = (name: string): ClusterSample =>
  parse(readFileSync(`manifests/samples/${name}.yaml`, 'utf8'));

export function clusterOf(guide: string): ClusterSample {
  const object = operatorSampleOf(guide);
  return object.kind === 'EtcdCluster' ? object : clusterSample(object.spec.cluster.name);
}

export const secretOf = ({ metadata, spec }: UserSample): string => spec.secretName ?? `${metadata.name}-etcd`;
