/**
 * The replay of a history, against etcd 3.4.
 *
 * @level full
 * @builds etcd-3.4
 */
import { feederContract } from '../standby/etcd-feeder.contract.ts';
import { momentsContract } from './etcd-recovery-targets.contract.ts';
import { tokensContract } from '../etcd/etcd-tokens.contract.ts';

feederContract('3.4');
momentsContract('3.4');
tokensContract('3.4');
