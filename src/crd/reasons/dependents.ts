// The natures of the reasons that only unfinished EtcdOperations and EtcdUsers have. Their messages explain them.
import type { Nature } from './reason.ts';

export const dependentNatures = {
  ClusterHibernated: 'purpose',
  ClusterPaused: 'purpose',

  ClusterDeleting: 'waiting',
  ClusterNotAvailable: 'waiting',
  MemberNotHealthy: 'waiting',
  NoSuchMember: 'waiting',
  NotBootstrapped: 'waiting',
  ReplacingLogin: 'waiting',
  WaitingForCluster: 'waiting',
  WaitingForKeys: 'waiting',
  WaitingForTLS: 'waiting',
  WaitingToRecover: 'waiting',
  WaitingToSwitch: 'waiting',

  ReplacingMember: 'work',
  Restarting: 'work',
  RotatingCertificates: 'work',
  Switching: 'work',
  WritingSecret: 'work',
} as const satisfies Record<string, Nature>;
