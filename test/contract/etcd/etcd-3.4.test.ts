/**
 * The contract of Etcd, kept by the real client against etcd 3.4.
 *
 * @level full
 * @builds etcd-3.4
 */
import { realEtcd } from '../../support/environments/etcd.ts';
import { accountsContract } from './etcd-accounts.contract.ts';
import { argumentsContract } from './etcd-arguments.contract.ts';
import { authContract, realAuth } from './etcd-auth.contract.ts';
import { fileHashContract } from './etcd-file-hash.contract.ts';
import { hashContract } from './etcd-hash.contract.ts';
import { newMemberContract } from './etcd-new-member.contract.ts';
import { restoreContract } from './etcd-restore.contract.ts';
import { snapshotContract } from './etcd-snapshot.contract.ts';
import { spaceContract } from './etcd-space.contract.ts';
import { survivorContract } from './etcd-survivor.contract.ts';
import { etcdContract } from './etcd.contract.ts';

etcdContract('3.4', () => realEtcd('3.4'));
argumentsContract('3.4', () => realEtcd('3.4'));
accountsContract('3.4', () => realAuth('3.4'));
authContract('3.4', () => realAuth('3.4'));
hashContract('3.4', () => realEtcd('3.4'));
fileHashContract('3.4', () => realEtcd('3.4'));
newMemberContract('3.4', () => realEtcd('3.4'));
spaceContract('3.4', () => realEtcd('3.4'));
snapshotContract('3.4');
restoreContract('3.4');
survivorContract('3.4');
