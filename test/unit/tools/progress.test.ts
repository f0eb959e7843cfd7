// What a user sees while something long is built.
import { describe, expect, test } from '@jest/globals';
import {
  advance,
  initialProgress,
  formatProgress as tell,
  lockAcquiredLine,
  formatTimeLeft,
  withProgress,
} from '../../../tools/build/progress.ts';

const builds = [
  { name: 'kubernetes', packages: 900 },
  { name: 'etcd-3.6', packages: 100 },
];

describe('the progress of builds', () => {
  const download = 'go: downloading k8s.io/api v0.36.3';
  test.each([
    ['while another run has the lock', 0, [], 'another run builds kubernetes, waiting for it'],
    ['when a build begins', 0, [lockAcquiredLine], '0 %, 5 minutes left (kubernetes)'],
    [
      'while modules come in',
      0,
      [lockAcquiredLine, download],
      '0 %, 5 minutes left (kubernetes, modules downloaded: 1)',
    ],
    ['of the last build', 1, [lockAcquiredLine, download, ...packages(50)], '95 %, 2 s left (etcd-3.6)'],
    ['with more packages than known', 1, [lockAcquiredLine, ...packages(300)], '100 %, 0 s left (etcd-3.6)'],
    [
      'after a compile error, which is no package',
      1,
      [lockAcquiredLine, './a.go:3:1: syntax'],
      '90 %, 5 s left (etcd-3.6)',
    ],
  ])('%s', (_, index, lines, sentence) => {
    expect(tell(lines.reduce(advance, initialProgress(builds, index)), 1000, 25)).toBe(sentence);
  });

  test('the time that is left follows the speed that was measured', () => {
    expect(formatTimeLeft(0, 2400, 0)).toBe('5 minutes');
    expect(formatTimeLeft(1200, 2400, 1200)).toBe('18 minutes');
    expect(formatTimeLeft(1200, 2400, 60)).toBe('70 s');
  });
});

function packages(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `k8s.io/api/p${index}`);
}

describe('builds in a row', () => {
  test('are told at the start and at the end', async () => {
    const lines: string[] = [];
    const run = () => Promise.resolve();
    await withProgress(
      builds.map((build) => ({ ...build, run })),
      (line) => lines.push(line),
    );
    expect(lines).toEqual([
      'building kubernetes, etcd-3.6: about 2 minutes',
      expect.stringMatching(/^building: done in \d s$/),
    ]);
  });

  test('say nothing where nothing is to be built', async () => {
    await withProgress([], () => {
      throw new Error('a line');
    });
  });
});
