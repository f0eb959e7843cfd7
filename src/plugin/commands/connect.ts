// How a person or an application connects: to an EtcdCluster, or as an EtcdUser.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { printableLines } from '../../values/printable.ts';
import { listed, quoted } from '../../values/sentence.ts';
import { clusterKind, userKind, type Call, type Command } from '../command.ts';
import { environmentForm, goForm, nodeForm, shellForm } from '../connect/forms.ts';
import { wayOfCluster, wayOfUser, type Way } from '../connect/way.ts';
import { Complaint, nameArgument } from '../kubectl.ts';

export const connect: Command = {
  usage: 'NAME',
  does: 'Shows how to connect to an EtcdCluster, or as an EtcdUser',
  words: [1, 1],
  options: {
    user: { type: 'string', does: 'for an EtcdCluster: root, or a user of auth.users. Default: the first one' },
    address: { type: 'string', does: 'another URL of the cluster, such as https://localhost:2379' },
    only: { type: 'string', does: 'one form, without other text: etcdctl, env, go or node' },
  },
  async run(call) {
    const only = textOf(call, 'only');
    if (only !== undefined && !forms.some(({ name }) => name === only))
      throw new Complaint(`--only must be one of ${listed(forms.map(({ name }) => name))}.`);
    const way = withAddress(await wayOf(call), textOf(call, 'address'));
    const place = ['context', 'kubeconfig', 'as'].flatMap((option) =>
      textOf(call, option) === undefined ? [] : `--${option}=${textOf(call, option) ?? ''}`,
    );
    const lines = forms.find(({ name }) => name === only)?.lines(way, place) ?? everything(way, place);
    call.say(printableLines(lines));
  },
};

function textOf({ options }: Call, option: string): string | undefined {
  const value = options[option];
  return typeof value === 'string' ? value : undefined;
}

const forms = [
  {
    name: 'etcdctl',
    heading: 'etcdctl: in bash or zsh, where the address is reachable. Then run, for example: ctl get KEY',
    lines: shellForm,
  },
  { name: 'env', heading: 'The environment: in the spec of a Pod. etcdctl needs nothing else', lines: environmentForm },
  { name: 'go', heading: 'Go: in this environment', lines: goForm },
  { name: 'node', heading: 'Node: in this environment, with the package etcd3', lines: nodeForm },
] as const;

const everything = (way: Way, place: readonly string[]): readonly string[] => [
  way.title,
  `Address: ${way.address}`,
  ...way.notes,
  ...forms.flatMap(({ heading, lines }) => ['', `# ${heading}`, ...lines(way, place)]),
];

function withAddress(way: Way, address: string | undefined): Way {
  if (address === undefined) return way;
  // With http, a password would cross the network as plain text.
  const scheme = way.tls === undefined ? 'http://' : 'https://';
  if (!address.split(',').every((url) => url.startsWith(scheme) && URL.canParse(url)))
    throw new Complaint(`--address must be a URL such as ${scheme}localhost:2379.`);
  const { endpoints: _, ...rest } = way;
  return { ...rest, address };
}

async function wayOf(call: Call): Promise<Way> {
  const { cluster, user } = await objectsOf(call);
  const asked = textOf(call, 'user');
  const name = quoted(call.words.join());
  if (cluster !== undefined && user !== undefined && asked === undefined)
    throw new Complaint(`Both kinds have the name ${name}. Write etcdcluster/${name} or etcduser/${name}.`);
  if (cluster !== undefined) return wayOfCluster(cluster, asked);
  if (user === undefined)
    throw new Complaint(`There is no EtcdCluster or EtcdUser ${name} that you can read in this namespace.`);
  if (asked !== undefined) throw new Complaint('--user is for an EtcdCluster. An EtcdUser has one login.');
  return wayOfUser(user);
}

/**
 * Gets the EtcdCluster and the EtcdUser of this name. A person often has rights for only one kind, so kubectl says why it fails only if neither can be read.
 */
async function objectsOf({ kubectl, words: [word = ''] }: Call) {
  const [, kind, name = word] = /^(?:etcd)?(cluster|user)s?(?:\.etcdoperator\.dev)?\/(.+)$/i.exec(word) ?? [];
  const get = (plural: string) => ['get', plural, '--ignore-not-found', '--output=json', '--', nameArgument(name)];
  const plurals = [clusterKind, userKind].filter((plural) => plural.includes(kind?.toLowerCase() ?? ''));
  const answers = await Promise.all(plurals.map((plural) => kubectl.ifAllowed(get(plural))));
  if (answers.every((answer) => answer === undefined)) await kubectl.read(get(plurals.join()));
  const [ofCluster = '', ofUser = ''] = [clusterKind, userKind].map((plural) => answers[plurals.indexOf(plural)]);
  const cluster: EtcdCluster | undefined = ofCluster === '' ? undefined : JSON.parse(ofCluster);
  const user: EtcdUser | undefined = ofUser === '' ? undefined : JSON.parse(ofUser);
  return { cluster, user };
}
