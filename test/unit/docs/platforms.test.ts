// The documents state the platforms that the tests cover, and those that do not work.
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { versions } from '../../../tools/build/catalog.mjs';
import { minorOf } from '../../../tools/build/kubernetes.mjs';

const read = (page: string): string => readFileSync(page, 'utf8');

test.each(['README.md', 'docs/install.md'])('%s names the versions of Kubernetes that tests run', (page) => {
  const [oldest = '', ...later] = versions.prebuilt.kubernetes.map(minorOf);
  const tested = `${oldest} to ${later.at(-1) ?? ''}, and ${minorOf(versions.kubernetes)}`;
  expect(read(page)).toContain(`Kubernetes ${oldest} or newer, tested with ${tested}`);
});

test.each(['docs/versions.md', 'docs/move-in.md'])('%s says that etcd 3.4 needs amd64', (page) => {
  expect(read(page)).toContain('3.4 runs only on amd64');
});

test('the limits in the README say how far IPv6 is tested', () => {
  expect(read('README.md').split('\n## Limits\n')[1]?.split('\n## ')[0]).toMatch(/dual-stack.*IPv6 in one scenario/);
});
