/**
 * Keys from a history go back into a running etcd 3.5.
 *
 * @level full
 * @builds etcd-3.5
 */
import { keysContract } from './history-keys.contract.ts';

keysContract('3.5');
