// The waits and refusals of a RecoverQuorum, followed as a person would, for all states of the members.
import { describe, expect, test } from '@jest/globals';
import {
  permanentRecoveryObstacle,
  recoveryObstacle,
  type RecoveryRequest,
  type SurvivingData,
} from '../../../src/crd/helpers/recovery.ts';

const states = ['intact', 'unwritable', 'away', 'lost', 'WAL', 'Database'] as const;
type State = (typeof states)[number];
const names = ['a', 'b', 'c', 'd', 'e'];

/** The order of the members does not matter. */
const combinations = (size: number, from = 0): readonly (readonly State[])[] =>
  size === 0
    ? [[]]
    : states.slice(from).flatMap((state, at) => combinations(size - 1, from + at).map((rest) => [state, ...rest]));

function dataOf(all: readonly State[]): SurvivingData {
  const inState = (...wanted: readonly State[]) => names.filter((_, at) => wanted.some((state) => state === all[at]));
  const damaged = (['WAL', 'Database'] as const).flatMap((file) => inState(file).map((name) => ({ name, file })));
  const survivors = inState('intact', 'unwritable');
  return { survivors, unwritable: inState('unwritable'), away: inState('away'), lost: inState('lost'), damaged };
}

function requestsFor(size: number): readonly RecoveryRequest[] {
  const members = names.slice(0, size);
  const subsets = members.reduce<string[][]>((all, name) => [...all, ...all.map((some) => [...some, name])], [[]]);
  return [undefined, ...members].flatMap((survivor) => subsets.map((givenUp) => ({ survivor, givenUp })));
}

/** The request that a message advises instead. Undefined if it advises none. */
function advisedBy(message: string, left: SurvivingData, { survivor, givenUp = [] }: RecoveryRequest) {
  const withData = [
    ...left.survivors,
    ...(left.damaged ?? []).filter(({ file }) => file === 'WAL').map(({ name }) => name),
  ];
  if (message.includes('name them in givenUp')) return { survivor, givenUp: [...givenUp, ...left.away] };
  if (message.includes('all but the survivor in givenUp')) {
    const kept = survivor ?? withData.find((name) => !givenUp.includes(name));
    return { survivor, givenUp: names.filter((name) => name !== kept) };
  }
  if (message.includes('Remove the survivor from givenUp'))
    return { survivor, givenUp: givenUp.filter((name) => name !== (survivor ?? withData[0])) };
  expect(message).not.toMatch(/in givenUp|from givenUp/);
  return undefined;
}

/** The answers to a request and to each one that the answer before it advises, up to one that advises none. */
function answersTo(left: SurvivingData, asked: RecoveryRequest, before: readonly string[] = []): readonly string[] {
  const refusal = permanentRecoveryObstacle(left, asked);
  const message = refusal ?? recoveryObstacle(left, asked);
  if (message === undefined) return [...before, 'begins'];
  const next = advisedBy(message, left, asked);
  const answers = [...before, refusal === undefined ? 'waits' : 'refused'];
  return next === undefined || answers.length > 5 ? answers : answersTo(left, next, answers);
}

describe.each([1, 2, 3, 5])('with %i members', (size) => {
  test('a request that follows the advice is never refused, and the advice leads to a recovery', () => {
    const dead = combinations(size).flatMap((all) =>
      requestsFor(size).flatMap((asked) => {
        const [first, ...followed] = answersTo(dataOf(all), asked);
        const isSound = followed.length === 0 || (!followed.includes('refused') && followed.at(-1) === 'begins');
        return isSound ? [] : [JSON.stringify({ all, asked, answers: [first, ...followed] })];
      }),
    );
    expect(dead.slice(0, 5)).toEqual([]);
  });
});
