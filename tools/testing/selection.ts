// Which tests a run takes, and what they need of the machine.
import { cloudScenarios, scenarios } from '../../test/e2e/scenarios.ts';
import type { Scenario } from '../../test/support/e2e/scenario.ts';
import { buildNames, cloudBuilds, clusterBuilds, versions, type BuildName } from '../build/catalog.mjs';
import { chosenKubernetes, kubernetesVersions, minorOf } from '../build/kubernetes.mjs';
import { staticSteps } from './check.ts';
import type { ContractTest } from './contract.ts';
import { levelOf, type TestOptions } from './options.ts';
import { skipReason, type Capabilities, type SkippedTest, type TestNeeds } from './requirements.ts';
import { matches, takeTests, type ListedTest } from './test-list.ts';
import { filesOfCheck, unitTests } from './unit.ts';

/** The tests that `npm test` runs, those that it leaves out, and the binaries that they need. */
export interface TestSelection {
  /** The names of the steps of `npm run check` that run no tests, and `mutants`. */
  readonly steps: readonly string[];
  /** The files of unit tests and simulations. */
  readonly unitFiles: readonly string[];
  /** The files of contract tests. */
  readonly files: readonly string[];
  readonly scenarios: readonly Scenario[];
  /** Files and scenarios that need the nodes of a local cluster, where the cluster is another one. */
  readonly notRun: readonly string[];
  /** Files and scenarios that this machine cannot run. */
  readonly skipped: readonly SkippedTest[];
  readonly builds: readonly BuildName[];
  readonly localCluster: boolean;
  /** Those of the files that need Kubernetes. */
  readonly ofKubernetes: readonly string[];
  /** The files that run with further versions of Kubernetes, and their programs. */
  readonly repeats: readonly {
    readonly version: string;
    readonly files: readonly string[];
    readonly builds: readonly BuildName[];
  }[];
  /** The values of `--only` that find no test. */
  readonly unmatched: readonly string[];
}

/** Selects the tests of a run. A name finds tests of any level. Without `machine`, no test is skipped. */
export function selectTests(
  options: TestOptions,
  tests: readonly ContractTest[],
  machine?: Capabilities,
): TestSelection {
  const { existing, only = [] } = options;
  const taken = takeTests(options, options.profile === 'cloud' ? listCloudTests() : listTests(options, tests));
  const foundFiles = tests.filter(({ file }) => taken.some(({ name }) => name === file));
  const namesIn = (stage: string) => taken.filter((test) => test.stage === stage).map(({ name }) => name);
  const found = scenariosFor(options).filter(({ name }) => namesIn('e2e').includes(name));
  const notRun = existing === undefined ? [] : needingNodes(foundFiles, found);
  const skipped = machine === undefined ? [] : skippedOn(machine, foundFiles, existing === undefined ? found : []);
  const runs = (name: string): boolean => !notRun.includes(name) && !skipped.some((each) => each.name === name);
  const contract = foundFiles.filter(({ file }) => runs(file));
  const chosen = found.filter(({ name }) => runs(name));
  const needed = new Set([
    ...contract.flatMap(({ builds }) => builds),
    ...chosen.flatMap(({ builds = [] }) => (existing === undefined ? [...clusterBuilds, ...builds] : [])),
  ]);
  const files = namesIn('contract').filter(runs);
  return {
    steps: namesIn('step'),
    unitFiles: namesIn('unit'),
    files,
    scenarios: chosen,
    notRun,
    skipped,
    builds: buildNames.filter((name) => needed.has(name)),
    localCluster: contract.some(startsNodes) || (existing === undefined && chosen.length > 0),
    ofKubernetes: filesOf(contract.filter(needsKubernetes)).filter((file) => files.includes(file)),
    repeats: kubernetesVersions
      .map((version) => ({ version, files: namesIn(minorOf(version)).filter(runs) }))
      .filter((repeat) => repeat.files.length > 0)
      .map((repeat) => ({ ...repeat, builds: buildsOf(contract.filter(({ file }) => repeat.files.includes(file))) })),
    unmatched: only.filter((each) => !taken.some((test) => matches(each, test))),
  };
}

