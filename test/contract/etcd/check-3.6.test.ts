/**
 * The agent of a CheckPerformance at members of etcd 3.6.
 *
 * @level extended
 * @builds etcd-3.6
 */
import { checkContract } from './check.contract.ts';

checkContract('3.6');
