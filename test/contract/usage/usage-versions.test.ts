/**
 * The usage report against each minor version of etcd.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.5, etcd-3.6, etcd-3.7
 */
import { usageContract } from './usage.contract.ts';

for (const minor of ['3.4', '3.5', '3.6', '3.7'] as const) usageContract(minor, 50);
