/**
 * The recorder beside etcd 3.6, and copies of what it has recorded.
 *
 * @level core
 * @builds etcd-3.6
 */
import { exactContract } from './history-exact.contract.ts';
import { usersContract } from './history-users.contract.ts';

exactContract('3.6');
usersContract('3.6');
