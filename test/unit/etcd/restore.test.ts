// The command of a restore has only arguments that the tool of its version knows.
import { expect, test } from '@jest/globals';
import { snapshotRestoreCommand, withJumpWarning } from '../../../src/etcd/restore.ts';

const member = { name: 'a', peerURL: 'http://a:2380', token: 't', folder: '/restore', revisionJump: 1000 };

test.each([
  ['3.4.14', false],
  ['3.4.26', false],
  ['3.4.27', true],
  ['3.5.23', true],
  ['3.6.5', true],
  ['3.7.3', true],
])('%s skips revisions: %s, and otherwise people are told', (version, jumps) => {
  const jump = snapshotRestoreCommand({ ...member, version }).args.filter((arg) => /bump|mark/.test(arg));
  expect(jump).toEqual(jumps ? ['--bump-revision=1000', '--mark-compacted'] : []);
  expect(withJumpWarning('Done.', { version }) === 'Done.').toBe(jumps);
  expect(withJumpWarning('Done.', { version, restore: { revisionJump: 0 } })).toBe('Done.');
});
