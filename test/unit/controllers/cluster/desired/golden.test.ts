// Golden pairs: a spec and all its objects. `npm run check -- --write` writes the outputs again.
// Read their diff like code: a changed Pod restarts every member of every cluster.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { parse, stringify } from 'yaml';
import { versionVariables } from '../../../../../src/controllers/cluster/desired/arguments.ts';
import { desiredClaim } from '../../../../../src/controllers/cluster/desired/claim.ts';
import { clusterNameOf, peerURL } from '../../../../../src/controllers/cluster/desired/names.ts';
import { desiredPod, type PodInput } from '../../../../../src/controllers/cluster/desired/pod.ts';
import { desiredMemberService } from '../../../../../src/controllers/cluster/desired/services.ts';
import { withDefaults } from '../../../../../src/crd/defaults.ts';
import {
  joinTicket,
  bootstrapTicket,
  desiredVoidedTicket,
} from '../../../../../src/controllers/cluster/desired/ticket.ts';
import { desiredBudget } from '../../../../../src/controllers/cluster/rules/membership/budget.rule.ts';
import { desiredServices } from '../../../../support/builders/services.ts';
import { expectGolden } from '../../../../support/golden-files.ts';

interface Input extends PodInput {
  readonly members: readonly string[];
  readonly token: string;
}

const folder = import.meta.dirname;
const namesEndingIn = (end: string) =>
  readdirSync(folder)
    .filter((name) => name.endsWith(end))
    .map((name) => name.slice(0, -end.length));

describe('the objects for', () => {
  test.each(namesEndingIn('.in.yaml'))('%s', (name) => {
    const written: Input = parse(readFileSync(join(folder, `${name}.in.yaml`), 'utf8'));
    const spec = withDefaults(written.spec);
    const cluster = clusterNameOf({ metadata: written.cluster, spec }, written.cluster.domain);
    const input = { ...written, spec, cluster };
    const path = join(folder, `${name}.out.yaml`);
    const text = objectsOf(input)
      .map((object) => stringify(object, { lineWidth: 0, aliasDuplicateObjects: false, singleQuote: true }))
      .join('---\n');
    expectGolden(path, text);
  });

  test('each output has its input', () => {
    expect(namesEndingIn('.out.yaml')).toEqual(namesEndingIn('.in.yaml'));
  });
});

function objectsOf(input: Input): readonly object[] {
  const { cluster, member, members, token, spec, version } = input;
  const own = { cluster, member, options: versionVariables(spec, version) };
  const list = members.map((name) => ({ name, peerURL: peerURL(cluster, name) }));
  const budget = desiredBudget({ cluster, voters: members.length });
  return [
    ...(spec.storage.medium === 'Memory' ? [] : [desiredClaim(input)]),
    desiredPod(input),
    bootstrapTicket({ ...own, members: list, token }),
    joinTicket({ ...own, members: list, token }),
    desiredVoidedTicket(own),
    ...desiredServices({ cluster, spec }),
    desiredMemberService(cluster, member),
    ...(budget === undefined ? [] : [budget]),
  ];
}
