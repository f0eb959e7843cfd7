/**
 * The replay of a history, against etcd 3.6.
 *
 * @level extended
 * @builds etcd-3.6
 */
import { feederContract } from '../standby/etcd-feeder.contract.ts';
import { momentsContract } from './etcd-recovery-targets.contract.ts';
import { tokensContract } from '../etcd/etcd-tokens.contract.ts';

feederContract('3.6');
momentsContract('3.6');
tokensContract('3.6');
