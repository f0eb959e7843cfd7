/**
 * The fence at the source of a copy, against etcd 3.7.
 *
 * @level full
 * @builds etcd-3.7
 */
import { fenceContract } from './etcd-fence.contract.ts';

fenceContract('3.7');
