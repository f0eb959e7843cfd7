// The schema of `spec.maintenance`: when changes can reach the members, and when databases are defragmented.
// src/crd/helpers/windows.ts reads the windows.
import { Type } from '@sinclair/typebox';
import { cronScheduleSchema, isCronCEL, isTimeZoneCEL, timeZoneSchema } from './cron.ts';
import { isDurationCEL } from './duration.ts';
import { messages } from './messages.ts';
import { choice, list, object, quantity, text, unlessStored, type CELRule } from './schema.ts';

const windowSchema = object('A time in which changes can reach the members.', {
  schedule: cronScheduleSchema('When the window opens'),
  timeZone: Type.Optional(timeZoneSchema()),
  duration: text('How long the window stays open, such as 90m, 4h or 2d. At least 1m.', { maxLength: 16 }),
});

const maxWindows = 16;

/**
 * Builds a CEL rule that validates one field of each maintenance window. An already stored value passes, also while
 * other windows change. The rule is on the list, because its items have no `oldSelf`. It loops over indexes: Kubernetes
 * cannot estimate the cost of a loop over the stored list.
 */
function eachWindowRule(field: string, isRight: (value: string) => string, message: string): CELRule {
  const places = `[${Array.from({ length: maxWindows }, (_, i) => i).join(', ')}]`;
  const old = `oldSelf.value()[i].${field}`;
  const isStored = `oldSelf.hasValue() && ${places}.exists(i, i < size(oldSelf.value()) && has(${old}) && ${old} == w.${field})`;
  return unlessStored({
    rule: `self.all(w, !has(w.${field}) || (${isStored}) || (${isRight(`w.${field}`)}))`,
    message,
  });
}

const windowRules: readonly CELRule[] = [
  eachWindowRule('schedule', isCronCEL, messages.windowSchedule),
  eachWindowRule('timeZone', isTimeZoneCEL, messages.windowTimeZone),
  eachWindowRule('duration', (value) => isDurationCEL(value, { least: '1m' }), messages.windowDuration),
];

const defragmentSchema = object('When the operator gives unused space of databases back to the disk.', {
  policy: Type.Optional(
    choice(
      'Automatic: when it pays, while a maintenance window is open, and at once when a database is full. Never: only when an EtcdOperation asks for it. Default: Automatic.',
      ['Automatic', 'Never'],
    ),
  ),
  minReclaim: Type.Optional(
    quantity(
      'The operator defragments a database only if at least so much space comes back. At least 1Mi. Default: a tenth of the quota, and at least 100Mi.',
      {
        maxLength: 32,
        rules: [
          {
            rule: "isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('1Mi')) >= 0",
            message: messages.minReclaim,
          },
        ],
      },
    ),
  ),
});

export const maintenanceSchema = object(
  'When the operator can restart members for a change, and when it defragments their databases.',
  {
    windows: Type.Optional(
      list(
        'The operator restarts members for a change only while a window is open, and checks this before each member. Repairs, new members and a cold start never wait. Default: always.',
        windowSchema,
        maxWindows,
        [],
        { rules: windowRules },
      ),
    ),
    defragment: Type.Optional(defragmentSchema),
  },
);
