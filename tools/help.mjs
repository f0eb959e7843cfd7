// @ts-check
// The help of every command, in one place, as plain text: it works in a fresh clone, before anything is installed.
import { benchUsage } from './bench/help.mjs';

/**
 * @typedef {'check' | 'generate' | 'test' | 'times' | 'mutants' | 'robustness' | 'explain' | 'demo' | 'cluster' |
 * 'operator' | 'bench' | 'plugin' | 'release' | 'docs' | 'etcd-versions'} Command
 */

/** For every command that can start the local cluster. */
const localClusterNeeds = `Needs
  Linux, root, Node 26.10+ with npm, Go 1.27+. The first run installs missing Debian packages,
  and builds etcd. With micromamba it downloads Kubernetes, without it Go builds Kubernetes too.
  Later runs use the programs again. They are in ~/.cache/etcd-operator; ETCD_OPERATOR_CACHE names
  another folder. docs/testing.md has the times, and more settings.`;

const existingNeeds = `  With --existing only Node 26.10+ with npm, and kubectl`;

const existing = `  --existing          use the cluster of the current KUBECONFIG, no local one
  --operator-image I  with --existing: the operator's image, pullable there
  --writer-image I    with --existing: the recording writer's image, pullable there
  --etcd-image R      with --existing: the repository of etcd's images (default
                      gcr.io/etcd-development/etcd), tags are v<version>`;

