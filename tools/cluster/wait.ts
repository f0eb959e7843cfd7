// Polls for a state that nothing announces, until a deadline; then says what was missing.
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../src/errors.ts';

const pollIntervalMs = 100;

/**
 * Polls until `probe` returns a value. A probe that throws means "not yet", and its message is reported at the
 * deadline.
 */
export async function until<T>(what: string, seconds: number, probe: () => Promise<T | undefined>): Promise<T> {
  const deadline = Date.now() + seconds * 1000;
  for (;;) {
    const attempt = await probe().then(
      (value) => ({ value, why: 'not yet' }),
      (error: unknown) => ({ value: undefined, why: errorMessage(error) }),
    );
    if (attempt.value !== undefined) return attempt.value;
    if (Date.now() > deadline) throw new Error(`waited ${seconds} s for ${what}: ${attempt.why}`);
    await sleep(pollIntervalMs);
  }
}
