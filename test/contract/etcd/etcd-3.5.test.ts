/**
 * The contract of Etcd, kept by the real client against etcd 3.5.
 *
 * @level full
 * @builds etcd-3.5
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

etcdContract('3.5', () => realEtcd('3.5'));
argumentsContract('3.5', () => realEtcd('3.5'));
accountsContract('3.5', () => realAuth('3.5'));
authContract('3.5', () => realAuth('3.5'));
hashContract('3.5', () => realEtcd('3.5'));
fileHashContract('3.5', () => realEtcd('3.5'));
newMemberContract('3.5', () => realEtcd('3.5'));
spaceContract('3.5', () => realEtcd('3.5'));
snapshotContract('3.5');
restoreContract('3.5');
survivorContract('3.5');
