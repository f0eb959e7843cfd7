/**
 * The health checks for Argo CD, as Lua runs them, over what the operator writes.
 *
 * @level core
 * @needs apt
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { ourPlurals } from '../../../src/crd/installed.ts';
import { debianPrograms } from '../../../tools/build/debian.ts';
import { sceneOf } from '../../support/describe/play.ts';

const file = new URL('../../../manifests/argo-cd/argocd-cm.yaml', import.meta.url);
const { data }: { data: Readonly<Record<string, string>> } = parse(readFileSync(file, 'utf8'));
const [check = ''] = Object.values(data);

let lua = '';

beforeAll(async () => {
  lua = join(await debianPrograms('lua5.4'), 'lua5.4');
}, 600_000);

/** A value as Lua writes it. */
function literal(value: unknown): string {
  if (Array.isArray(value)) return `{${value.map(literal).join(', ')}}`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `[${JSON.stringify(name)}] = ${literal(field)}`).join(', ')}}`;
}

async function healthOf(object: object): Promise<string> {
  const program = `obj = ${literal(object)}\nlocal function check()\n${check}\nend\nlocal h = check()\nprint(h.status .. ": " .. h.message)`;
  return (await promisify(execFile)(lua, ['-e', program])).stdout.trim();
}

test('each kind has the check', () => {
  const kinds = Object.keys(data).map((key) => key.replace('resource.customizations.health.etcdoperator.dev_', ''));
  expect(kinds.map((kind) => `${kind.toLowerCase()}s`)).toEqual(ourPlurals);
  expect(new Set(Object.values(data)).size).toBe(1);
});

test.each([
  ['nothing happens', 'Healthy'],
  ['a changed spec waits for a maintenance window', 'Healthy'],
  ['a cluster is hibernated', 'Healthy'],
  ['two of three are down', 'Degraded'],
  ['NOSPACE', 'Degraded'],
  ['a follower hangs', 'Progressing'],
])('%s: %s', async (title, status) => {
  const cluster = await (await sceneOf(title)).env.cluster();
  expect(await healthOf(cluster)).toBe(`${status}: ${cluster.status?.plan?.message ?? ''}`);
});

test('an object that the operator has not seen yet, or not since the last edit, is no success', async () => {
  const conditions = [{ type: 'Ready', status: 'True', message: 'Done.' }];
  const at = (generation: number) =>
    healthOf({ metadata: { generation }, status: { observedGeneration: 1, conditions } });
  expect(await healthOf({ metadata: { generation: 1 } })).toBe('Progressing: Waiting for the operator');
  expect(await healthOf({ metadata: { generation: 1 }, status: { observedGeneration: -1 } })).toMatch(/^Progressing/);
  expect(await at(2)).toMatch(/^Progressing/);
  expect(await at(1)).toBe('Healthy: Done.');
});
