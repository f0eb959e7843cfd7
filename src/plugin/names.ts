// The three ways to name an object on the command line: NAME, KIND/NAME and NAMESPACE/NAME. Pure.
import { group, shortNames } from '../crd/kinds.ts';
import { isNamespaceName } from '../crd/schema/patterns.ts';
import type { Kind, KubeObject } from '../kube/objects.ts';
import { quoteIfUnusual } from '../values/sentence.ts';
import { CliError, nameArgument } from './kubectl.ts';

/** Which of our kinds a word means to kubectl: in any case, singular, plural or short, and with or without the group. */
function kindCalled(word: string): string | undefined {
  const [resource = '', ...rest] = word.toLowerCase().split('.');
  if (!['', group, `v1alpha1.${group}`].includes(rest.join('.'))) return undefined;
  const isMeant = ([kind, short]: [string, string]) =>
    [kind.toLowerCase(), `${kind.toLowerCase()}s`, short].includes(resource);
  return Object.entries(shortNames).find(isMeant)?.[0];
}

interface ObjectReference {
  readonly kind?: string;
  readonly namespace?: string;
  /** Not validated. */
  readonly name: string;
}

/** Splits a word at its slash. A kind goes before a namespace of the same name. */
export function parseReference(word: string): ObjectReference {
  const [, first = '', name = ''] = /^([^/]+)\/([^/]+)$/.exec(word) ?? [];
  const kind = kindCalled(first);
  if (kind !== undefined) return { kind, name };
  return isNamespaceName(first) ? { namespace: first, name } : { name: word };
}

/**
 * The name in `NAME` or `KIND/NAME`, as an argument of kubectl. Throws a CliError for another kind, and for a
 * namespace: only the first argument can have one, and that has become --namespace before a command runs.
 */
export function nameOf(word: string, { kind: expected }: Kind<KubeObject>): string {
  const { kind, name } = parseReference(word);
  if (kind === undefined) return nameArgument(word);
  if (kind === expected) return nameArgument(name);
  throw new CliError(`${quoteIfUnusual(word)} is an ${kind}. This needs an ${expected}.`);
}
