// replaced.json: which files count, and what a store that refuses or is away says.
import { expect, test } from '@jest/globals';
import { readSuccessor, parseReplacedFile } from '../../../../src/agent/history/replaced.ts';
import { HistoryCatalog } from '../../../../src/agent/history/catalog.ts';
import { StoreError, type StoreCode } from '../../../../src/errors.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';
import { task } from '../../../support/builders/snapshot-task.ts';

const replacedBy = { clusterID: 'beef', name: 'next' };
const file = (changes: object = {}) => JSON.stringify({ format: 1, clusterID: 'abc', replacedBy, ...changes });

test('a whole file counts, also with more fields, and no beginning of it does', () => {
  expect(parseReplacedFile(file({ time: 'now' }), 'abc')).toEqual(replacedBy);
  for (let end = 0; end < file().length; end += 1)
    expect(parseReplacedFile(file().slice(0, end), 'abc')).toBeUndefined();
});

test.each([
  ['of another cluster', file({ clusterID: 'def' })],
  ['of another format', file({ format: 2 })],
  ['that names the cluster itself', file({ replacedBy: { ...replacedBy, clusterID: 'abc' } })],
  ['with an ID that etcd cannot have', file({ replacedBy: { ...replacedBy, clusterID: 'f'.repeat(17) } })],
  ['with a command as name', file({ replacedBy: { ...replacedBy, name: 'a. Run `rm`' } })],
  ['without a name', file({ replacedBy: { clusterID: 'beef' } })],
  ['with null', 'null'],
  ['with the page of a proxy', '<html>'],
])('a file %s does not count', (_, text) => expect(parseReplacedFile(text, 'abc')).toBeUndefined());

function failing(code: StoreCode): HistoryCatalog {
  const store = new (class extends MemoryStore {
    override read(): never {
      throw new StoreError(code, 'no');
    }
  })();
  return new HistoryCatalog(store, task.destination, task.cluster);
}

test('credentials that cannot read stop no recorder and end no takeover, and an outage is no answer', async () => {
  expect(await readSuccessor(failing('Refused'), 'abc')).toBeUndefined();
  expect(await readSuccessor(failing('Refused'), 'abc', replacedBy)).toEqual(replacedBy);
  expect(await readSuccessor(failing('NotFound'), 'abc', replacedBy)).toBeUndefined();
  await expect(readSuccessor(failing('Unreachable'), 'abc')).rejects.toMatchObject({ code: 'Unreachable' });
});
