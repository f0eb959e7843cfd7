// `check`: what it creates, what it shows, and its exit code.
import { expect, test } from '@jest/globals';
import { checkFiguresOf, formatCheckSummary } from '../../../src/controllers/operation/check-verdict.ts';
import type { CheckStatus } from '../../../src/crd/schema/check.ts';
import type { Invocation } from '../../../src/plugin/command.ts';
import { checkCommand } from '../../../src/plugin/commands/check.ts';
import { Kubectl } from '../../../src/plugin/kubectl.ts';
import { goodMeasurements } from '../../support/builders/checks.ts';
import { defaulted } from '../../support/builders/cluster-specs.ts';
import { expectExample } from '../../support/documents/examples.ts';

/** A namespace with one cluster. The operation has these statuses, one after another. */
class Namespace extends Kubectl {
  created: { readonly spec?: object } = {};
  said = '';
  readonly #statuses: object[];

  constructor(...statuses: readonly object[]) {
    super([]);
    this.#statuses = [...statuses];
  }

  override async read([verb, kind]: readonly string[], { input = '' } = {}): Promise<string> {
    const metadata = { namespace: 'prod', name: 'check-x' };
    if (verb === 'create') this.created = JSON.parse(input);
    const clusters = { items: [{ metadata: { ...metadata, name: 'shop' }, spec: defaulted({}) }] };
    if (kind?.startsWith('etcdclusters') === true) return JSON.stringify(clusters);
    return JSON.stringify({ metadata, status: verb === 'get' ? this.#statuses.shift() : undefined });
  }

  run(options: Invocation['options'] = {}) {
    return checkCommand.run({
      kubectl: this,
      args: [],
      options,
      warn: () => undefined,
      say: (text) => (this.said += text),
      print: (text) => (this.said += text),
    });
  }
}

const measured: CheckStatus = {
  verdict: 'Good',
  summary: formatCheckSummary(goodMeasurements),
  ...checkFiguresOf(goodMeasurements),
};

test('the test is shown while it runs, and then its result', async () => {
  const faults = [{ type: 'KillLeader', member: 'shop-aaaaa' }];
  const namespace = new Namespace(
    { message: 'The agent writes 20 keys a second: 5 of 90 s.' },
    { result: 'Succeeded', check: { ...measured, faults } },
  );
  expect(await namespace.run({ 'writes-per-second': '20', duration: '90s', 'kill-leader': true })).toBe(0);
  expect(namespace.created.spec).toMatchObject({
    clusterName: 'shop',
    type: 'CheckPerformance',
    check: { writesPerSecond: 20, duration: '90s', faults: ['KillLeader'] },
  });
  expect(namespace.said).toMatchSnapshot();
});

test('docs/check.md shows the real verdict', async () => {
  const namespace = new Namespace({ result: 'Succeeded', check: measured });
  await namespace.run({ 'stop-leader': true });
  const verdict = /^Good: .*/m.exec(namespace.said)?.[0] ?? '';
  expectExample('docs/check.md', 'kubectl etcdc check etcd --stop-leader', `…\n${verdict}\n…`);
});

test.each(['Slow', 'Unclear', 'WritesLost'])('the verdict %s has its advice, and the exit code 1', async (verdict) => {
  const namespace = new Namespace({ result: 'Failed', check: { ...measured, verdict, advice: 'Change this.' } });
  expect(await namespace.run()).toBe(1);
  expect(namespace.said).toMatch(new RegExp(`^${verdict}: 150 writes .*\nChange this.$`, 'm'));
});

test('a verdict is shown also if the cluster needs a person before the keys can go', async () => {
  const namespace = new Namespace({ conditions: [{ type: 'Stalled', status: 'True' }], check: measured });
  expect(await namespace.run()).toBe(0);
  expect(namespace.said).toContain('Good: ');
});

test('a refusal ends the command with its words', async () => {
  await expect(new Namespace({ result: 'Refused', message: 'No room.' }).run()).rejects.toThrow('No room.');
});

test('a rate that is no number creates nothing', async () => {
  const namespace = new Namespace();
  await expect(namespace.run({ 'writes-per-second': '1k' })).rejects.toThrow('whole number');
  expect(namespace.created).toEqual({});
});

test('a command that waits prints each new state of the bar once', async () => {
  const statuses = [1, 1, 2].map((done) => ({ message: 'At work.', progress: { done, total: 4, unit: 'Keys' } }));
  const namespace = new Namespace(...statuses, { result: 'Succeeded', check: measured });
  await namespace.run();
  expect(namespace.said.match(/At work|\d of 4/g)).toEqual(['At work', '1 of 4', '2 of 4']);
});
