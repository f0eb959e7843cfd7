// @ts-check
// The error for a missing prerequisite that a command can't fix itself: shown without a stack, and the exit code is 2.
export class Refusal extends Error {
  /** @override */
  name = 'Refusal';
}

/**
 * The result of the work. A Refusal ends this process.
 * @template T
 * @param {() => T | Promise<T>} work
 * @returns {Promise<T>}
 */
export async function orRefuse(work) {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    console.error(error.message);
    return process.exit(2);
  }
}
