/**
 * The contract of upgrades and downgrades, kept by the fake and by real members.
 *
 * @level full
 * @builds etcd-3.5, etcd-3.6, etcd-3.7
 */
import { fakeTestEnv, realEtcd } from '../../support/environments/etcd.ts';
import { versionsContract } from './etcd-versions.contract.ts';

versionsContract('fake', () => Promise.resolve(fakeTestEnv('3.6.16')));
versionsContract('real', () => realEtcd('3.6', '3.5', '3.7'));
