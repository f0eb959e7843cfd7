// The program behind `npm test`: check, contract tests, end-to-end tests; every stage, also after one that failed.
import { errorMessage } from '../../src/errors.ts';
import { ensurePrograms } from '../build/binaries.ts';
import { buildNames, checkout } from '../build/catalog.mjs';
import { hasPrebuilt } from '../build/conda.mjs';
import { availableKubernetes, chosenKubernetes, minorOf } from '../build/kubernetes.mjs';
import { kubernetesRecipe, needsGo, recipeOf } from '../build/recipe.mjs';
import { checkMachine, machineCapabilities } from '../preflight/machine.mjs';
import { orRefuse } from '../preflight/refusal.mjs';
import { checkSteps } from '../testing/check.ts';
import { selectTests, otherKubernetesVersions, type TestSelection } from '../testing/selection.ts';
import { contractTests } from '../testing/contract.ts';
import { runE2e } from '../testing/e2e.ts';
import { runMutants } from '../testing/mutants.ts';
import { parseTestOptions, type TestOptions } from '../testing/options.ts';
import { runJest } from '../testing/programs.ts';
import { formatSkipped, type Capabilities, type SkippedTest } from '../testing/requirements.ts';
import { runSteps, type Step, type Steps } from '../testing/stage.ts';
import { formatSummary } from '../testing/tally.ts';

const printLine = (line: string) => console.log(line);
// The end of a parent that reads our lines must not hide how it ended.
process.stdout.on('error', () => undefined);
/** The parsed command line of `npm test`. */
const options = parseArgsOrExit(process.argv.slice(2));
// As in `npm run check`.
if (options.all !== true && options.extended !== true && options.only === undefined) process.env['WORLDS'] ??= 'few';
const { steps: chosenSteps, skipped } = await orRefuse(() => prepare(options));
/** The numbers of passed and failed tests over all steps of `npm test`. */
const stepCounts = await runSteps(chosenSteps, printLine);
formatSkipped(skipped).forEach(printLine);
/** The final numbers of passed and failed tests. In CI a skipped test counts as failed: CI must not pass with fewer tests. */
const total = { ...stepCounts, failed: stepCounts.failed + (process.env['CI'] === 'true' ? skipped.length : 0) };
if (total.passed + total.failed === 0)
  console.error(`no test that can run here has "${options.only}" in its file or name`);
printLine(formatSummary(total));
process.exitCode = total.failed > 0 || total.passed === 0 ? 1 : 0;

/** Detects what this machine offers to tests, such as root, Go and micromamba, and which binaries it must compile. */
function capabilities(): Capabilities {
  const compiled = buildNames.filter((name) => needsGo(recipeOf(name)));
  return { ...machineCapabilities(), micromamba: hasPrebuilt(), compiled };
}

/** Selects the tests, and installs or builds what they need before any of them waits with a deadline. Resolves to the steps and the skipped tests. */
async function prepare(options: TestOptions): Promise<{ steps: Steps; skipped: readonly SkippedTest[] }> {
  const machine = capabilities();
  const choice = selectTests(options, await contractTests(), machine);
  const wanted = choice.repeated.length === 0 ? [] : otherKubernetesVersions(options, chosenKubernetes());
  const available = availableKubernetes(machine.micromamba).filter(
    (one) => machine.go || !needsGo(kubernetesRecipe(one)),
  );
  const others = wanted.filter((version) => available.includes(version));
  const recipes = [...choice.builds.map((name) => recipeOf(name)), ...others.map(kubernetesRecipe)];
  const kubectl = options.existing !== undefined && choice.scenarios.length > 0;
  const installDebianPackages = checkMachine({ localCluster: choice.localCluster, kubectl, recipes }, 'test');
  installDebianPackages();
  await ensurePrograms(recipes, printLine);
  // A scenario that lacks something fails later by itself, and all other tests still run.
  for (const scenario of choice.scenarios)
    await scenario.prepare?.(printLine).catch((error) => printLine(String(error)));
  for (const name of choice.notRun) printLine(`not run: ${name} (needs the nodes of a local cluster)`);
  const skippedVersions = wanted
    .filter((version) => !others.includes(version))
    .map((version) => ({
      name: `contract tests with Kubernetes ${version}`,
      reason: machine.micromamba ? 'needs Go' : 'needs micromamba, on x86-64',
    }));
  return { steps: buildSteps(options, choice, others), skipped: [...choice.skipped, ...skippedVersions] };
}

/** The steps of `npm test` for the selected tests, in order: checks, mutants, contract tests, end-to-end tests, other Kubernetes versions. */
function buildSteps(options: TestOptions, choice: TestSelection, others: readonly string[]): Steps {
  const { only, all } = options;
  const repeat = (version: string) =>
    contractSteps(`on ${minorOf(version)}`, choice.repeated, { ETCD_OPERATOR_KUBERNETES: version });
  const e2e: Step = { name: 'e2e', run: () => runE2e(options, choice, printLine) };
  // Nothing runs beside the scenarios: they check deadlines, and two local clusters keep two cores busy.
  const rest: Steps = [choice.scenarios.length > 0 ? [e2e] : [], ...others.map(repeat)];
  if (only !== undefined) {
    const named = ['--passWithNoTests', '--testPathPatterns', unitTestsWith(only), ...choice.files.map(escapeRegExp)];
    return [{ name: 'files', run: () => runJest([], named) }, ...rest];
  }
  const mutants: Step = { name: 'mutants', run: () => runMutants({}, printLine) };
  // Side by side, because tests of etcd mostly wait, and API servers mostly work.
  const without = choice.files.filter((file) => !choice.ofKubernetes.includes(file));
  const contracts = [
    contractSteps('contract', without),
    contractSteps(`on ${minorOf(chosenKubernetes())}`, choice.ofKubernetes),
  ];
  return [...checkSteps(false), ...(all === true ? [mutants] : []), contracts.flat(), ...rest];
}

/** The step that runs these contract tests. None without files: Jest would then run all tests. */
function contractSteps(name: string, files: readonly string[], env: NodeJS.ProcessEnv = {}): Step[] {
  const run = () => runJest(files, ['--maxWorkers=3', '--runTestsByPath'], env);
  return files.length === 0 ? [] : [{ name, run }];
}

/** A path pattern for the tests outside test/contract with this name. The checkout's own path must not match. */
function unitTestsWith(name: string): string {
  return `${escapeRegExp(checkout)}(?=test/(?!contract/)).*${escapeRegExp(name)}`;
}

function escapeRegExp(text: string): string {
  return text.replace(/[^\w/-]/g, '\\$&');
}

/** Parses the arguments of `npm test`. Prints the error and exits with 2 if one is invalid. */
function parseArgsOrExit(args: readonly string[]): TestOptions {
  try {
    return parseTestOptions(args);
  } catch (error) {
    console.error(`${errorMessage(error)}\nSee npm test -- --help`);
    return process.exit(2);
  }
}
