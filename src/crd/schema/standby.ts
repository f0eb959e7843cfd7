// The schemas of `spec.standby` and `status.standby`: a cluster that replicates another etcd, until it takes over.
import { Type, type Static } from '@sinclair/typebox';
import { messages } from './messages.ts';
import { patterns } from './patterns.ts';
import type { StandbyPhase } from './phases.ts';
import { choice, integer, list, object, text, time, word, type Rule } from './schema.ts';

const secretName = (description: string) =>
  text(description, { rules: [{ rule: `self.matches('${patterns.secretName}')`, message: messages.standbySecret }] });

const url = text('A client URL, such as http://etcd.shop.svc:2379.', {
  maxLength: 300,
  rules: [{ rule: `self.matches('${patterns.clientURL}')`, message: messages.standbyURL }],
});

const allBeginWith = (start: string) => `self.urls.all(url, url.startsWith('${start}'))`;

const endpoints = object(
  'How to reach the source. Only the Pod of the feeder connects there, and only this Pod reads the Secrets.',
  {
    urls: list('The client URLs of the source: that of its Service, or one for each member.', url, 16, [], {
      rules: [{ rule: 'size(self) > 0', message: messages.standbyURL }],
    }),
    username: text('The user that the feeder logs in as. It needs the role root. Default: root.', {
      default: 'root',
      minLength: 1,
    }),
    passwordSecret: Type.Optional(
      object('The password of this user. Default: the feeder does not log in.', {
        name: secretName('Name of a Secret in the same namespace.'),
        key: text('The key in the Secret. Default: password.', {
          default: 'password',
          rules: [{ rule: "self.matches('^[-_.a-zA-Z0-9]+$')", message: messages.standbySecret }],
        }),
      }),
    ),
    tlsSecret: Type.Optional(
      secretName(
        'Name of a Secret with the CA of the source in ca.crt. If the source asks for a certificate, also with tls.crt and tls.key. Default: public CAs, and no certificate.',
      ),
    ),
  },
  {
    rules: [
      {
        rule: `!self.urls.exists(url, url.startsWith('http://')) || !self.urls.exists(url, url.startsWith('https://'))`,
        message: messages.standbySchemes,
        fieldPath: '.urls',
      },
      {
        rule: `!has(self.tlsSecret) || !${allBeginWith('http://')}`,
        message: messages.standbyTLS,
        fieldPath: '.tlsSecret',
      },
    ],
  },
);

export const standby = object(
  'Makes the new cluster a copy of another etcd. The copy follows each write there, and serves no client until an EtcdOperation of type Switch takes over. You can set this only when you create the cluster, and remove it only after the takeover. An edit can correct each field in it.',
  {
    source: choice('Endpoints: any etcd from 3.4 on, wherever it runs. Default: Endpoints.', ['Endpoints'], {
      default: 'Endpoints',
    }),
    endpoints: Type.Optional(endpoints),
    services: Type.Optional(
      list(
        'Services in this namespace whose clients move at the takeover. The operator then gives them the selector of the members, and keeps it so. Default: none.',
        text('Name of a Service.', {
          maxLength: 63,
          rules: [{ rule: `self.matches('^${patterns.namespace}$')`, message: messages.standbyService }],
        }),
        16,
      ),
    ),
  },
  { rules: [{ rule: "has(self.endpoints) == (self.source == 'Endpoints')", message: messages.standbyEndpoints }] },
);

/** Rules for the spec: a standby has neither a restore nor storage in memory. */
export const besideStandby: readonly Rule[] = [
  {
    rule: '!has(self.standby) || !has(self.bootstrap) || !has(self.bootstrap.restore)',
    message: messages.standbyRestore,
    fieldPath: '.standby',
  },
  {
    rule: "!has(self.standby) || self.storage.medium != 'Memory'",
    message: messages.standbyMemory,
    fieldPath: '.standby',
  },
];

/** CEL: the status has one of these phases. */
const isIn = (status: string, ...phases: readonly StandbyPhase[]): string =>
  `has(${status}.standby) && ${status}.standby.phase in [${phases.map((phase) => `'${phase}'`).join(', ')}]`;

/** Rules for the whole object: `spec.standby` cannot be added later, and is removed only after the takeover. */
export const standbyChanges: readonly Rule[] = [
  { rule: '!has(self.spec.standby) || has(oldSelf.spec.standby)', message: messages.standbyAdded },
  {
    rule: `!has(oldSelf.spec.standby) || has(self.spec.standby) || (has(oldSelf.status) && ${isIn('oldSelf.status', 'TakenOver')})`,
    message: messages.standbyRemoved,
  },
];

/** CEL for the status: the standby can begin again, with other members and another cluster ID. */
export const canBeginAgain = isIn('oldSelf', 'Copying', 'Following');

/** Rule for the status: a standby that has possibly accepted a write never follows again. */
export const onlyForward: Rule = {
  rule: `!has(oldSelf.standby) || (oldSelf.standby.phase == 'TakenOver' ? !has(self.standby) || self.standby.phase == 'TakenOver' : oldSelf.standby.phase != 'TakingOver' || (${isIn('self', 'TakingOver', 'TakenOver')}))`,
  message: messages.standbyForward,
};

const count = (description: string) => Type.Optional(integer(description, { format: 'int64' }));

export const standbyStatus = object('How far the copy is. Absent without spec.standby.', {
  phase: word<StandbyPhase>(
    'Copying: the members get a snapshot of the source. Following: they get each write. Fencing: a Switch stops the writes at the source. TakingBack: the source gets its writes back. TakingOver: the members take over, and there is no way back. TakenOver: this is an ordinary cluster.',
  ),
  revision: count('The last revision that all members have.'),
  sourceRevision: count('The last revision that the feeder has seen at the source.'),
  behind: count('Number of revisions that the members lack. Absent while that is unknown.'),
  currentTime: Type.Optional(
    time('The members have all that the source had at this time. The operator writes this every few seconds.'),
  ),
  comparedTime: Type.Optional(time('When the source and all members last had the same hash of all keys and values.')),
  comparedRevision: count('The revision of that hash.'),
  sourceClusterID: Type.Optional(text('Cluster ID of the source, in hexadecimal.', { maxLength: 32 })),
  sourceVersion: Type.Optional(text('The etcd version of the source.', { maxLength: 32 })),
  sourceTerm: count('The last raft term that the feeder has seen at the source.'),
  feeder: Type.Optional(integer('The number of the newest feeder. Each Pod of the feeder gets a higher one.')),
});

export type Standby = Static<typeof standby>;
export type StandbyStatus = Static<typeof standbyStatus>;
