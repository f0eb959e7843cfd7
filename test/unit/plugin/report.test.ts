// What a bug report takes from the namespace.
import { expect, test } from '@jest/globals';
import { eventLinesOf } from '../../../src/plugin/commands/report.ts';

test('the report has no Events of a cluster with a longer name', () => {
  const own = [
    '1m   Normal   Created   etcdcluster/main   Created.',
    '1m   Normal   Pulled   pod/main-x7k2p   Pulled.',
    '1m   Normal   Started   etcdoperation/nightly   Defragments prod/main.',
  ];
  const others = own.map((line) => line.replace('/main', '/main2'));
  expect(eventLinesOf([...others, ...own].join('\n'), 'main')).toBe(own.join('\n'));
});
