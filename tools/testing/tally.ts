// Counts what passed and failed over all stages of a run, and formats it. The last line is for machines as well:
// `N passed, N failed`.

/** The numbers of passed and failed tests. */
export interface TestCount {
  readonly passed: number;
  readonly failed: number;
}

/** The test count of a step that failed as a whole: none passed, one failed. */
export const oneFailure: TestCount = { passed: 0, failed: 1 };

/** Adds up the numbers of passed and failed tests. */
export function sum(counts: readonly TestCount[]): TestCount {
  return counts.reduce((a, b) => ({ passed: a.passed + b.passed, failed: a.failed + b.failed }), {
    passed: 0,
    failed: 0,
  });
}

/** The last line of a test run: `N passed, N failed`. */
export function formatSummary({ passed, failed }: TestCount): string {
  return `${passed} passed, ${failed} failed`;
}

/** The part that we use of what Jest writes with --json. */
export interface JestResult {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
  /** Files that could not be run, so that nobody knows how many tests they hold. */
  readonly numRuntimeErrorTestSuites: number;
  readonly testResults: readonly {
    /** The file. */
    readonly name: string;
    readonly status: string;
    readonly assertionResults: readonly JestAssertion[];
  }[];
}

interface JestAssertion {
  readonly fullName: string;
  readonly status: string;
}

/** Whether a test was skipped with the reason in its name, as test/support/skips.ts does. */
const isSkippedForNeed = ({ fullName, status }: JestAssertion): boolean =>
  status === 'pending' && / \(needs [^()]+\)$/.test(fullName);

/** Every test that was skipped because the machine lacks what it needs, by name. */
export const skippedJestTests = ({ testResults }: Pick<JestResult, 'testResults'>): readonly string[] =>
  testResults.flatMap(({ name, assertionResults }) =>
    assertionResults.filter(isSkippedForNeed).map(({ fullName }) => `skipped: ${relativePath(name)}: ${fullName}`),
  );

/**
 * Counts Jest's results. A skipped test proves nothing, so it counts as failed, unless it names what it needs; so
 * does a file that could not be run.
 */
export function countOfJest(result: JestResult): TestCount {
  const { numFailedTests, numPendingTests, numTodoTests, numRuntimeErrorTestSuites } = result;
  const skipped = numPendingTests - skippedJestTests(result).length;
  return {
    passed: result.numPassedTests,
    failed: numFailedTests + skipped + numTodoTests + numRuntimeErrorTestSuites,
  };
}

/** Every test that counts as failed, and every file that could not be run, by name. */
export function failedJestTests({ testResults }: Pick<JestResult, 'testResults'>): readonly string[] {
  return testResults.flatMap(({ name, status, assertionResults }) => {
    const file = relativePath(name);
    const notPassed = assertionResults.filter((one) => one.status !== 'passed' && !isSkippedForNeed(one));
    if (notPassed.length === 0 && status === 'failed') return [`${file}: could not be run`];
    return notPassed.map((one) => `${file}: ${one.fullName} (${one.status})`);
  });
}

/** The files that have a test that did not pass, or could not be run. */
export const failedJestFiles = ({ testResults }: Pick<JestResult, 'testResults'>): readonly string[] =>
  testResults.filter((one) => failedJestTests({ testResults: [one] }).length > 0).map(({ name }) => relativePath(name));

/** The path of a test file below the checkout. */
export const relativePath = (path: string): string => path.slice(path.lastIndexOf('/test/') + 1);
