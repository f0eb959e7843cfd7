// Specs with invalid tuning or integrity settings, with the expected messages. A part of cluster-specs.ts.
import { messages } from '../../../src/crd/schema/messages.ts';
import { deniedArguments, deniedPrefixes } from '../../../src/etcd/denied-arguments.ts';
import type { RefusedSpec, RawSpec } from './spec-types.ts';

/** Builds an EtcdCluster spec that sets this etcd flag in `extraArgs`. */
const specWithExtraArg = (name: string): RawSpec => ({ etcd: { extraArgs: { [name]: 'x' } } });
/** The etcd flags that `extraArgs` must not set, with one example for each forbidden prefix. */
const deniedNames = [...deniedArguments, ...deniedPrefixes.map((prefix) => `${prefix}x`)];
/** Other spellings of the forbidden etcd flags: with leading dashes, with underscores, or in upper case. */
const misspelledDeniedNames = deniedNames.flatMap((name) => [
  `-${name}`,
  `--${name}`,
  name.replaceAll('-', '_'),
  name.toUpperCase(),
]);

/** Test cases: forbidden or malformed `etcd.extraArgs` that validation must reject. */
const refusedArguments: readonly RefusedSpec[] = [
  ...deniedNames
    .flatMap((name) => [name, `experimental-${name}`])
    .map((name) => ({
      title: `argument ${name}`,
      spec: specWithExtraArg(name),
      messages: [messages.argumentDenied],
    })),
  ...[...new Set(misspelledDeniedNames)]
    .filter((name) => !deniedNames.includes(name))
    .map((name) => ({
      title: `argument ${name}`,
      spec: specWithExtraArg(name),
      messages: [messages.argumentForm, messages.argumentDenied],
    })),
  { title: 'argument --max-txn-ops', spec: specWithExtraArg('--max-txn-ops'), messages: [messages.argumentForm] },
  ...[
    ['auth-token-ttl', '5m', messages.argumentNumber],
    ['max-txn-ops', '1e+06', messages.argumentNumber],
    ['experimental-watch-progress-notify-interval', '5', messages.argumentDuration],
    ['grpc-keepalive-interval', '1d', messages.argumentDuration],
    ['enable-pprof', 'on', messages.argumentSwitch],
    ['socket-reuse-port', 'yes', messages.argumentSwitch],
  ].map(([name = '', value = '', sentence = '']) => ({
    title: `argument ${name} with "${value}"`,
    spec: { etcd: { extraArgs: { [name]: value } } },
    messages: [sentence],
  })),
];

/** Test cases: EtcdCluster specs with invalid etcd tuning or integrity settings, which validation must reject. */
export const refusedTuning: readonly RefusedSpec[] = [
  ...refusedArguments,
  ...['', '0', '0m', '1s', '59s', '500ms', 'never'].map((checkInterval) => ({
    title: `data compared every "${checkInterval}"`,
    spec: { integrity: { checkInterval } },
    messages: [messages.checkInterval],
  })),
  ...['9Gi', '8Gi', '1Mi', 'much'].map((backendQuota) => ({
    title: `quota ${backendQuota}`,
    spec: { etcd: { backendQuota } },
    messages: [messages.backendQuota],
  })),
  {
    title: 'a heartbeat in minutes',
    spec: { etcd: { heartbeatInterval: '1m' } },
    messages: [messages.heartbeatInterval],
  },
  {
    title: 'a heartbeat too fast',
    spec: { etcd: { heartbeatInterval: '1ms' } },
    messages: [messages.heartbeatInterval],
  },
  { title: 'an early election', spec: { etcd: { electionTimeout: '400ms' } }, messages: [messages.electionTimeout] },
  { title: 'a late election', spec: { etcd: { electionTimeout: '51s' } }, messages: [messages.electionTimeout] },
  {
    title: 'an election as a number',
    spec: { etcd: { electionTimeout: '1000' } },
    messages: [messages.electionTimeout],
  },
  {
    title: 'a heartbeat near the default election',
    spec: { etcd: { heartbeatInterval: '300ms' } },
    messages: [messages.electionTimeout],
  },
  {
    title: 'a defragmentation for nothing',
    spec: { maintenance: { defragment: { minReclaim: '1Ki' } } },
    messages: [messages.minReclaim],
  },
  { title: 'a huge request', spec: { etcd: { maxRequestSize: '1Gi' } }, messages: [messages.maxRequestSize] },
  ...[
    { mode: 'Periodic' },
    { mode: 'Periodic', period: 'daily' },
    { mode: 'Periodic', period: '5m', revisions: 1 },
  ].map((autoCompaction, i) => ({
    title: `compaction ${i}`,
    spec: { etcd: { autoCompaction } },
    messages: [messages.compactionPeriod],
  })),
  ...[{ mode: 'Revision' }, { mode: 'Revision', revisions: 1, period: '5m' }].map((autoCompaction, i) => ({
    title: `compaction by number ${i}`,
    spec: { etcd: { autoCompaction } },
    messages: [messages.compactionRevisions],
  })),
];
