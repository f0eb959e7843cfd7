// What the fake etcd answers where the real one refuses or lets a call time out.
import { EtcdError, type EtcdCode } from '../../../src/errors.ts';

export const etcdRefusal = (code: EtcdCode, text: string) => new EtcdError(code, `etcdserver: ${text}`);

export const etcdTimeout = (host: string) =>
  new EtcdError('DeadlineExceeded', `no answer from ${host} within the deadline`);