/** @type {Readonly<Record<Command, { summary: string, text: string }>>} */
const commands = {
  check: {
    summary: 'checks without a cluster: format, lint, types, unit tests, simulated clusters, generated files',
    text: `Usage: npm run check [-- --write]

Checks everything that needs neither root nor a cluster. These are format, lint, types, unit tests,
simulated clusters, and generated files. It runs all quick files and all regression cases. Of the
slow files and of the cases of long tests it runs a sample, which follows the commit. After a
failure it prints the command that repeats it, and the exit code is 1.

Options
  --write   rewrite format, generated files, and the screens that tests print to test/fixtures.
            This runs all slow files too

Needs
  Node 26.10+ with npm.

Examples
  npm run check
  npm run check -- --write`,
  },
  generate: {
    summary: 'writes the generated files: CRDs, reference pages, alert rules',
    text: `Usage: npm run generate

Rewrites the files that are generated from the sources, and names those that have changed. These are
the CRDs in the manifests and charts, src/crd/gen, the reference pages in docs, and the alert rules.
It runs no test, so the screens that tests print still need \`npm run check -- --write\`.

Needs
  Node 26.10+ with npm.

Examples
  npm run generate`,
  },
  test: {
    summary: 'check, contract tests with real servers, end-to-end tests on a local cluster',
    text: `Usage: npm test [-- OPTIONS]

Runs \`npm run check\`, and builds missing programs meanwhile. Contract tests follow, with real etcd
and a real kube-apiserver, and beside them scenarios on a local three-node Kubernetes.
Tests have a level: smoke (the default), core, extended or full.
The command asks for and builds only what the chosen tests need. Without root, Linux or Go, it runs
what it can, and ends by naming what it has skipped. With CI=true, that is a failure.
After a failure, test/e2e/diagnostics/ has observations, Events and logs.
With --existing, the command skips tests that need the nodes themselves, and lists them.

Options
  --core              also the level core, on the newest Kubernetes, which Go builds, and every
                      test that needs no server, with WORLDS=many
  --extended          also the level extended. Contract tests also run on the oldest Kubernetes
  --all               also the level full, and the other versions of Kubernetes.
                      A scenario that passes only on a retry fails
  --shard I/N         only part I of N of --all. All parts together are --all
  --only NAME         only tests whose file or name contains NAME, of any level. Can be repeated.
                      An ID, as a failed run prints it, names exactly one: e2e:restore, step:lint
  --profile cloud     only the scenarios of this profile, or those of --only, on a cluster with
                      slow Pod starts, volumes with a size, and enforced NetworkPolicies
${existing}

${localClusterNeeds}
${existingNeeds}; Go for the contract tests.

Examples
  npm test
  npm test -- --all --shard 3/8
  npm test -- --only scale --only drain
  npm test -- --existing --operator-image registry.example.com/etcd-operator:0.6.0 \\
    --writer-image registry.example.com/etcd-writer:0.6.0`,
  },
  times: {
    summary: 'writes the seconds that the last runs have measured into test/times.json',
    text: `Usage: npm run times

\`npm run check\` and \`npm test\` record how long each test that passes takes. This command copies the
latest times into test/times.json, and removes those of tests that no longer exist. That table
decides the shards, the order of the tests, and which files are quick enough for the check.

Needs
  Node 26.10+ with npm.

Examples
  npm run check -- --write && npm test -- --all && npm run times`,
  },
  mutants: {
    summary: 'gives the plan one fault after another: simulated clusters must notice each',
    text: `Usage: npm run mutants [-- --only NAME]

A mutant (test/simulation/mutants/) is the real plan with one fault. The command runs each mutant in
simulated clusters, and an invariant must fail. With the real plan, the same clusters must find
nothing. The exit code is 1 if a mutant survives.

Options
  --only NAME         only mutants whose name contains NAME

Needs
  Node 26.10+ with npm.

Examples
  npm run mutants
  npm run mutants -- --only successor`,
  },
  robustness: {
    summary: 'random actions and faults on a local cluster, judged by what its clients saw',
    text: `Usage: npm run robustness -- --seed N [OPTIONS]

Draws a configuration, actions and faults from the seed, and plays them on a local Kubernetes under
traffic. It then checks linearizability, watches, restores and the status: see docs/proofs.md.
test/e2e/diagnostics/ gets the schedule, a timeline and the record of the clients. A failure adds
logs, and has the exit code 1.

Options
  --seed N            several seeds, separated by commas, run one after another
  --minutes M         for how long actions begin (default: 10, at most 120). The start and the
                      checks take a few minutes more
  --replay FILE       instead of --seed: play this schedule.yaml, which you can edit
  --previous-release  test the operator of the previous release
  --print             only print the schedule

${localClusterNeeds}
  A schedule with the early patch of etcd 3.4 needs micromamba.

Examples
  npm run robustness -- --seed 7 --minutes 10
  npm run robustness -- --replay test/e2e/diagnostics/robustness-7-record/schedule.yaml`,
  },
  explain: {
    summary: 'what the operator would do with a dump of a cluster, and why',
    text: `Usage: npm run explain -- FILE

A dump has everything that the operator saw of one cluster at one moment. The command prints what
this version of the operator would do, and why. The output has the plan and its steps, the answer of
each rule, the conditions, and the members. The command needs no cluster and changes nothing.
FILE can be - for standard input. The exit code is 2 if FILE is no dump.

The operator serves dumps on its debug port: see docs/plugin.md. After a failed end-to-end test,
test/e2e/diagnostics/ has a dump of each cluster. A dump has no secrets, and no keys and values of
etcd.

Needs
  Node 26.10+ with npm.

Examples
  kubectl -n etcd-operator-system port-forward deploy/etcd-operator 8082 &
  curl -fsS 'localhost:8082/observed?cluster=default/etcd' > dump.json
  npm run explain -- dump.json
  npm run explain -- test/fixtures/dump-member-down.json`,
  },
  demo: {
    summary: 'a live demo: upgrades, repairs, backups and scaling, while clients write',
    text: `Usage: npm run demo [-- OPTIONS]

Starts a local Kubernetes with the operator. Clients write to etcd during an upgrade to 3.7, a
downgrade, a boot with corrupt data (not with --existing), a scheduled snapshot, a restore of
deleted keys, growth, and a failover. The demo then checks that no acknowledged write is lost.

Options
  --quick             only grow the cluster, and delete the leader's Pod
  --verbose           print every decision of the operator
  --keep              leave the cluster running
  --record            make the recording of the quickstart instead: docs/recording.svg
${existing}

${localClusterNeeds}
${existingNeeds}.

Examples
  npm run demo -- --quick --keep`,
  },
  cluster: {
    summary: 'a real three-node Kubernetes on this machine',
    text: `Usage: npm run cluster -- [--name NAME] COMMAND

A real Kubernetes on this machine. Each of the three nodes has its own network namespace, with
containerd, kubelet and kube-proxy. \`down\` removes everything.

Commands
  up [--ipv6]         start the cluster (IPv4, or IPv6 only), and print the path of its kubeconfig
  down                stop the cluster, and delete its data
  status              print what runs
  load IMAGE...       put images on every node: archives (OCI or docker save), or images of this
                      project. Their names are operator, writer, and etcd-3.4 to etcd-3.7
  kubectl ARGS...     run kubectl with this cluster
  run CMD ARGS...     run a command that can connect to Pods and Services

Options
  --name NAME         name of the cluster, if several run (default: default)
  --profile cloud     for up: Pods need a minute to start, volumes have a size and a zone, and
                      NetworkPolicies are enforced. See docs/testing.md

${localClusterNeeds}
  Only \`up\` needs all of it.

Examples
  npm run cluster -- up
  npm run cluster -- kubectl get pods --all-namespaces
  npm run cluster -- load operator etcd-3.6
  npm run cluster -- kubectl apply --server-side -k manifests
  npm run cluster -- kubectl -n etcd-operator-system set image deployment/etcd-operator \\
    '*=etcdoperator.dev/etcd-operator:0.6.0'
  npm run cluster -- run bash
  npm run cluster -- --name second up
  npm run cluster -- down`,
  },
  operator: {
    summary: 'the operator from source, against the current KUBECONFIG',
    text: `Usage: npm run operator [-- OPTIONS]

Runs the operator from its sources, outside of Kubernetes. The operator connects to the addresses of
Pods, so this machine needs a route to them. For the local cluster, use \`npm run cluster -- run\` as
in the example.

Options
  --kubeconfig FILE   the cluster to work on (default: KUBECONFIG, then ~/.kube/config)
  --lease-namespace N where the Lease is that only one operator can hold. The namespace must exist
                      (default: etcd-operator-system)
  and all other flags of the operator: see docs/install.md.

Needs
  Node 26.10+ with npm, and a cluster with the CRDs: kubectl apply -k manifests/crd

Examples
  npm run operator -- --lease-namespace default
  npm run cluster -- run npm run operator -- --lease-namespace default`,
  },
  bench: {
    summary: 'measures time, memory and CPU, and writes docs/benchmarks.md',
    text: `${benchUsage}

${localClusterNeeds}

Examples
  npm run bench -- --only create,change --runs 1`,
  },
  plugin: {
    summary: 'builds the kubectl plugin for each platform',
    text: `Usage: npm run plugin [-- --out FOLDER] [--only PLATFORM[,PLATFORM...]]

Writes kubectl-etcdc-PLATFORM.tar.gz into the folder. Node is inside, so users install no Node.
docs/plugin.md says how to install the plugin.

Options
  --out FOLDER        default: dist
  --only PLATFORM     linux-amd64, linux-arm64, windows-amd64, darwin-amd64 or darwin-arm64.
                      Default: all

Needs
  Node 26.10+ with npm. The first run downloads Node for each platform, and keeps it in
  ~/.cache/etcd-operator.

Examples
  npm run plugin
  npm run plugin -- --out /tmp/plugin --only linux-amd64`,
  },
  docs: {
    summary: 'the documents as a website, with a search',
    text: `Usage: npm run docs [-- --out FOLDER]

Writes the documents as HTML files, with VitePress. To read them, open index.html in a browser. The
search needs a web server, which can have the folder below any path. The command fails if a link
leads to no file.

Options
  --out FOLDER        default: dist/docs

Needs
  Node 26.10+ with npm. The first run installs VitePress in ~/.cache/etcd-operator.

Examples
  npm run docs
  npm run docs -- --out /var/www/etcd-operator`,
  },
  'etcd-versions': {
    summary: 'proposes a new table of versions if etcd has newer patches',
    text: `Usage: npm run etcd-versions

Compares src/etcd/versions.ts with the versions of etcd that Go lists, and says what to change and
to run. The command changes no file. It names new minor versions and pre-releases apart. Go cannot
list the releases of etcd 3.4.

Needs
  Node 26.10+ with npm, Go, and access to a proxy of Go modules.

Examples
  npm run etcd-versions`,
  },
  release: {
    summary: 'images, chart, manifests and checksums, for your cluster or for everybody',
    text: `Usage: npm run release [-- OPTIONS]

Builds a release in dist/, without a container engine. A release has the image for two processors,
the charts, install.yaml, the kubectl plugin, a bill of materials, and checksums. The same commit
always gives the same digests. With --push, the image and the charts go to a registry, and all files
name the image by its digest. Without --push, the image is in two archives, for kind, minikube, and
other nodes.

Options
  --local             only what kind or minikube on this machine needs: the image for its processor,
                      and no plugin
  --no-plugin         leave out the kubectl plugin, which takes most of the time
  --push REGISTRY     where to push, for example registry.example.com/team. The image gets the name
                      REGISTRY/etcd-operator, and the charts are in REGISTRY/charts. The
                      credentials are those of \`docker login\`
  --stage REGISTRY    build the same as --push, but keep the image and the charts in dist/staged.
                      \`node tools/release/push-staged.ts dist REGISTRY\` pushes them later
  --verify            first check that the default images of etcd are published, and that the Node
                      in the plugin is the one from nodejs.org
  --base IMAGE        another base image than the one in the Dockerfile, for example from a mirror.
                      This can also be a folder with an OCI layout
  --plain-http        use http for registries. For localhost, the command always does
  --github OWNER/NAME the repository that publishes the release. The chart then links to it, and
                      etcdc.yaml installs the plugin with krew

Needs
  Node 26.10+ with npm, and access to the registry of the base image. HTTPS_PROXY, HTTP_PROXY and
  NO_PROXY apply.

Examples
  npm run release
  npm run release -- --local
  npm run release -- --push registry.example.com/team`,
  },
};

/**
 * @param {string} word
 * @returns {word is Command}
 */
export function isCommand(word) {
  return Object.hasOwn(commands, word);
}

/**
 * Whether the user asks for our help. Options after `kubectl`, `run` and `--` belong to other programs.
 * @param {Command} command
 * @param {readonly string[]} args
 */
export function asksForHelp(command, args) {
  const endsOurs = command === 'cluster' ? ['--', 'kubectl', 'run'] : ['--'];
  const end = args.findIndex((arg, index) => endsOurs.includes(arg) && args[index - 1] !== '--name');
  const ours = end === -1 ? args : args.slice(0, end);
  return ours.some((arg) => arg === '--help' || arg === '-h');
}

/** @param {Command} command */
export function helpOf(command) {
  return commands[command].text;
}

export const overview = [
  'Commands of this project. Each has --help:',
  ...Object.entries(commands).map(([name, { summary }]) => `  npm run ${name.padEnd(13)}  ${summary}`),
].join('\n');
