/**
 * The commands and the YAML in the documents, on a real kube-apiserver. No operator works there: the test reports what
 * a command waits for.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 * @once
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { pathsByKind, startCrdTestEnv, strictValidation, type CrdTestEnv } from '../../support/environments/crd.ts';
import {
  blocksOf,
  commandsOf,
  pages,
  testedByOf,
  type CodeBlock,
  type Command,
} from '../../support/documents/commands.ts';
import { openShell, type Shell } from '../../support/documents/shell.ts';

let env: CrdTestEnv;
let kubectl = '';
beforeAll(async () => {
  const program = await ensureBinaries(['kubernetes'], (line) => console.log(line));
  kubectl = program('kubernetes', 'kubectl');
  env = await startCrdTestEnv();
  await env.api.create('/api/v1/nodes', { metadata: { name: 'node-1' } });
}, 600_000);
afterAll(() => env.stop());

const shellIn = async (namespace: string): Promise<Shell> =>
  openShell({ kubectl, kubeconfig: await readFile(env.kubeconfig, 'utf8'), namespace });

const ofApi = (block: CodeBlock): readonly Command[] => commandsOf(block).filter((each) => testedByOf(each) === 'api');

const filesOfUsers = [
  'key.txt',
  'password.txt',
  'server.crt',
  'server.key',
  'intermediate.crt',
  'intermediate.key',
  'root.crt',
];

/** The page on users begins with a part of a spec, which no command applies. */
const enableAuthentication = `kubectl patch etcdclusters.etcdoperator.dev etcd --type=merge -p '{"spec":{"auth":{"enabled":true}}}'`;

const applyProductionAsShop = `sed 's/ame: production/ame: shop/' manifests/samples/production.yaml | kubectl apply -f -`;

describe('the commands of', () => {
  // The scenarios `quickstart` and `guide-connect` run the commands of these two.
  const others = pages.filter((page) => page !== 'docs/quickstart.md' && page !== 'docs/connect.md');
  test.each(others.filter((page) => blocksOf(page).some((block) => ofApi(block).length > 0)))('%s', async (page) => {
    const namespace = page.toLowerCase().replaceAll(/[^a-z]+/g, '-');
    await env.api.create('/api/v1/namespaces', { metadata: { name: namespace } });
    await using shell = await shellIn(namespace);
    for (const file of filesOfUsers) await writeFile(join(shell.folder, file), 'made by the user');
    const before = [
      'kubectl apply -f manifests/samples/cluster.yaml',
      reported('etcdclusters/etcd', { clusterID: 'cafe' }),
      ...(page === 'docs/users.md' ? [enableAuthentication] : []),
      ...(page === 'docs/maintenance.md' ? ['kubectl apply -f manifests/samples/production.yaml'] : []),
      ...(page === 'docs/on-call.md' ? [applyProductionAsShop] : []),
    ];
    await shell.run(before.map((text) => ({ text, output: '' })));
    for (const block of blocksOf(page)) {
      const commands = ofApi(block).map(({ text, output }) => ({ output, text: prepared(text, namespace) }));
      if (commands.length > 0) await shell.run(commands);
    }
  });
});

const install = ['-f manifests/namespace.yaml', '-k manifests/rbac', '-k manifests/operator'].map(
  (where) => `kubectl apply --server-side ${where}`,
);

/** Names instead of placeholders. Before a command that waits, the object gets the condition. */
function prepared(text: string, namespace: string): string {
  const named = text.replaceAll('NAMESPACE', namespace).replaceAll('NODE', 'node-1');
  const [, object = '', type = ''] = /^kubectl wait (\S+) --for=condition=(\w+)/.exec(named) ?? [];
  if (/ delete -k manifests\/operator$| set image /.test(text)) return [...install, text].join('\n');
  const [, pod, phase] = /^kubectl wait (pod\/\S+) --for=jsonpath='\{\.status\.phase\}'=(\w+)/.exec(named) ?? [];
  if (pod !== undefined) return `${reported(pod, { phase })}\n${named}`;
  if (object === '') return named;
  const lastTransitionTime = '2026-01-01T00:00:00Z';
  const conditions = [{ type, status: 'True', reason: 'Reported', message: 'By the test.', lastTransitionTime }];
  return `${reported(object, { conditions })}\n${named}`;
}

const reported = (object: string, status: object): string => {
  const patch = JSON.stringify({ status: { observedGeneration: 99, ...status } });
  return `kubectl patch ${object} --subresource=status --type=merge -p '${patch}'`;
};

interface Example {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: object;
  readonly spec?: object;
}

const place = { apiVersion: 'etcdoperator.dev/v1alpha1', metadata: { name: 'example' } };

/** A part of a spec belongs to one of these. */
const wholes: readonly Example[] = [
  { ...place, kind: 'EtcdCluster', spec: { size: 3 } },
  { ...place, kind: 'EtcdOperation', spec: { clusterName: 'etcd', type: 'RecoverQuorum', clusterID: 'cafe' } },
  { ...place, kind: 'EtcdSnapshotSchedule', spec: { clusterName: 'etcd', schedule: '0 2 * * *' } },
];

const served: typeof pathsByKind = { ...pathsByKind, Pod: '/api/v1/namespaces/default/pods' };

/** None for the kinds of others, such as the Prometheus operator. */
function objectsFrom(example: Example): readonly Example[] {
  if (example.kind !== undefined) return served[example.kind] === undefined ? [] : [example];
  return example.spec === undefined
    ? []
    : wholes.map((whole) => ({ ...whole, spec: { ...whole.spec, ...example.spec } }));
}

describe('Kubernetes accepts the YAML in', () => {
  const examples = pages
    .flatMap(blocksOf)
    .filter(({ language }) => language === 'yaml')
    .map(({ page, text }) => ({
      page,
      text,
      documents: parseAllDocuments(text)
        .map((one) => objectsFrom(one.toJS()))
        .filter((objects) => objects.length > 0),
    }))
    .filter(({ documents }) => documents.length > 0);

  test.each(examples)('$page: $text', async ({ documents }) => {
    const create = (object: Example) =>
      env.api.create(`${served[object.kind ?? ''] ?? ''}?dryRun=All&${strictValidation}`, {
        ...object,
        metadata: { ...object.metadata, namespace: 'default' },
      });
    for (const objects of documents) {
      const answers = await Promise.all(objects.map(create));
      expect(answers.map(({ message }) => message)).toContain('');
    }
  });
});
