// Passwords and private keys are in Secrets only: not in an object, an Event, a log or a dump.
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { findLeakedSecrets } from '../leaked-secrets.ts';
import { saveDiagnostics } from './diagnostics.ts';
import { assertInvariant } from './failures.ts';
import { secretKind } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';

/**
 * The diagnostics files that must exist and mention the scenario's namespace. Otherwise the search for leaked secrets
 * would prove nothing.
 */
const requiredFiles = [
  /^objects\.yaml$/,
  /^describe\.txt$/,
  /^dump-.*\.json$/,
  /^explain-.*\.txt$/,
  /^etcd-operator-.*\.log$/,
];

/** Asserts that no password or private key of the namespace's Secrets is in an object, Event, log or dump. */
export async function expectNoSecretLeaks(run: ScenarioRun): Promise<void> {
  const found = await run.api.list(secretKind, { namespace: run.namespace });
  const folder = await saveDiagnostics(run, `secrets-of-${run.namespace}`, 'no error');
  const files = await readdir(folder);
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
  for (const [index, text] of texts.entries()) {
    const leaked = findLeakedSecrets(text, found);
    assertInvariant(leaked.length === 0, `${join(folder, files[index] ?? '')} has the secrets ${leaked.join()}`);
  }
  const whole = files.filter((_, index) => texts[index]?.includes(run.namespace));
  const missing = requiredFiles.filter((name) => !whole.some((file) => name.test(file)));
  assertInvariant(missing.length === 0, `nothing about the cluster is in ${missing.join(', ')}`);
  await rm(folder, { recursive: true });
  run.logProgress(`no password and no key of ${String(found.length)} Secrets is in ${String(files.length)} files`);
}
