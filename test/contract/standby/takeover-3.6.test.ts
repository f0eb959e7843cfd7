/**
 * The feeder of a copy, and its takeover, against etcd 3.6.
 *
 * @level core
 * @builds etcd-3.6
 */
import { takeoverContract } from './etcd-takeover.contract.ts';

takeoverContract('3.6');
