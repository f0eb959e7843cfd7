// How often the log has an error that returns again and again.
import { describe, expect, test } from '@jest/globals';
import { KubeError } from '../../../src/errors.ts';
import { createLogDeduplicator, errorLogFields } from '../../../src/process/log.ts';
import { FakeClock } from '../../support/fakes/clock.ts';

describe('a repeated error', () => {
  test('is logged once, and again when its text changes', () => {
    const isNews = createLogDeduplicator(new FakeClock());
    const said = ['down', 'down', 'refused', 'refused', 'down'].map((words) => isNews('lease', words));
    expect(said).toEqual([true, false, true, false, true]);
  });

  test('is logged again after a minute', () => {
    const clock = new FakeClock();
    const isNews = createLogDeduplicator(clock);
    const saidAt: number[] = [];
    for (let second = 0; second <= 120; second += 2) {
      if (isNews('lease', 'down')) saidAt.push(second);
      clock.jump(2_000);
    }
    expect(saidAt).toEqual([0, 60, 120]);
  });

  test('is logged for each kind', () => {
    const isNews = createLogDeduplicator(new FakeClock());
    expect([isNews('Pod', 'down'), isNews('Service', 'down'), isNews('Pod', 'down')]).toEqual([true, true, false]);
  });
});

describe('an error', () => {
  test('of the API server is its message', () => {
    expect(errorLogFields(new KubeError('NotFound', 'not there'))).toEqual({ why: 'not there' });
  });

  test('of the operator keeps its stack', () => {
    const error = new TypeError('a fault');
    expect(errorLogFields(error)).toEqual({ err: error });
  });
});
