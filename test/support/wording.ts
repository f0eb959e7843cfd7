// What a program can check in a text of the status. CONTRIBUTING.md has the other habits.

/** The status cuts texts off at this length. */
const longest = 200;

/** Only developers of this project know them: docs/architecture.md defines them. Users read PVC, replacement, new member. */
const houseWords = /\b(claims?|successors?|newcomers?|tickets?|voided|latch(es|ed)?)\b/i;

/** One line for each fault. A command counts as one word, because the field `action` has more room. */
export function faultsIn(text: string): readonly string[] {
  const prose = text.replaceAll(/`[^`]+`/g, 'COMMAND');
  const [word] = houseWords.exec(prose) ?? [];
  return [
    ...(prose.length > longest ? [`more than ${longest} characters: ${text}`] : []),
    ...(word === undefined ? [] : [`users do not know the word "${word}": ${text}`]),
  ];
}
