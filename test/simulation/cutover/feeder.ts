// The real order handling, cutover and fence of a feeder, on simulated ports.
import { listCorruptAlarms, readFence } from '../../../src/agent/history/fence.ts';
import { toSourceError } from '../../../src/agent/standby/errors.ts';
import { FeederService } from '../../../src/agent/standby/feeder-service.ts';
import { PhaseTimer } from '../../../src/agent/standby/phase-timer.ts';
import type { FeederPorts, MonitorPort } from '../../../src/agent/standby/ports.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import type { FeederProcess } from './process.ts';
import { startSession } from './session.ts';

export function startFeeder(feeder: FeederProcess): FeederService {
  const { number, clock, notifier, connection } = feeder;
  const ports: FeederPorts = {
    number,
    clock,
    notifier,
    createTimer: () => new PhaseTimer(clock, () => undefined),
    source: {
      isInDoubt: false,
      setExpectedPosition: () => undefined,
      rememberAddresses: () => undefined,
      withConnection: (calls) => calls(connection).catch((error: unknown) => Promise.reject(toSourceError(error))),
      connect: () => Promise.resolve(connection),
    },
    refreshUsers: () => Promise.resolve(),
    createMonitor: () => createMonitor(feeder),
    startSession: (standby) => startSession(feeder, standby),
    startBase() {
      throw new Error('a base snapshot is not simulated');
    },
  };
  return new FeederService(ports, feeder.killed.signal);
}

/** Polls the source. As the real monitor, it keeps the last answer of a source that is silent. */
function createMonitor(feeder: FeederProcess): MonitorPort {
  const { background, clock, world } = feeder;
  let state: ReturnType<MonitorPort['state']> = {};
  async function poll(): Promise<void> {
    const time = rfc3339(clock.now());
    try {
      const [revision, corruptAlarms, { alarms, others }] = await Promise.all([
        background.call().linearizableRead(),
        listCorruptAlarms(background),
        readFence(background, ''),
      ]);
      const found = { time, revision: String(revision), corruptAlarms, alarms, fencedFor: others };
      state = {
        source: { ...world.env.feeders.source, ...found },
        answering: await world.env.feeders.switch.answering(),
      };
    } catch {
      // No answer is the result.
      state = { ...state, answering: [] };
    }
  }
  return { problem: undefined, state: () => state, reset: () => undefined, poll, run: () => feeder.repeat(poll) };
}
