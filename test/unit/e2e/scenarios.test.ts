// The list of scenarios: every scenario is in it, and names can be used for namespaces and folders.
import { readdir } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { cloudScenarios, scenarios } from '../../e2e/scenarios.ts';

const isScenario = (value: unknown): value is { name: string } =>
  typeof value === 'object' && value !== null && 'name' in value && 'run' in value;

const folder = new URL('../../e2e/', import.meta.url);

test('every scenario that a file exports is in a list', async () => {
  const files = (await readdir(folder, { recursive: true })).filter(
    (file) => file.endsWith('.ts') && file !== 'scenarios.ts',
  );
  const modules: object[] = await Promise.all(files.map((file) => import(new URL(file, folder).href)));
  const exported = modules.flatMap((each): unknown[] => Object.values(each).flat()).filter(isScenario);
  const listed = [...scenarios, ...cloudScenarios].map(({ name }) => name);
  expect(exported.map(({ name }) => name).filter((name) => !listed.includes(name))).toEqual([]);
  expect(exported.length).toBeGreaterThan(files.length);
});

test('names differ and can be part of a namespace', () => {
  const names = [...new Set([...scenarios, ...cloudScenarios])].map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect(names.filter((name) => !/^[a-z][-a-z0-9]{0,39}$/.test(name))).toEqual([]);
});
