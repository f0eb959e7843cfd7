/**
 * The replay of a history, against etcd 3.5.
 *
 * @level full
 * @builds etcd-3.5
 */
import { feederContract } from '../standby/etcd-feeder.contract.ts';
import { momentsContract } from './etcd-recovery-targets.contract.ts';
import { tokensContract } from '../etcd/etcd-tokens.contract.ts';

feederContract('3.5');
momentsContract('3.5');
tokensContract('3.5');
