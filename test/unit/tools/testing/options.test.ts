// The options of `npm test`.
import { describe, expect, test } from '@jest/globals';
import { parseTestOptions, rerunCommand } from '../../../../tools/testing/options.ts';

describe('npm test', () => {
  test('without options takes a local cluster of its own', () => {
    expect(parseTestOptions([])).toEqual({});
  });

  test('takes an existing cluster with images that it can pull', () => {
    const args = ['--existing', '--operator-image', 'r/o:1', '--writer-image', 'r/w:1', '--etcd-image', 'r/etcd'];
    expect(parseTestOptions(args)).toEqual({ existing: { operator: 'r/o:1', writer: 'r/w:1', etcd: 'r/etcd' } });
  });

  test('refuses an existing cluster without images', () => {
    expect(() => parseTestOptions(['--existing'])).toThrow('--operator-image and --writer-image');
  });

  test('refuses images for the local cluster', () => {
    expect(() => parseTestOptions(['--writer-image', 'r/w:1'])).toThrow('only with --existing');
  });

  test('takes a path as a shell completes it', () => {
    expect(parseTestOptions(['--only', './test/unit/etcd'])).toEqual({ only: ['test/unit/etcd'] });
  });

  test('refuses an empty name, which would find all tests of all levels', () => {
    expect(() => parseTestOptions(['--only', ''])).toThrow('--only needs');
  });

  test.each(['0/8', '9/8', '1/0', '3', '1/2/3', '1.5/2', '-1/2', ''])('refuses the shard "%s"', (shard) => {
    expect(() => parseTestOptions([`--shard=${shard}`])).toThrow('--shard is I/N');
  });

  test('takes a shard only of all tests', () => {
    expect(parseTestOptions(['--shard', '2/3'])).toEqual({ all: true, shard: { index: 2, count: 3 } });
    expect(() => parseTestOptions(['--shard', '2/3', '--only', 'tls'])).toThrow('only one of');
  });

  test('repeats the failures of a profile with that profile', () => {
    const options = parseTestOptions(['--profile', 'cloud']);
    expect(rerunCommand(options, ['e2e:repair'], {})).toBe('npm test -- --profile cloud --only e2e:repair');
  });

  test('refuses an unknown profile, and a profile together with a level', () => {
    expect(() => parseTestOptions(['--profile', 'edge'])).toThrow('there is no profile "edge"');
    expect(() => parseTestOptions(['--profile', 'cloud', '--all'])).toThrow('only one of --profile and --all');
  });

  test('refuses what it does not know', () => {
    expect(() => parseTestOptions(['--onyl', 'x'])).toThrow('--onyl');
  });
});
