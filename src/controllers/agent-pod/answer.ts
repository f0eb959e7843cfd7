// Reads what an agent wrote. Pure.
import type { Answer } from '../../agent/protocol/task.ts';
import { jsonIn } from '../../values/json.ts';

/** Parses an agent's termination message. Undefined if the agent has not answered. */
export const answerIn = (message: string | undefined): Answer | undefined => parsed(message, isAnswer);

const isAnswer = (value: object): value is Answer => 'ok' in value;

/** Parses a JSON object that passes the type guard. Undefined if the text is no JSON, or something else. */
export function parsed<T>(text: string | undefined, is: (value: object) => value is T & object): T | undefined {
  const value = jsonIn(text);
  return typeof value === 'object' && value !== null && is(value) ? value : undefined;
}
