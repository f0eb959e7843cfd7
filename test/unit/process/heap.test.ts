// The young generation of the operator follows its memory limit, and that of agents does not.
import { expect, test } from '@jest/globals';
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { agentNodeFlags, nodeFlagsForLimit, memorySaverFlagFor } from '../../../src/process/heap.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { operatorSettings } from '../../../tools/build/operator-image.ts';

const ofImage = operatorSettings.entrypoint.slice(1, -1);
const MiB = 1024 ** 2;

test.each([
  [256 * MiB, '--max-semi-space-size=2'],
  [511 * MiB, '--max-semi-space-size=2'],
  [512 * MiB, '--max-semi-space-size=8'],
  [1023 * MiB, '--max-semi-space-size=8'],
  [1024 * MiB, '--min-semi-space-size=16 --max-semi-space-size=16'],
  [0, '--min-semi-space-size=16 --max-semi-space-size=16'],
])('within %i bytes, Node gets %s', (limit, expected) => {
  const flags = nodeFlagsForLimit(limit, ofImage);
  expect(flags).toEqual(expected.split(' '));
  expect(agentNodeFlags(flags)).toEqual(ofImage);
});

test('flags that a user has chosen stay', () => {
  expect([nodeFlagsForLimit(0, []), nodeFlagsForLimit(0, ['--max-semi-space-size=4'])]).toEqual([
    [],
    ['--max-semi-space-size=4'],
  ]);
});

test('V8 knows both modes, and only a large heap gets the memory saver', async () => {
  const modes = [memorySaverFlagFor(130e6), memorySaverFlagFor(230e6)];
  expect(modes).toEqual(['--no-memory-saver-mode', '--memory-saver-mode']);
  // Node refuses a flag that V8 does not know, and setFlagsFromString does not.
  const { stderr } = await promisify(execFile)(process.execPath, [...modes, '--eval', '0']);
  expect(stderr).toBe('');
});

test('the new process has the ID, the arguments and the environment of the first one', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'heap-'));
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(() => rm(folder, { recursive: true }));
  const program = join(folder, 'main.mjs');
  await writeFile(
    program,
    `import { tuneHeap } from ${JSON.stringify(join(checkout, 'src/process/heap.ts'))};
    tuneHeap();
    console.log(JSON.stringify([process.pid, process.execArgv, process.argv.slice(2), process.env.WORD]));`,
  );
  const running = promisify(execFile)(process.execPath, [...ofImage, program, '--a=b c'], { env: { WORD: 'x y' } });
  const { stdout } = await running;
  const flags = nodeFlagsForLimit(process.constrainedMemory(), ofImage);
  expect(JSON.parse(stdout)).toEqual([running.child.pid, flags, ['--a=b c'], 'x y']);
});
