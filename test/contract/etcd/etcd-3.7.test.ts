/**
 * The contract of Etcd, kept by the real client against etcd 3.7.
 *
 * @level full
 * @builds etcd-3.7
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

etcdContract('3.7', () => realEtcd('3.7'));
argumentsContract('3.7', () => realEtcd('3.7'));
accountsContract('3.7', () => realAuth('3.7'));
authContract('3.7', () => realAuth('3.7'));
hashContract('3.7', () => realEtcd('3.7'));
fileHashContract('3.7', () => realEtcd('3.7'));
newMemberContract('3.7', () => realEtcd('3.7'));
spaceContract('3.7', () => realEtcd('3.7'));
snapshotContract('3.7');
restoreContract('3.7');
survivorContract('3.7');
