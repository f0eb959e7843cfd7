// Arbitraries for durations and cron schedules as people could type them, valid and invalid.
import * as fc from 'fast-check';

/** A fast-check arbitrary for the number in a duration, valid or invalid. */
const amount = fc.constantFrom(
  '0',
  '1',
  '2',
  '07',
  '12',
  '24',
  '59',
  '60',
  '104',
  '730',
  '731',
  '17520',
  '999999',
  '0.5',
  '1.25',
  '1.',
);
/** A fast-check arbitrary for the unit in a duration, mostly a valid one. */
const unit = fc.oneof(
  { weight: 7, arbitrary: fc.constantFrom('s', 'm', 'h', 'h', 'd', 'd', 'w') },
  { weight: 1, arbitrary: fc.constantFrom('', 'y', 'D', ' d', 'ms') },
);
/** A fast-check arbitrary for one number with a unit, such as `12h`. */
const durationPart = fc.tuple(amount, unit).map((both) => both.join(''));

/** A fast-check arbitrary for valid and invalid durations: one or two numbers, each with a unit. */
export const anyDuration = fc.oneof(
  { weight: 2, arbitrary: durationPart },
  { weight: 1, arbitrary: fc.tuple(durationPart, durationPart).map((parts) => parts.join('')) },
);

/** A fast-check arbitrary for the optional step in a cron field, such as `/2`. */
const cronStep = fc.oneof(
  { weight: 5, arbitrary: fc.constant('') },
  { weight: 1, arbitrary: fc.constant('/2') },
  { weight: 1, arbitrary: fc.constantFrom('/1', '/7', '/12', '/24', '/31', '/60', '/90') },
);

/** Builds a fast-check arbitrary for one cron field from these values, with wildcards, ranges, steps and lists. */
function cronField(...values: readonly string[]): fc.Arbitrary<string> {
  const wildcard = fc.constant('*');
  const value = fc.constantFrom(...values);
  const range = fc.tuple(value, value).map((ends) => ends.join('-'));
  const item = fc.tuple(fc.oneof(wildcard, value, value, range), cronStep).map((both) => both.join(''));
  const list = fc.tuple(item, item).map((items) => items.join(','));
  return fc.oneof({ withCrossShrink: true }, wildcard, item, item, list);
}

/** A fast-check arbitrary for five-field cron schedules, with names, ranges, steps and lists. */
export const anySchedule = fc
  .tuple(
    cronField('0', '05', '30', '59'),
    cronField('0', '2', '22', '23'),
    cronField('1', '15', '29', '30', '31'),
    cronField('1', '2', 'Feb', 'april', 'NOV', '12'),
    cronField('0', '1', '6', '7', 'Sun', 'monday', 'Fri', 'SAT'),
  )
  .map((fields) => fields.join(' '));
