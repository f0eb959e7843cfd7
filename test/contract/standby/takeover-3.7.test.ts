/**
 * The feeder of a copy, and its takeover, against etcd 3.7.
 *
 * @level full
 * @builds etcd-3.7
 */
import { takeoverContract } from './etcd-takeover.contract.ts';

takeoverContract('3.7');
