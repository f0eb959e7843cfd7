// The documents state the platforms that the tests cover.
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
