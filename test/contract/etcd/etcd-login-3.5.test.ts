/**
 * The real client logs in with a password at etcd 3.5.
 *
 * @level full
 * @builds etcd-3.5
 */
import { loginContract } from './etcd-login.contract.ts';

loginContract('3.5');
