/**
 * The real client logs in with a password at etcd 3.6.
 *
 * @level extended
 * @builds etcd-3.6
 */
import { loginContract } from './etcd-login.contract.ts';

loginContract('3.6');
