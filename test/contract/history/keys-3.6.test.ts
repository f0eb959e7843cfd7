/**
 * Keys from a history go back into a running etcd 3.6.
 *
 * @level extended
 * @builds etcd-3.6
 */
import { keysContract } from './history-keys.contract.ts';

keysContract('3.6');
