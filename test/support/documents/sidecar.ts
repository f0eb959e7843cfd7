// The example of docs/sidecars.md. Tests take it from there, so a wrong example fails a test.
import { parse } from 'yaml';
import type { ClusterSpecInput } from '../e2e/etcdcluster.ts';
import { blocksOf } from './commands.ts';

export const sidecarExample = (): ClusterSpecInput => parse(blocksOf('docs/sidecars.md')[0]?.text ?? '').spec;
