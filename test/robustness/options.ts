// The words after `npm run robustness --`.
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { drawSchedule, onPreviousRelease, parseSchedule, type Schedule } from './schedule.ts';

const maxMinutes = 120;

/** Throws a sentence for the user if it does not understand an argument. */
export function parseRobustnessArguments(args: readonly string[]): { schedules: readonly Schedule[]; print: boolean } {
  const options = {
    seed: { type: 'string' },
    minutes: { type: 'string' },
    replay: { type: 'string' },
    'previous-release': { type: 'boolean' },
    print: { type: 'boolean', default: false },
  } as const;
  const { values } = parseArgs({ args: [...args], options });
  const { seed, minutes, replay, print } = values;
  if ((seed === undefined) === (replay === undefined)) throw new Error('use either --seed or --replay');
  if (replay !== undefined && minutes !== undefined)
    throw new Error('--replay plays the whole file, without --minutes');
  const schedules = replay === undefined ? drawAll(seed ?? '', minutes) : [readSchedule(replay)];
  return { schedules: values['previous-release'] ? schedules.map(onPreviousRelease) : schedules, print };
}

/** `path`: the file, or the folder of a run. */
const readSchedule = (path: string): Schedule =>
  parseSchedule(readFileSync(statSync(path).isDirectory() ? join(path, 'schedule.yaml') : path, 'utf8'));

function drawAll(seeds: string, minutes = '10'): Schedule[] {
  if (!/^\d{1,9}(,\d{1,9})*$/.test(seeds))
    throw new Error(`--seed needs whole numbers, separated by commas, not "${seeds}"`);
  if (!(Number(minutes) >= 1 && Number(minutes) <= maxMinutes))
    throw new Error(`--minutes needs a number from 1 to ${maxMinutes}, not "${minutes}"`);
  return seeds.split(',').map((seed) => drawSchedule(Number(seed), Number(minutes)));
}
