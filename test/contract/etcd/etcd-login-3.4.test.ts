/**
 * The real client logs in with a password at etcd 3.4.
 *
 * @level full
 * @builds etcd-3.4
 */
import { loginContract } from './etcd-login.contract.ts';

loginContract('3.4');
