// A dump: one observation of one cluster, for a bug report or a test. A debug page writes it, and `explain` reads it.
// Pure.
import type { Observed } from '../controllers/cluster/observed/observed.ts';
import { withDefaults } from '../crd/defaults.ts';
import { grantsKey, readGrants } from '../crd/helpers/grants.ts';
import { errorMessage } from '../errors.ts';
import { printable } from '../values/printable.ts';
import { isRecord } from '../values/deep-equal.ts';
import { rfc3339 } from '../values/time.ts';
import { operatorVersion } from '../version.ts';
import { fromDumpField, toDumpField } from './dump-fields.ts';

export interface Dump {
  /** A new number means that older operators cannot read the observation. */
  readonly format: 1;
  /** Version of the operator that made the dump. */
  readonly operator: string;
  /** RFC 3339: when the operator observed the cluster. */
  readonly at: string;
  readonly observed: Observed;
}

const dumpFormat = 1;

export const dumpOf = (observed: Observed): Dump => ({
  format: dumpFormat,
  operator: operatorVersion,
  at: rfc3339(observed.now),
  observed,
});

export const formatDump = (dump: Dump): string => `${JSON.stringify(dump, toDumpField, 2)}\n`;

/**
 * Why `explain` cannot read a dump, and what to do. The message continues a sentence that begins with the name of the
 * file.
 */
export class DumpError extends Error {
  override readonly name = 'DumpError';
  /** Escapes the message, because it can quote the file. */
  constructor(message: string, options?: ErrorOptions) {
    super(printable(message), options);
  }
}

/** Parses and validates a dump. Throws a DumpError. */
export function readDump(text: string): Dump {
  const found = parseDumpJSON(text);
  if (!isRecord(found) || !('format' in found)) throw new DumpError(`is no dump of a cluster. ${saveDumpAdvice}`);
  if (found['format'] !== dumpFormat) throw new DumpError(formatMismatchMessage(found));
  const wrong = firstFieldProblem(found['observed']);
  if (wrong !== undefined) throw new DumpError(`is a damaged dump: ${wrong}. ${saveDumpAdvice}`);
  if (!isDump(found)) throw new DumpError(`is a dump without the operator's version and the time. ${saveDumpAdvice}`);
  return withCurrentGrants(withSpecDefaults(found));
}

/** A dump has the grants in the form in which its operator has stored them. */
function withCurrentGrants(dump: Dump): Dump {
  const { grants } = dump.observed;
  if (grants?.notes === undefined) return dump;
  const notes = { ...grants.notes, ...readGrants({ data: { [grantsKey]: JSON.stringify(grants.notes) } }) };
  return { ...dump, observed: { ...dump.observed, grants: { ...grants, notes } } };
}

/** Adds the defaults of fields that the operator which wrote the dump did not know. */
function withSpecDefaults(dump: Dump): Dump {
  const { cluster } = dump.observed;
  const observed = { ...dump.observed, cluster: { ...cluster, spec: withDefaults(cluster.spec) } };
  return { ...dump, observed };
}

const saveDumpAdvice =
  'Save a dump with: curl -fsS "localhost:8082/observed?cluster=NAMESPACE/NAME" > dump.json (docs/plugin.md explains how to reach that port).';

/**
 * Parses the JSON of a saved dump of a cluster's observed state. Throws a DumpError that says how to save one if it is
 * no JSON.
 */
function parseDumpJSON(text: string): unknown {
  try {
    return JSON.parse(text, fromDumpField);
  } catch (error) {
    const why = errorMessage(error);
    throw new DumpError(`is not JSON (${why}). ${saveDumpAdvice}`, { cause: error });
  }
}

function formatMismatchMessage({ format: theirs, operator }: Readonly<Record<string, unknown>>): string {
  const whose = typeof operator === 'string' ? ` of operator ${operator}` : '';
  return (
    `is a dump of format ${JSON.stringify(theirs)}${whose}, and operator ${operatorVersion} reads only format ${String(dumpFormat)}. ` +
    'Use a checkout of the version that wrote the dump.'
  );
}

/** A type check for each field of a dump's observation that the rules read without checking that it exists. */
const requiredFieldChecks: Readonly<Record<string, (value: unknown) => boolean>> = {
  now: (value) => typeof value === 'number',
  settings: isRecord,
  cluster: (value) => isRecord(value) && isRecord(value['spec']) && isRecord(value['metadata']),
  members: (value) => Array.isArray(value) && value.every(isMember),
  membership: (value) => isRecord(value) && (value['known'] === false || Array.isArray(value['members'])),
  nodes: isRecord,
  ...Object.fromEntries(
    ['foreign', 'services', 'taken', 'retained', 'freshNames'].map((list) => [list, Array.isArray]),
  ),
};

const isMember = (value: unknown): boolean =>
  isRecord(value) && typeof value['name'] === 'string' && isRecord(value['latch']) && isRecord(value['answer']);

/** The first required field of a dump's observation that is missing or has a wrong type, as a message. */
function firstFieldProblem(observed: unknown): string | undefined {
  if (!isRecord(observed)) return 'observed is missing';
  const wrong = Object.entries(requiredFieldChecks).find(([key, is]) => !is(observed[key]));
  return wrong === undefined ? undefined : `observed.${wrong[0]} is missing or has a wrong type`;
}

const isDump = (found: object): found is Dump =>
  'operator' in found && typeof found.operator === 'string' && 'at' in found && typeof found.at === 'string';
