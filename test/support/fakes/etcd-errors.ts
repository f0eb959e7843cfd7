// What the fake etcd answers where the real one refuses or lets a call time out.
import { EtcdError, type EtcdCode } from '../../../src/errors.ts';

/** Creates the `EtcdError` with which the fake etcd refuses a request. */
export const etcdRefusal = (code: EtcdCode, text: string) => new EtcdError(code, `etcdserver: ${text}`);

/** Creates the DeadlineExceeded error for a fake etcd member that does not answer. */
export const etcdTimeout = (host: string) =>
  new EtcdError('DeadlineExceeded', `no answer from ${host} within the deadline`);