/** All scenarios. With the profile, its own come first, and all have its needs. */
function scenariosFor({ profile }: TestOptions): readonly Scenario[] {
  if (profile === undefined) return scenarios;
  return [...cloudScenarios, ...scenarios.filter((each) => !isOfCloud(each))].map(
    ({ builds = [], needs = [], ...scenario }) => ({
      ...scenario,
      builds: [...builds, ...cloudBuilds],
      needs: [...needs, 'loop'],
    }),
  );
}

const isOfCloud = ({ name }: Scenario): boolean => cloudScenarios.some((each) => each.name === name);

/** The tests that a run with the profile can take: only scenarios. Without `--only`, it takes those of the profile. */
const listCloudTests = (): readonly ListedTest[] =>
  scenariosFor({ profile: 'cloud' }).map((each) => ({
    stage: 'e2e',
    name: each.name,
    level: isOfCloud(each) ? 'smoke' : 'full',
  }));

/** All tests, also those that this machine skips. */
function listTests(options: TestOptions, tests: readonly ContractTest[]): readonly ListedTest[] {
  const repeated = tests
    .filter(needsKubernetes)
    .filter(({ level, once }) => level !== 'full' && (options.all === true || once !== true));
  const minors = otherKubernetesVersions(options, chosenKubernetes(wantedKubernetes(options))).map(minorOf);
  const unitFiles = unitTests.map(({ file }) => file);
  const ofCheck = new Set(filesOfCheck(unitFiles));
  return [
    ...staticSteps().map(({ name }): ListedTest => ({ stage: 'step', name, level: 'smoke' })),
    { stage: 'step', name: 'mutants', level: 'core' },
    ...unitFiles.map((name): ListedTest => ({ stage: 'unit', name, level: ofCheck.has(name) ? 'smoke' : 'core' })),
    ...minors.flatMap((stage) => repeated.map(({ file, level }) => ({ stage, name: file, level }))),
    ...scenarios.map(({ name, level, group }) => ({ stage: 'e2e', name, level, group })),
    ...tests.map(({ file, level }) => ({ stage: 'contract', name: file, level })),
  ];
}

const needsKubernetes = ({ builds }: ContractTest): boolean => builds.includes('kubernetes');

/** The file paths of these contract tests. */
const filesOf = (tests: readonly ContractTest[]): readonly string[] => tests.map(({ file }) => file);

const buildsOf = (tests: readonly ContractTest[]): readonly BuildName[] =>
  buildNames.filter((name) => tests.some(({ builds }) => builds.includes(name)));

/** Whether a contract test starts a local cluster with nodes. */
const startsNodes = ({ needs = [] }: ContractTest): boolean => needs.includes('nodes');

/** The contract tests and scenarios that this machine cannot run, each with the reason. */
function skippedOn(machine: Capabilities, tests: readonly ContractTest[], local: readonly Scenario[]): SkippedTest[] {
  const all: readonly (TestNeeds & { readonly name: string })[] = [
    ...tests.map((test) => ({ ...test, name: test.file })),
    ...local.map(({ name, builds = [], needs = [] }) => ({
      name,
      builds: [...clusterBuilds, ...builds],
      needs: ['nodes', ...needs] as const,
    })),
  ];
  return all.flatMap(({ name, ...needs }) => {
    const reason = skipReason(needs, machine);
    return reason === undefined ? [] : [{ name, reason }];
  });
}

/**
 * The names of the contract tests and scenarios that need a local cluster's nodes, and so cannot run on an existing
 * cluster.
 */
const needingNodes = (tests: readonly ContractTest[], found: readonly Scenario[]): readonly string[] => [
  ...filesOf(tests.filter(startsNodes)),
  ...found.filter(({ group, onlyLocal }) => group === 'nodes' || onlyLocal).map(({ name }) => name),
];

/** ETCD_OPERATOR_KUBERNETES for a run. Unless the user has set it, each level above `smoke` takes the newest version. */
export function wantedKubernetes(
  options: TestOptions,
  variable = process.env['ETCD_OPERATOR_KUBERNETES'] ?? '',
): string {
  return variable === '' && levelOf(options) !== 'smoke' ? versions.kubernetes : variable;
}

/**
 * The versions of Kubernetes for contract tests, besides the one that runs all tests: the oldest with `--extended`, and
 * all with `--all`.
 */
export function otherKubernetesVersions({ extended, all }: TestOptions, chosen: string): readonly string[] {
  const wanted = all === true ? kubernetesVersions : kubernetesVersions.slice(0, extended === true ? 1 : 0);
  return wanted.filter((version) => version !== chosen);
}
