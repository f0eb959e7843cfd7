/**
 * The agent of a CheckPerformance at members of etcd 3.5.
 *
 * @level full
 * @builds etcd-3.5
 */
import { checkContract } from './check.contract.ts';

checkContract('3.5');
