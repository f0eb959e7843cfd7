/**
 * Keys from a history go back into a running etcd 3.7.
 *
 * @level full
 * @builds etcd-3.7
 */
import { keysContract } from './history-keys.contract.ts';

keysContract('3.7');
