import { describe, expect, test } from '@jest/globals';
import { upgradePathTo, unreachableVersionMessage } from '../../../src/etcd/upgrade-path.ts';
import { minors } from '../../../src/etcd/versions.ts';

const new35 = minors['3.5'].newest;
const new36 = minors['3.6'].newest;

describe('the way to a version', () => {
  test.each<[string, readonly string[], string, readonly string[]]>([
    ['nowhere where all run it', ['3.6.16', '3.6.16'], '3.6.16', []],
    ['another patch at once', ['3.6.16'], '3.6.14', ['3.6.14']],
    ['the next minor at once', ['3.6.16'], '3.7.3', ['3.7.3']],
    ['over each minor in between, by its newest patch', ['3.4.31'], '3.7.3', [new35, new36, '3.7.3']],
    ['to an older patch of the last minor', ['3.5.35'], '3.6.14', ['3.6.14']],
    ['over the newest patch of its own where its own is too old to leave', ['3.5.23'], '3.6.16', [new35, '3.6.16']],
    ['on from the middle of a hop', ['3.5.35', '3.6.16', '3.5.35'], '3.7.3', ['3.6.16', '3.7.3']],
    ['on with the patch that a hop began with', ['3.4.31', '3.5.33'], '3.7.3', ['3.5.33', new36, '3.7.3']],
    ['on with that patch in its own minor too', ['3.5.23', '3.5.33'], '3.6.16', ['3.5.33', '3.6.16']],
    ['on with the newer of two patches', ['3.6.14', '3.5.35', '3.6.12'], '3.7.3', ['3.6.14', '3.7.3']],
    ['not on with a patch that is too old to leave', ['3.5.35', '3.6.5'], '3.7.3', [new36, '3.7.3']],
    ['not on with a patch that possibly does not exist', ['3.5.35', '3.6.99'], '3.7.3', [new36, '3.7.3']],
    ['back from the middle of a hop', ['3.5.35', '3.6.16'], '3.5.35', ['3.5.35']],
    ['one minor down', ['3.7.3'], '3.6.16', ['3.6.16']],
    ['on in the middle of that', ['3.7.3', '3.6.16'], '3.6.16', ['3.6.16']],
    ['one minor down from the middle of a hop up: back first', ['3.6.16', '3.7.3'], '3.5.35', ['3.6.16', '3.5.35']],
    ['nowhere where nobody is', [], '3.6.16', []],
  ])('leads %s', (_, versions, target, path) => {
    expect(upgradePathTo(versions, target)).toEqual(path);
    expect(unreachableVersionMessage(versions, target)).toBeUndefined();
  });

  test.each([
    [
      '3.7.3',
      '3.5.35',
      `version cannot change from 3.7.3 to 3.5.35: etcd goes down one minor version at a time. Choose ${new36} first`,
    ],
    [
      '3.5.35',
      '3.4.31',
      'version cannot change from 3.5.35 to 3.4.31: etcd has no downgrade from 3.5. Set version back, or create a new cluster and move the data',
    ],
  ])('from %s to %s there is none, and it is said what to do', (from, to, sentence) => {
    expect(upgradePathTo([from], to)).toBeUndefined();
    expect(unreachableVersionMessage([from], to)).toBe(sentence);
  });
});
