/**
 * The recorder beside etcd 3.4, and copies of what it has recorded.
 *
 * @level full
 * @builds etcd-3.4
 */
import { exactContract } from './history-exact.contract.ts';
import { faultsContract } from './history-faults.contract.ts';
import { usersContract } from './history-users.contract.ts';

exactContract('3.4');
faultsContract('3.4');
usersContract('3.4');
