/**
 * The agent of a CheckPerformance at members of etcd 3.4.
 *
 * @level full
 * @builds etcd-3.4
 */
import { checkContract } from './check.contract.ts';

checkContract('3.4');
