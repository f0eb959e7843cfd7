/**
 * The real client logs in with a password at etcd 3.7.
 *
 * @level full
 * @builds etcd-3.7
 */
import { loginContract } from './etcd-login.contract.ts';

loginContract('3.7');
