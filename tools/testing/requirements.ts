// What tests need of the machine, and the reason to skip a test where that is missing. Pure.
import type { BuildName } from '../build/catalog.mjs';

/** What a test may require of the machine. `nodes` means that it can run a local cluster. */
export const requirements = ['nodes', 'root', 'go', 'apt', 'micromamba', 'ipv6', 'loop'] as const;
/** Something that a test requires of the machine, such as root or Go. */
export type Requirement = (typeof requirements)[number];

/** Which requirements of tests this machine meets, and which binaries it must compile. */
export interface Capabilities extends Readonly<Record<Requirement, boolean>> {
  readonly linux: boolean;
  /** Programs that cannot be downloaded on this machine, so Go must compile them. */
  readonly compiled: readonly BuildName[];
}

/** The binaries and machine requirements that one test needs. */
export interface TestNeeds {
  readonly builds: readonly BuildName[];
  readonly needs?: readonly Requirement[];
}

/** The wording of each machine requirement in the message about a skipped test. */
const requirementDescriptions: Readonly<Record<Requirement, string>> = {
  root: 'root',
  nodes: 'the programs of a local cluster, which apt-get installs',
  go: 'Go',
  apt: 'apt-get',
  micromamba: 'micromamba, on x86-64',
  ipv6: 'a kernel with IPv6',
  loop: 'a kernel with loop devices and XFS',
};

/** Why this machine must skip a contract test or a scenario. Undefined if it can run. */
export function skipReason({ builds, needs = [] }: TestNeeds, machine: Capabilities): string | undefined {
  if (!machine.linux) return 'needs Linux';
  const implied: readonly Requirement[] = [
    ...(needs.includes('nodes') ? (['root'] as const) : []),
    ...(builds.some((name) => machine.compiled.includes(name)) ? (['go'] as const) : []),
  ];
  const missing = [...new Set([...implied, ...needs])].filter((requirement) => !machine[requirement]);
  return missing.length === 0
    ? undefined
    : `needs ${missing.map((each) => requirementDescriptions[each]).join(' and ')}`;
}

/** A test that this machine cannot run, with the reason. */
export interface SkippedTest {
  readonly name: string;
  readonly reason: string;
}

/** Lists the skipped tests, with one line for each reason. */
export const formatSkipped = (skipped: readonly SkippedTest[]): readonly string[] =>
  [...Map.groupBy(skipped, ({ reason }) => reason)].map(
    ([reason, tests]) => `skipped, ${reason}: ${tests.map(({ name }) => name).join(', ')}`,
  );
