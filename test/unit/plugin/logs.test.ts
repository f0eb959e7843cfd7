// `kubectl etcdc logs` has the recorder between the members.
import { expect, test } from '@jest/globals';
import type { HistoryState } from '../../../src/agent/protocol/record-task.ts';
import { agentContainer } from '../../../src/agent/protocol/task.ts';
import { logsCommand } from '../../../src/plugin/commands/logs.ts';
import { Kubectl, KubectlError } from '../../../src/plugin/kubectl.ts';

const line = (pod: string, second: number, said: string) =>
  `[pod/${pod}/x] 2026-01-01T02:03:0${String(second)}.1Z ${said}`;

function state(second: number, more: Partial<HistoryState> = {}): string {
  const time = `2026-01-01T02:03:0${String(second)}Z`;
  const history: HistoryState = { time, completeTime: time, interruptions: [], late: [], bytes: second, ...more };
  return line('shop-recorder', second, JSON.stringify({ history }));
}

/** `recorder`: its lines. Undefined: it does not start. */
async function shown(backup: object, recorder?: readonly string[]): Promise<readonly string[]> {
  const kubectl = new (class extends Kubectl {
    override async read(): Promise<string> {
      return JSON.stringify({ metadata: { name: 'shop' }, spec: { backup } });
    }

    override async *lines(args: readonly string[]): AsyncGenerator<string> {
      if (!args.includes(`--container=${agentContainer}`)) yield line('shop-a', 3, 'of a member');
      else if (recorder === undefined) throw new KubectlError(1);
      else yield* recorder;
    }
  })([]);
  const said: string[] = [];
  await logsCommand.run({
    kubectl,
    args: ['shop'],
    options: { tail: '100' },
    warn: () => undefined,
    say: (text) => said.push(text.trimEnd()),
    print: (text) => said.push(text.trimEnd()),
  });
  return said;
}

const ofMember = '02:03:03 shop-a  of a member';

test('the recorder has a line when its state changes, and for each other text', async () => {
  const trouble = { reason: 'StoreRefused', message: 'Access Denied.' } as const;
  const lines = [
    state(1),
    state(2),
    state(4, { trouble }),
    state(5, { trouble }),
    line('shop-recorder', 6, 'Error: x'),
  ];
  expect(await shown({ history: {} }, lines)).toEqual([
    '02:03:01 shop-recorder  info  stores all writes interruptions=0',
    ofMember,
    '02:03:04 shop-recorder  warn  StoreRefused: Access Denied.',
    '02:03:06 shop-recorder  Error: x',
  ]);
});

test('a recorder that does not start hides no member, and a cluster without a history has none', async () => {
  expect([await shown({ history: {} }), await shown({}, [state(1)])]).toEqual([[ofMember], [ofMember]]);
});

/** kubectl ends at the first Pod that has not started, unless it is told to go on. */
async function withWaitingPod(others: readonly string[], options: object = {}) {
  const kubectl = new (class extends Kubectl {
    override async read(): Promise<string> {
      return JSON.stringify({ metadata: { name: 'shop' }, spec: {} });
    }

    override async *lines(args: readonly string[]): AsyncGenerator<string> {
      if (!args.includes('--ignore-errors')) throw new KubectlError(1);
      yield 'error: container "etcd" in pod "shop-b" is waiting to start';
      yield* others;
    }
  })([]);
  const written = { output: '', errors: '' };
  const print = (text: string): void => void (written.output += text);
  const warn = (text: string): void => void (written.errors += text);
  const call = { kubectl, args: ['shop'], options: { tail: '100', ...options }, print, say: print, warn };
  return { code: await logsCommand.run(call).catch(() => 1), ...written };
}

test('a member that has not started hides no other, and fails the command only if it is alone', async () => {
  const errors = expect.stringContaining('"shop-b" is waiting to start');
  expect(await withWaitingPod([line('shop-a', 3, 'of a member')])).toEqual({
    code: 0,
    output: `${ofMember}\n`,
    errors,
  });
  expect(await withWaitingPod([])).toEqual({ code: 1, output: '', errors });
});

test('as JSON, each line is a document', async () => {
  const { output } = await withWaitingPod([line('shop-a', 3, 'words')], { output: 'json' });
  expect(JSON.parse(output)).toEqual({ time: '2026-01-01T02:03:03.1Z', pod: 'shop-a', leader: false, line: 'words' });
});
