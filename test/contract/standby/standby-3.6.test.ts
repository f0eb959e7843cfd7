/**
 * Moving in from etcd 3.6.
 *
 * @level full
 * @builds etcd-3.6, etcd-3.7
 */
import { moveContract } from './standby-move.contract.ts';

moveContract('3.6', '3.7');
