/**
 * The feeder of a copy, and its takeover, against etcd 3.5.
 *
 * @level full
 * @builds etcd-3.5
 */
import { takeoverContract } from './etcd-takeover.contract.ts';

takeoverContract('3.5');
