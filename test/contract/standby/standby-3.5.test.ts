/**
 * Moving in from etcd 3.5.
 *
 * @level full
 * @builds etcd-3.5, etcd-3.6
 */
import { moveContract } from './standby-move.contract.ts';

moveContract('3.5', '3.5');
moveContract('3.5', '3.6');
