// Arbitraries for durations and cron schedules as people could type them, valid and invalid.
import * as fc from 'fast-check';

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
const unit = fc.oneof(
  { weight: 7, arbitrary: fc.constantFrom('s', 'm', 'h', 'h', 'd', 'd', 'w') },
  { weight: 1, arbitrary: fc.constantFrom('', 'y', 'D', ' d', 'ms') },
);
const durationPart = fc.tuple(amount, unit).map((both) => both.join(''));

/** One or two amounts, each with a unit. */
export const anyDuration = fc.oneof(
  { weight: 2, arbitrary: durationPart },
  { weight: 1, arbitrary: fc.tuple(durationPart, durationPart).map((parts) => parts.join('')) },
);

const cronStep = fc.oneof(
  { weight: 5, arbitrary: fc.constant('') },
  { weight: 1, arbitrary: fc.constant('/2') },
  { weight: 1, arbitrary: fc.constantFrom('/1', '/7', '/12', '/24', '/31', '/60', '/90') },
);

function cronField(...values: readonly string[]): fc.Arbitrary<string> {
  const wildcard = fc.constant('*');
  const value = fc.constantFrom(...values);
  const range = fc.tuple(value, value).map((ends) => ends.join('-'));
  const item = fc.tuple(fc.oneof(wildcard, value, value, range), cronStep).map((both) => both.join(''));
  const list = fc.tuple(item, item).map((items) => items.join(','));
  return fc.oneof({ withCrossShrink: true }, wildcard, item, item, list);
}

/** Five cron fields, with names, ranges, steps and lists. */
export const anySchedule = fc
  .tuple(
    cronField('0', '05', '30', '59'),
    cronField('0', '2', '22', '23'),
    cronField('1', '15', '29', '30', '31'),
    cronField('1', '2', 'Feb', 'april', 'NOV', '12'),
    cronField('0', '1', '6', '7', 'Sun', 'monday', 'Fri', 'SAT'),
  )
  .map((fields) => fields.join(' '));
