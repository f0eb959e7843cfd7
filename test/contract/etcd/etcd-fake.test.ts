/**
 * The contract of Etcd, kept by the fake that unit tests use.
 *
 * @level core
 */
import { fakeTestEnv } from '../../support/environments/etcd.ts';
import { accountsContract } from './etcd-accounts.contract.ts';
import { authContract, fakeAuth } from './etcd-auth.contract.ts';
import { hashContract } from './etcd-hash.contract.ts';
import { newMemberContract } from './etcd-new-member.contract.ts';
import { spaceContract } from './etcd-space.contract.ts';
import { etcdContract } from './etcd.contract.ts';

etcdContract('the fake as 3.4', async () => fakeTestEnv('3.4.31'));
etcdContract('the fake as 3.7', async () => fakeTestEnv('3.7.3'));
hashContract('the fake', async () => fakeTestEnv('3.6.16'));
newMemberContract('the fake', async () => fakeTestEnv('3.6.16'));
accountsContract('the fake as 3.4', () => fakeAuth('3.4.31'));
authContract('the fake as 3.4', () => fakeAuth('3.4.31'));
authContract('the fake as 3.6', () => fakeAuth('3.6.16'));
spaceContract('the fake', async () => fakeTestEnv('3.6.16'));
