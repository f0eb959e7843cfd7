// Which tests a run takes, and which programs are built for them.
import { describe, expect, test } from '@jest/globals';
import { chosenKubernetes, minorOf } from '../../../../tools/build/kubernetes.mjs';
import { selectTests, otherKubernetesVersions, wantedKubernetes } from '../../../../tools/testing/selection.ts';
import { contractTests, parseTestTags, type ContractTest } from '../../../../tools/testing/contract.ts';
import { parseTestOptions } from '../../../../tools/testing/options.ts';
import { formatSkipped } from '../../../../tools/testing/requirements.ts';
import { filesOfCheck, unitTests } from '../../../../tools/testing/unit.ts';
import { cloudScenarios, scenarios } from '../../../e2e/scenarios.ts';

const existing = { operator: 'r/o:1', writer: 'r/w:1' };
const contract: readonly ContractTest[] = [
  { file: 'test/contract/packaging/chart.test.ts', level: 'smoke', builds: ['helm'] },
  { file: 'test/contract/etcd/etcd-3.4.test.ts', level: 'full', builds: ['etcd-3.4'] },
];
const namesOf = (found: readonly { name: string }[]) => found.map(({ name }) => name);

describe('npm test', () => {
  test('takes the level smoke', () => {
    const { files, scenarios: chosen } = selectTests({}, contract);
    expect(files).toEqual(['test/contract/packaging/chart.test.ts']);
    expect(chosen).toEqual(scenarios.filter(({ level }) => level === 'smoke'));
  });

  test('takes the files of the check, and with --core every test that needs no server', () => {
    const files = unitTests.map(({ file }) => file);
    expect(selectTests({}, contract).unitFiles).toEqual(filesOfCheck(files));
    const { unitFiles, steps, scenarios: chosen } = selectTests({ core: true }, contract);
    expect([unitFiles, steps.at(-1)]).toEqual([files, 'mutants']);
    expect(namesOf(chosen)).toContain('operator-upgrade-with-agents');
  });

  test.each([
    ['a unit test', 'planner', false],
    ['a test with an API server', 'crd-changes', false],
    ['the test of the local cluster', 'local-cluster', true],
    ['a scenario', 'create-3-7', true],
  ])('asks for root only if nodes run: %s', async (_, only, localCluster) => {
    expect(selectTests({ only: [only] }, await contractTests())).toMatchObject({ localCluster });
  });

  test.each<[object, string, string, string[]]>([
    [{}, '', '1.34', []],
    [{ only: ['crd'] }, '', '1.34', []],
    [{ core: true }, '', '1.38', []],
    [{ extended: true }, '', '1.38', ['1.30']],
    [{ extended: true }, '1.34', '1.34', ['1.30']],
    [{ all: true }, '', '1.38', ['1.30', '1.34']],
    [{ only: ['crd'], all: true }, '', '1.38', ['1.30', '1.34']],
  ])('with %j and the variable "%s" runs on Kubernetes %s, and repeats on %j', (options, variable, first, others) => {
    const chosen = chosenKubernetes(wantedKubernetes(options, variable), true);
    expect([chosen, ...otherKubernetesVersions(options, chosen)].map(minorOf)).toEqual([first, ...others]);
  });

  test('repeats the tests of the API server on other versions, and those with @once only with --all', async () => {
    const tests = await contractTests();
    const crd = 'test/contract/crd/crd-changes.test.ts';
    const once = 'test/contract/packaging/package.test.ts';
    const repeated = (all: boolean) =>
      selectTests({ extended: true, all }, tests).repeats[0]?.files.filter((file) => [crd, once].includes(file));
    expect([repeated(false), repeated(true)]).toEqual([[crd], [crd, once]]);
  });

  test('takes every level but full with --extended', async () => {
    const tests = await contractTests();
    const { files, scenarios: chosen } = selectTests(parseTestOptions(['--extended']), tests);
    expect(files).toEqual(tests.filter(({ level }) => level !== 'full').map(({ file }) => file));
    expect(chosen).toEqual(scenarios.filter(({ level }) => level !== 'full'));
  });

  test('takes only the scenarios of the profile cloud, in its order, and builds kube-router only for it', () => {
    const { steps, files, scenarios: chosen, builds } = selectTests({ profile: 'cloud' }, contract);
    expect([steps, files, namesOf(chosen)]).toEqual([[], [], namesOf(cloudScenarios)]);
    expect(builds).toContain('kube-router');
    expect(selectTests({ all: true }, contract).builds).not.toContain('kube-router');
  });

  test('takes any scenario by its name with the profile cloud', () => {
    expect(namesOf(selectTests({ profile: 'cloud', only: ['e2e:resize'] }, contract).scenarios)).toEqual(['resize']);
  });

  test('takes everything with --all', () => {
    const { files, scenarios: chosen } = selectTests({ all: true }, contract);
    expect([files.length, chosen]).toEqual([2, scenarios]);
  });

  test('finds a name at any level', () => {
    expect(selectTests({ only: ['etcd-3.4'] }, contract).files).toEqual(['test/contract/etcd/etcd-3.4.test.ts']);
    expect(namesOf(selectTests({ only: ['create-3-7'] }, contract).scenarios)).toEqual(['create-3-7']);
  });

  test('builds only what the chosen tests need', () => {
    expect(selectTests({ only: ['etcd-3.4'] }, contract).builds).toEqual(['etcd-3.4']);
    expect(selectTests({ only: ['planner'] }, contract).builds).toEqual([]);
    const { builds } = selectTests({ only: ['create-3-7'] }, contract);
    expect(builds).toEqual(expect.arrayContaining(['kubernetes', 'etcd-3.6', 'etcd-3.7']));
    expect(builds).not.toContain('etcd-3.4');
  });

  test('lists what needs nodes or their processes as not run on a cluster that is not ours, and takes the others', () => {
    const { scenarios: chosen, notRun, builds } = selectTests({ existing, all: true }, contract);
    // Of the group `nodes`, with `onlyLocal`, and neither.
    expect(['drain', 'power-cut', 'scale'].map((name) => notRun.includes(name))).toEqual([true, true, false]);
    expect([...notRun, ...chosen.map(({ name }) => name)].sort()).toEqual(scenarios.map(({ name }) => name).sort());
    expect(chosen.filter(({ group, onlyLocal }) => group === 'nodes' || onlyLocal)).toEqual([]);
    expect(builds).toEqual(['etcd-3.4', 'helm']);
  });

  test('needs no root on a cluster that is not ours, and lists the test of the local cluster as not run', async () => {
    const { files, notRun, localCluster } = selectTests({ existing, all: true }, await contractTests());
    const file = 'test/contract/packaging/local-cluster.test.ts';
    expect([localCluster, files.includes(file), notRun.includes(file)]).toEqual([false, false, true]);
  });
});

