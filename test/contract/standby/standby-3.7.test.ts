/**
 * Moving in from etcd 3.7.
 *
 * @level full
 * @builds etcd-3.7
 */
import { moveContract } from './standby-move.contract.ts';

moveContract('3.7', '3.7');
