// What somebody has probably meant by a word with a typo. Pure.
import { diff } from 'node:util';

/** The most characters to insert and delete. A wrong or swapped character takes two. */
const maxEdits = 2;

/** The sentence that names the known words which begin with this one, or else the most similar ones. */
export function suggestionFor(word: string, known: readonly string[]): string | undefined {
  const longer = known.filter((each) => word.replace(/^-+/, '').length > 1 && each.startsWith(word));
  const edits = known.map((each) => editsBetween(word, each));
  const fewest = Math.min(maxEdits, ...edits);
  const meant = longer.length > 0 ? longer : known.filter((_, index) => edits[index] === fewest);
  return meant.length === 0 ? undefined : `Did you mean ${meant.join(' or ')}?`;
}

const editsBetween = (a: string, b: string): number =>
  Math.abs(a.length - b.length) > maxEdits ? Infinity : diff(a, b).filter(([change]) => change !== 0).length;
