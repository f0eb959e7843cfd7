// What a rule can need before it is asked. A verdict names what is missing, and the rules that need it are not asked at this look.

/** Each need, and what is so where it is met. */
export const needs = {
  names: 'no other object has a name that the cluster needs',
  'valid spec': 'the spec is valid',
  certificates: 'the certificates of members with TLS exist',
  'running members': 'the cluster is not hibernated, and all first members are ready to start',
  'started members': 'all first members have started',
  'own data': 'no member belongs to another etcd cluster',
  quorum: 'a quorum of the members answers',
  user: 'etcd asks for no user, or knows the operator by its certificate',
  'same data': 'no member has other data than another one',
  'right data': 'more than half of all voters have the same data',
  'known alarms': 'etcd has raised no alarm that this operator does not know',
  storage: 'volumes have their size',
  'one membership list': 'all members answer the same membership list',
  'no defragmentation': 'no member defragments its database',
  'own members': 'the operator created all members',
  'learner slot': 'no other tool has added a learner',
  'own downgrade': 'no other tool has enabled a downgrade',
} as const;

export type Need = keyof typeof needs;

/** `everything`: no rule is asked, whatever it needs. */
export type Lacks = readonly Need[] | 'everything';
