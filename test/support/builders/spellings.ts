// Durations and schedules as people could type them, right and wrong, drawn by a seed.
import { seededRandom } from '../sampling.ts';

export type Choose = <T>(from: readonly [T, ...T[]]) => T;

export function seededChooser(seed: number): Choose {
  const draw = seededRandom(seed);
  return (from) => from[Math.floor(draw() * from.length)] ?? from[0];
}

export function randomDuration(choose: Choose): string {
  const part = () =>
    choose(['0', '1', '2', '07', '12', '24', '59', '60', '104', '730', '731', '17520', '999999', '0.5', '1.25', '1.']) +
    choose(['s', 'm', 'h', 'h', 'd', 'd', 'w', choose(['', 'y', 'D', ' d', 'ms'])]);
  return part() + choose(['', '', part()]);
}

const cronFieldValues: readonly (readonly [string, ...string[]])[] = [
  ['0', '05', '30', '59'],
  ['0', '2', '22', '23'],
  ['1', '15', '29', '30', '31'],
  ['1', '2', 'Feb', 'april', 'NOV', '12'],
  ['0', '1', '6', '7', 'Sun', 'monday', 'Fri', 'SAT'],
];

export function randomSchedule(choose: Choose): string {
  const fields = cronFieldValues.map((some) => {
    const item = () =>
      choose(['*', choose(some), choose(some), `${choose(some)}-${choose(some)}`]) +
      choose(['', '', '', '', '', '/2', choose(['/1', '/7', '/12', '/24', '/31', '/60', '/90'])]);
    return choose(['*', item(), item(), `${item()},${item()}`]);
  });
  return fields.join(' ');
}
