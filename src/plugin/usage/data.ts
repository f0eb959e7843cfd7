// A usage report for a script. The report has names as a terminal shows them, and here they are plain. Pure.
import { unquote } from '../../values/sentence.ts';
import { verdictOf, type UsageResult } from './verdict.ts';

/** What `kubectl etcdc usage --output` prints. */
export function usageData(result: UsageResult): object {
  const { report } = result;
  const { sample } = report;
  return {
    verdict: verdictOf(result),
    ...report,
    prefixes: report.prefixes.map(withPlainNames),
    largestKeys: report.largestKeys.map(withPlainNames),
    rewrittenKeys: report.rewrittenKeys.map(withPlainNames),
    oldKeys: report.oldKeys.map(withPlainNames),
    sample: sample && {
      ...sample,
      prefixes: sample.prefixes.map(withPlainNames),
      keys: sample.keys.map(withPlainNames),
    },
  };
}

/** JSON has no bytes, so a name that is no UTF-8 keeps its codes `\xNN`. In all others, a backslash is `\u{5c}`. */
const withPlainNames = (row: { readonly name: string; readonly writers?: readonly string[] }): object => ({
  ...row,
  name: unquote(row.name),
  ...(row.name.includes('\\x') && { isBinary: true }),
  writers: row.writers?.map(unquote),
});
