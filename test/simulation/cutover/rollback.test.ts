// The feeder's answer to the rollback of a cutover.
import { describe, expect, test } from '@jest/globals';
import { raiseFence } from '../../../src/agent/history/fence.ts';
import { PhaseTimer } from '../../../src/agent/standby/phase-timer.ts';
import { SwitchAttempt, type SwitchTools } from '../../../src/agent/standby/switch.ts';
import { Mutex, Notifier, processClock } from '../../../src/agent/waiting.ts';
import { attemptAlarmID } from '../../../src/etcd/fence-alarms.ts';
import { flushTasks } from '../../support/fakes/clock.ts';
import { SimulatedSource, sourceConnection } from './source.ts';

const standbyID = '1234abcd5678ef90';
const operation = 'switch';

const unused = (): never => {
  throw new Error('a rollback does not need this');
};

/** Fences a source and orders the rollback. The test ends the feeder's two reads, or their timeout. */
async function startRollback() {
  const source = new SimulatedSource();
  const connection = sourceConnection(async (request) => source.handle(request));
  await raiseFence(connection, standbyID, attemptAlarmID(standbyID, operation));
  const answers = { users: Promise.withResolvers<void>(), state: Promise.withResolvers<void>() };
  const timeout = new AbortController();
  const reads: string[] = [];
  const read = (what: keyof typeof answers) => () => {
    reads.push(`${what}, ${source.isWritable && source.roles.size === 0 ? 'unfenced' : 'fenced'}`);
    return answers[what].promise;
  };
  const tools: SwitchTools = {
    number: 1,
    clock: { ...processClock, timeout: () => timeout.signal, sleep: () => new Promise(() => undefined) },
    notifier: new Notifier(),
    createTimer: () => new PhaseTimer(processClock, () => undefined),
    atFence: new Mutex(),
    stopping: new AbortController().signal,
    source: {
      isInDoubt: false,
      withConnection: (calls) => calls(connection),
      connect: unused,
      setExpectedPosition: unused,
      rememberAddresses: unused,
    },
    refreshUsers: read('users'),
    pollSource: read('state'),
    createMonitor: unused,
    startBase: unused,
    startSession: unused,
  };
  const attempt = new SwitchAttempt(operation, standbyID, tools);
  attempt.takeBack();
  await flushTasks();
  return { attempt, answers, reads, timeout };
}

describe('the rollback of a cutover', () => {
  test('ends after the source is read again, so that the answer does not show the old fence', async () => {
    const { attempt, answers, reads } = await startRollback();
    expect(reads).toEqual(['users, unfenced']);
    answers.users.resolve();
    await flushTasks();
    expect(reads).toEqual(['users, unfenced', 'state, unfenced']);
    expect(attempt.phase).toBe('TakingBack');
    answers.state.resolve();
    await flushTasks();
    expect(attempt.phase).toBe('TakenBack');
  });

  test('ends if that read fails', async () => {
    const { attempt, answers } = await startRollback();
    answers.users.reject(new Error('no leader'));
    await flushTasks();
    expect(attempt.phase).toBe('TakenBack');
  });

  test('ends if that read times out', async () => {
    const { attempt, timeout } = await startRollback();
    timeout.abort();
    await flushTasks();
    expect(attempt.phase).toBe('TakenBack');
  });
});