describe('a contract test', () => {
  test('says in its first comment which level it has and what it needs', async () => {
    expect((await contractTests()).length).toBeGreaterThan(0);
    const comment = '/**\n * Words.\n *\n * @level full\n * @builds helm, etcd-3.6\n */\n';
    expect(parseTestTags(comment, 'a.test.ts')).toEqual({
      level: 'full',
      builds: ['etcd-3.6', 'helm'],
      needs: [],
      once: false,
    });
  });

  test.each([
    ['/** Words. */', 'a.test.ts: its first comment needs @level with one of smoke, core, extended, full'],
    ['/**\n * @level core\n * @builds etcd-2.0\n */', 'a.test.ts: there is no build etcd-2.0'],
  ])('without that is refused: %j', (source, words) => {
    expect(() => parseTestTags(source, 'a.test.ts')).toThrow(words);
  });
});

describe('a machine that lacks something', () => {
  const all = {
    linux: true,
    root: true,
    go: true,
    apt: true,
    nodes: true,
    micromamba: true,
    ipv6: true,
    loop: true,
    compiled: [],
  };
  const tests: readonly ContractTest[] = [
    { file: 'plain', level: 'smoke', builds: [] },
    { file: 'compiled', level: 'smoke', builds: ['helm'] },
    { file: 'mounts', level: 'smoke', builds: [], needs: ['root'] },
  ];

  test.each([
    ['nothing', {}, ['plain', 'compiled', 'mounts'], []],
    ['root', { root: false }, ['plain', 'compiled'], [/^skipped, needs root: mounts, .*restore-beside/]],
    ['Go', { go: false, compiled: ['helm'] as const }, ['plain', 'mounts'], [/^skipped, needs Go: compiled/]],
    ['Linux', { linux: false }, [], [/^skipped, needs Linux: plain, compiled, mounts, /]],
  ])('without %s, runs what it can and names the rest', (_, lacking, files, lines) => {
    const choice = selectTests({}, tests, { ...all, ...lacking });
    expect(choice.files).toEqual(files);
    expect(formatSkipped(choice.skipped)).toEqual(lines.map((line) => expect.stringMatching(line)));
  });

  test('without root, asks for no local cluster and builds nothing for it', () => {
    expect(selectTests({}, tests, { ...all, root: false })).toMatchObject({ localCluster: false, builds: ['helm'] });
  });
});
