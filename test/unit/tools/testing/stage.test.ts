// Steps of a run: all are run, counted and told.
import { expect, test } from '@jest/globals';
import { Refusal } from '../../../../tools/preflight/refusal.mjs';
import { runSteps, type StepResult } from '../../../../tools/testing/stage.ts';

test('a step that throws has failed, and those after it run all the same', async () => {
  const lines: string[] = [];
  const steps = [
    { name: 'throws', run: () => Promise.reject(new Error('no such program')) },
    { name: 'passes', run: () => Promise.resolve({ passed: 2, failed: 0, details: '' }) },
  ];
  const total = await runSteps(steps, (line) => lines.push(line));
  expect(total).toEqual({ passed: 2, failed: 1, rerun: ['step:throws'], times: {} });
  expect(lines[0]).toMatch(/^FAILED throws +\d+\.\d s\n +Error: no such program/);
  expect(lines[1]).toMatch(/^ok +passes +\d+\.\d s$/);
});

test('at the end all are told again, for what matters has scrolled away', async () => {
  const lines: string[] = [];
  const step = (name: string, details: string) => ({
    name,
    run: () => Promise.resolve({ passed: 0, failed: details === '' ? 0 : 1, details }),
  });
  await runSteps([step('a', 'what is wrong'), step('b', '')], (line) => lines.push(line));
  expect(lines).toHaveLength(3);
  expect(lines[2]).toBe(['', lines[0], lines[1]].join('\n'));
});

test('those in a list of their own run side by side, and those after them once all have ended', async () => {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  const ended: string[] = [];
  const step = (name: string, until?: Promise<undefined>) => ({
    name,
    async run() {
      if (until === undefined) resolve(undefined);
      else await until;
      ended.push(name);
      return { passed: 1, failed: 0, details: '' };
    },
  });
  const lines: string[] = [];
  const total = await runSteps([[step('waits', promise), step('does not')], step('last')], (line) => lines.push(line));
  expect([ended, total.passed]).toEqual([['does not', 'waits', 'last'], 3]);
  expect(lines.at(-1)?.match(/waits|does not|last/g)).toEqual(['waits', 'does not', 'last']);
});

test('steps of one concurrency group run one after another, beside the others', async () => {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  const events: string[] = [];
  const step = (name: string, concurrencyGroup: string, work: () => unknown) => ({
    name,
    concurrencyGroup,
    async run() {
      events.push(`${name} starts`);
      await work();
      events.push(`${name} ends`);
      return { passed: 1, failed: 0, details: '' };
    },
  });
  const steps = [
    step('long', 'a', () => promise),
    step('first', 'b', () => undefined),
    step('second', 'b', () => resolve(undefined)),
  ];
  expect((await runSteps([steps], () => undefined)).passed).toBe(3);
  expect(events.slice(0, 4)).toEqual(['long starts', 'first starts', 'first ends', 'second starts']);
});

test.each([
  [0, [], []],
  [1, ['b'], ['b']],
  [1, [], ['a', 'b']],
])('a step with %i failures that names %j is repeated as %j', async (failed, rerun, expected) => {
  const run = () => Promise.resolve({ passed: 1, failed, details: '', rerun });
  expect((await runSteps([{ name: 'files', tests: ['a', 'b'], run }], () => undefined)).rerun).toEqual(expected);
});

test('later steps start while one in the background runs, and the run counts its failure', async () => {
  const { promise, resolve } = Promise.withResolvers<StepResult>();
  const release = () => {
    setImmediate(resolve, { passed: 0, failed: 1, details: '' });
    return Promise.resolve({ passed: 1, failed: 0, details: '' });
  };
  const steps = [
    { name: 'slow', background: true, run: () => promise },
    { name: 'later', run: release },
  ];
  expect(await runSteps(steps, () => undefined)).toEqual({ passed: 1, failed: 1, rerun: ['step:slow'], times: {} });
});

test.each([
  [0, 3],
  [1, 2],
])('if a required step has %i failures, %i of three other steps run', async (failed, passed) => {
  const run = () => Promise.resolve({ passed: 1, failed: 0, details: '' });
  const builds = { name: 'builds', required: true, run: () => Promise.resolve({ passed: 0, failed, details: '' }) };
  const steps = [[builds, { name: 'beside', run }, { name: 'slow', background: true, run }], { name: 'later', run }];
  expect(await runSteps(steps, () => undefined)).toMatchObject({ passed, failed });
});

test('a refusal is told without a stack trace', async () => {
  const lines: string[] = [];
  await runSteps([{ name: 'builds', run: () => Promise.reject(new Refusal('no Go')) }], (line) => lines.push(line));
  expect(lines[0]).toMatch(/ s\n +no Go$/);
});
