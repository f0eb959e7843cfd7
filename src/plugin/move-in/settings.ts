// The settings with which the source members start, from wherever they stand: flags, a script, variables or a file. Pure.
import { parseDocument } from 'yaml';
import { quoteIfUnusual } from '../../values/sentence.ts';
import {
  findDataObject,
  mountedObjectsOf,
  namespaceOf,
  noteIf,
  keyRefOfFile,
  keyRefOfVariable,
  statefulSetPodNames,
  podTemplateSpecOf,
  envFromObjectsOf,
  textAt,
} from './installation.ts';
import type { Container, SourceInstallation, MigrationNote, DataKeyRef, StatefulSet } from './installation.ts';
import { readScript, type Script, type ShellVariables } from './shell.ts';

/** The container, flags and environment with which the etcd to migrate from starts. */
export interface SourceEtcdSettings {
  readonly container: Container;
  /** By the name of the flag. A value can be a password, so only what is parsed is printed. */
  readonly flags: ReadonlyMap<string, string>;
  readonly variables: ShellVariables;
  /** Where the variables come from that a Secret or a ConfigMap supplies. */
  readonly places: ReadonlyMap<string, DataKeyRef>;
  readonly notes: readonly MigrationNote[];
}

/** The container that looks most like etcd. Undefined if none does. */
export function findEtcdContainer(set: StatefulSet): Container | undefined {
  const signs = ({ name, image = '', ports = [], command = [], args = [], env = [] }: Container): number =>
    [
      name === 'etcd',
      /(^|\/)etcd([:@]|$)/.test(image),
      ports.some(({ containerPort }) => containerPort === 2379),
      /listen.client.urls/i.test([...command, ...args, ...env.map((each) => each.name)].join()),
    ].filter(Boolean).length;
  return podTemplateSpecOf(set)
    .containers.filter((each) => signs(each) > 0)
    .sort((a, b) => signs(b) - signs(a))[0];
}

/** Works out the source etcd's flags from its command, start scripts, environment and config file. */
export function sourceSettingsOf(found: SourceInstallation, container: Container): SourceEtcdSettings {
  const { values, places } = environmentOf(found, container);
  const words = [...(container.command ?? []), ...(container.args ?? [])].map((word) =>
    expandKubeVariables(word, values),
  );
  const { variables, commands } = expandStartScripts(found, container, { variables: values, commands: [words] });
  const given = new Map([...flagsOfVariables(variables), ...commands.flatMap(flagsOfCommand)]);
  const { flags, notes } = applyConfigFile(found, container, given);
  const unread = envFromObjectsOf(container).filter((source) => findDataObject(found, source) === undefined);
  const unknown = unread.map(({ kind, name }): MigrationNote => {
    return {
      kind: 'Unknown',
      text: `The variables in the ${kind} ${quoteIfUnusual(name)}: it is missing, or you cannot read it.`,
    };
  });
  return { container, flags, variables, places, notes: [...unknown, ...notes] };
}

/** Expands variables as Kubernetes does: $(NAME) stays if there is no such variable, and $$ is $. */
const expandKubeVariables = (text: string, variables: ShellVariables): string =>
  text.replaceAll(/\$\$|\$\((\w+)\)/g, (whole, name?: string) =>
    name === undefined ? '$' : (variables.get(name) ?? whole),
  );

/** The variables of the container in the first Pod, and where they come from. */
function environmentOf(found: SourceInstallation, container: Container) {
  const [pod = ''] = statefulSetPodNames(found.set);
  const fields = new Map([
    ['metadata.name', pod],
    ['metadata.namespace', namespaceOf(found.set)],
  ]);
  const places = new Map<string, DataKeyRef>(
    envFromObjectsOf(container).flatMap(({ prefix, ...holder }) =>
      Object.keys(findDataObject(found, holder)?.data ?? {}).map(
        (key) => [`${prefix}${key}`, { ...holder, key }] as const,
      ),
    ),
  );
  const values = new Map([...places].map(([name, place]) => [name, textAt(found, place) ?? '']));
  for (const variable of container.env ?? []) {
    const { name, value = '', valueFrom } = variable;
    const place = keyRefOfVariable(variable);
    if (place === undefined) places.delete(name);
    else places.set(name, place);
    const known =
      valueFrom === undefined
        ? expandKubeVariables(value, values)
        : (textAt(found, place) ?? fieldOf(variable, fields));
    values.set(name, known);
  }
  return { values, places };
}

/** The value of a downward API variable. `$(NAME)` if the field is unknown. */
const fieldOf = ({ name, valueFrom }: NonNullable<Container['env']>[number], fields: ShellVariables): string =>
  fields.get(valueFrom?.fieldRef?.fieldPath ?? '') ?? `$(${name})`;

/** Follows `sh -c TEXT` and scripts in mounted files, a few levels deep. */
function expandStartScripts(found: SourceInstallation, container: Container, script: Script, levels = 3): Script {
  let { variables } = script;
  const commands = script.commands.flatMap((words) => {
    const text = levels === 0 ? undefined : scriptOf(found, container, words);
    if (text === undefined) return [words];
    const inner = expandStartScripts(found, container, readScript(text, variables), levels - 1);
    ({ variables } = inner);
    return inner.commands;
  });
  return { variables, commands };
}

