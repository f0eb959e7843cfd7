// Runs the commands of the documents as they are, in bash, with kubectl and the plugin in a namespace of its own.
import { execFile } from 'node:child_process';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { checkout } from '../../../tools/build/catalog.mjs';
import { writeScript } from '../../../tools/build/plugin.ts';
import type { Command } from './commands.ts';

/** Runs documented commands in bash, in a temporary folder, and checks their output against the documentation. */
export interface Shell extends AsyncDisposable {
  /** Has the folder `manifests`, as a checkout. */
  readonly folder: string;
  /** Resolves to the output, with stderr. Throws if a command fails, or if the output lacks what the document shows. */
  run(commands: readonly Command[]): Promise<string>;
}

/** The kubectl, kubeconfig and namespace with which documented commands are run. */
export interface ShellOptions {
  /** The path of the program. */
  readonly kubectl: string;
  /** The content of a kubeconfig with one context. */
  readonly kubeconfig: string;
  readonly namespace: string;
}

/**
 * Prepares a temporary folder and a kubeconfig for one namespace, and returns a runner for documented commands in bash.
 */
export async function openShell({ kubectl, kubeconfig, namespace }: ShellOptions): Promise<Shell> {
  const folder = await mkdtemp(join(tmpdir(), 'documents-'));
  await symlink(join(checkout, 'manifests'), join(folder, 'manifests'));
  const KUBECONFIG = join(folder, 'kubeconfig');
  await writeFile(KUBECONFIG, kubeconfigWithNamespace(kubeconfig, namespace), { mode: 0o600 });
  await writeScript(join(folder, 'kubectl-etcdc'), `exec "${process.execPath}" "${checkout}src/plugin/main.ts" "$@"`);
  const PATH = [folder, dirname(kubectl), process.env['PATH'] ?? ''].join(delimiter);
  const bash = (script: string) =>
    new Promise<string>((resolve, reject) => {
      const options = {
        cwd: folder,
        env: { PATH, KUBECONFIG, HOME: folder, NODE_COMPILE_CACHE: join(folder, 'compiled') },
      };
      execFile('bash', ['-euo', 'pipefail', '-c', `exec 2>&1\n${script}`], options, (error, output) => {
        if (error === null) resolve(output);
        else reject(new Error(`${script}\nends with code ${String(error.code)}:\n${output}`));
      });
    });
  return {
    folder,
    async run(commands) {
      const output = await bash(commands.map(({ text }) => withoutWatchFlag(text)).join('\n'));
      const missing = commands.map(firstLine).filter((line) => !collapseSpaces(output).includes(line));
      if (missing.length > 0) throw new Error(`the output lacks "${missing.join('" and "')}":\n${output}`);
      return output;
    },
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true }),
  };
}

/** Returns a kubeconfig's text with this namespace set in every context. */
function kubeconfigWithNamespace(kubeconfig: string, namespace: string): string {
  const { contexts, ...others }: { readonly contexts: readonly { readonly context: object }[] } = parse(kubeconfig);
  return stringify({
    ...others,
    contexts: contexts.map((one) => ({ ...one, context: { ...one.context, namespace } })),
  });
}

/** Removes a trailing `-w` from a kubectl command, which would otherwise run until a user ends it. */
const withoutWatchFlag = (text: string): string => text.replace(/ -w$/gm, '');

/**
 * The first line of a command's documented output, which has headings or an answer. Tests compare only this: later
 * lines have varying names and times.
 */
const firstLine = ({ output }: Command): string => collapseSpaces(output.split('\n')[0] ?? '');

const collapseSpaces = (text: string): string => text.replaceAll(/ +/g, ' ');
