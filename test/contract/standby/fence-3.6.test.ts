/**
 * The fence at the source of a copy, against etcd 3.6.
 *
 * @level core
 * @builds etcd-3.6
 */
import { fenceContract } from './etcd-fence.contract.ts';

fenceContract('3.6');
