/**
 * The recorder beside etcd 3.6 loses members, its process and its store.
 *
 * @level full
 * @builds etcd-3.6
 */
import { faultsContract } from './history-faults.contract.ts';

faultsContract('3.6');
