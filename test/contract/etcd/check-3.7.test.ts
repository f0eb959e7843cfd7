/**
 * The agent of a CheckPerformance at members of etcd 3.7.
 *
 * @level full
 * @builds etcd-3.7
 */
import { checkContract } from './check.contract.ts';

checkContract('3.7');
