// `npm run explain` reads the dumps of the previous release, and finds the plan that the operator had.
import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { formatDump, readDump } from '../../../src/explain/dump.ts';
import { explain } from '../../../src/explain/explain.ts';
import { releasedPath, releasedText } from '../../support/released.ts';

const reasons = readdirSync(releasedPath('dumps')).map((file) => file.replace('.json.zst', ''));

/** A new cluster now records its first members before it waits: its certificates can depend on that record. */
const planNow = (reason: string): string => (reason === 'WaitingForCertificates' ? 'Bootstrapping' : reason);

test.each(reasons)('a dump with the plan %s', (reason) => {
  const text = explain(readDump(releasedText(`dumps/${reason}.json.zst`)));
  expect(/^Plan\n +\w+ (\w+)$/m.exec(text)?.[1]).toBe(planNow(reason));
  expect(text).not.toContain('FAULT');
});

test.each(reasons)('notes and the source of a standby are written as in the dump with the plan %s', (reason) => {
  const text = releasedText(`dumps/${reason}.json.zst`);
  const { members, retained, successor, old } = JSON.parse(formatDump(readDump(text))).observed;
  const released = JSON.parse(text).observed;
  expect([members, retained, successor, old]).toEqual([
    released.members,
    released.retained,
    released.successor,
    released.old,
  ]);
});
