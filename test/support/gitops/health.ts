// What Argo CD and Flux make of a status: by our health check in real Lua, and by the library that Flux uses.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { apiVersion } from '../../../src/crd/kinds.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { debianPrograms } from '../../../tools/build/debian.ts';

const file = new URL('../../../manifests/argo-cd/argocd-cm.yaml', import.meta.url);

/** The data of the ConfigMap argocd-cm: a health check for each kind. */
export const healthScripts: Readonly<Record<string, string>> = parse(readFileSync(file, 'utf8')).data;

/** Gives one result for each object. Objects without a kind are EtcdClusters. */
export type HealthCheck = (objects: readonly object[]) => Promise<readonly string[]>;

const withKind = (object: object) => ({ apiVersion, kind: 'EtcdCluster', ...object });

async function linesOf(program: string, args: readonly string[], input: string): Promise<readonly string[]> {
  const running = promisify(execFile)(program, args);
  running.child.stdin?.end(input);
  return (await running).stdout.trim().split('\n');
}

/** A value as Lua writes it. */
function literal(value: unknown): string {
  if (Array.isArray(value)) return `{${value.map(literal).join(', ')}}`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `[${JSON.stringify(name)}] = ${literal(field)}`).join(', ')}}`;
}

/** Results are `HEALTH: MESSAGE`. As in Argo CD, the script has no string functions. */
export async function argoHealthCheck(): Promise<HealthCheck> {
  const lua = join(await debianPrograms('lua5.4'), 'lua5.4');
  const [script = ''] = Object.values(healthScripts);
  const start = `string = nil\ngetmetatable("").__index = nil\nlocal function check()\n${script}\nend`;
  const call = (object: object): string =>
    `obj = ${literal(withKind(object))}\nh = check()\nprint(h.status .. ": " .. h.message)`;
  return (objects) => linesOf(lua, ['-'], [start, ...objects.map(call)].join('\n'));
}

/** Current: Flux continues. InProgress: it waits until its timeout. Failed: it reports a failure. */
export async function fluxHealthCheck(): Promise<HealthCheck> {
  const programs = await ensureBinaries(['kstatus'], (line) => console.log(line));
  const list = (objects: readonly object[]) => ({ apiVersion: 'v1', kind: 'List', items: objects.map(withKind) });
  return (objects) => linesOf(programs('kstatus', 'kstatus'), [], JSON.stringify(list(objects)));
}