/** The text of the script that a command line runs: after `sh -c`, or in a mounted file. */
function scriptOf(found: SourceInstallation, container: Container, words: readonly string[]): string | undefined {
  const shell = words.findIndex((word) => /^(.*\/)?(ba|a|da|z)?sh$|^(source|\.)$/.test(word));
  const rest = words.slice(shell + 1);
  const option = shell < 0 ? -1 : rest.findIndex((word) => /^-[a-z]*c[a-z]*$/.test(word));
  const first = rest.slice(option + 1).find((word) => !word.startsWith('-'));
  return option >= 0 || first === undefined ? first : textAt(found, keyRefOfFile(found, container, first));
}

/** Converts `ETCD_*` environment variables to flag names and values. */
const flagsOfVariables = (variables: ShellVariables): (readonly [string, string])[] =>
  [...variables]
    .filter(([name, value]) => name.startsWith('ETCD_') && value !== '')
    .map(([name, value]) => [name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'), value]);

/** The etcd flags in a command line. Without a program, the words are for the entrypoint of the image. */
function flagsOfCommand(words: readonly string[]): (readonly [string, string])[] {
  const program = words.findIndex((word) => /^(\S*\/)?etcd$/.test(word));
  if (program < 0 && words[0]?.startsWith('-') !== true) return [];
  return words.flatMap((word, index) => {
    const [, name, value] = (index > program ? /^--?([a-z][a-z0-9-]*)(?:=([^]*))?$/.exec(word) : null) ?? [];
    const next = words[index + 1] ?? '--';
    return name === undefined ? [] : [[name, value ?? (/^--|^-[a-z]/.test(next) ? 'true' : next)] as const];
  });
}

/**
 * The flags with the config file applied. With --config-file, etcd ignores all other flags and variables. Bitnami's image and etcd-druid find their file
 * without this flag.
 */
function applyConfigFile(found: SourceInstallation, container: Container, given: SourceEtcdSettings['flags']) {
  const path = given.get('config-file');
  if (path === undefined)
    return { flags: new Map([...given, ...(flagsOfFile(defaultConfigFile(found)) ?? [])]), notes: [] };
  const flags = flagsOfFile(textAt(found, keyRefOfFile(found, container, path)));
  const text =
    'The settings in the file of --config-file: no ConfigMap or Secret that you can read has it as YAML. Compare spec.etcd and spec.tls with this file.';
  return { flags: flags ?? given, notes: noteIf(flags === undefined, 'Unknown', text) };
}

/** The text of a mounted etcd config file with a usual name, such as `etcd.conf.yaml`. */
const defaultConfigFile = (found: SourceInstallation): string | undefined =>
  mountedObjectsOf(found.set)
    .flatMap((holder) => Object.entries(findDataObject(found, holder)?.data ?? {}))
    .find(([key]) => /^etcd(\.conf)?\.ya?ml$/.test(key))?.[1];

/** Parses an etcd YAML config file to flags. Undefined if it is invalid. */
function flagsOfFile(text: string | undefined): SourceEtcdSettings['flags'] | undefined {
  const document = parseDocument(text ?? '');
  const content: unknown = document.errors.length === 0 ? document.toJS() : undefined;
  if (typeof content !== 'object' || content === null) return undefined;
  const all = [...Object.entries(content), ...Object.entries(Object(Object(content)['client-transport-security']))];
  return new Map(
    all.flatMap(([name, value]) => (typeof value === 'object' || value === '' ? [] : [[name, String(value)]])),
  );
}

export const isFlagOn = ({ flags }: SourceEtcdSettings, name: string): boolean =>
  /^(1|t|true)$/i.test(flags.get(name) ?? '');

/** Where etcd listens for other Pods. A member can have a second listener for its own Pod. */
export function listenerOf(
  { flags }: SourceEtcdSettings,
  flag: string,
): { readonly scheme: string; readonly port: number } | undefined {
  const urls = (flags.get(flag) ?? '').split(',').map((url) => url.trim());
  const url = urls.find((each) => !/\/\/(127\.|localhost|\[::1\])/.test(each)) ?? '';
  const [, scheme, port] = /^(https?):\/\/.*:(\d+)\/?$/.exec(url) ?? [];
  return scheme === undefined ? undefined : { scheme, port: Number(port) };
}

/** The scheme and port on which the source etcd serves clients. */
export function clientListener(settings: SourceEtcdSettings): { readonly scheme: string; readonly port: number } {
  const { flags, container } = settings;
  const scheme = flags.has('cert-file') || isFlagOn(settings, 'auto-tls') ? 'https' : 'http';
  const port = container.ports?.find(({ name }) => name?.includes('client'))?.containerPort ?? 2379;
  return listenerOf(settings, 'listen-client-urls') ?? { scheme, port };
}
