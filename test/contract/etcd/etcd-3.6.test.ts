/**
 * The contract of Etcd, kept by the real client against etcd 3.6.
 *
 * @level smoke
 * @builds etcd-3.6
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

etcdContract('3.6', () => realEtcd('3.6'));
argumentsContract('3.6', () => realEtcd('3.6'));
accountsContract('3.6', () => realAuth('3.6'));
authContract('3.6', () => realAuth('3.6'));
hashContract('3.6', () => realEtcd('3.6'));
fileHashContract('3.6', () => realEtcd('3.6'));
newMemberContract('3.6', () => realEtcd('3.6'));
spaceContract('3.6', () => realEtcd('3.6'));
snapshotContract('3.6');
restoreContract('3.6');
survivorContract('3.6');
