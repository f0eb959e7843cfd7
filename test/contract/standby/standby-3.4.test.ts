/**
 * Moving in from etcd 3.4.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.7
 */
import { moveContract } from './standby-move.contract.ts';

moveContract('3.4', '3.4');
moveContract('3.4', '3.7');
