// The words after `npm run robustness --`.
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { drawSchedule, onPreviousRelease, parseSchedule, type Schedule } from './schedule.ts';

const maxMinutes = 120;

/** Throws a sentence for the user if it does not understand an argument. */
export function parseRobustnessArguments(args: readonly string[]): { schedules: readonly Schedule[]; print: boolean } {
  const options = {
    seed: { type: 'string' },
    minutes: { type: 'string', default: '10' },
    replay: { type: 'string' },
    'previous-release': { type: 'boolean' },
    print: { type: 'boolean', default: false },
  } as const;
  const { values } = parseArgs({ args: [...args], options });
  const { seed, minutes, replay, print } = values;
  if ((seed === undefined) === (replay === undefined)) throw new Error('use either --seed or --replay');
  const schedules = replay === undefined ? drawAll(seed ?? '', minutes) : [parseSchedule(readFileSync(replay, 'utf8'))];
  return { schedules: values['previous-release'] ? schedules.map(onPreviousRelease) : schedules, print };
}

function drawAll(seeds: string, minutes: string): Schedule[] {
  if (!/^\d{1,9}(,\d{1,9})*$/.test(seeds))
    throw new Error(`--seed needs whole numbers, separated by commas, not "${seeds}"`);
  if (!(Number(minutes) >= 1 && Number(minutes) <= maxMinutes))
    throw new Error(`--minutes needs a number from 1 to ${maxMinutes}, not "${minutes}"`);
  return seeds.split(',').map((seed) => drawSchedule(Number(seed), Number(minutes)));
}
