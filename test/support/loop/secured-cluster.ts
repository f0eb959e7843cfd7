// A cluster with TLS under both controllers, on the fakes of Kubernetes and etcd.
import { etcdClusters } from '../../../src/crd/kinds.ts';
import type { EtcdClusterSpec } from '../../../src/crd/schema/etcdcluster.ts';
import { podKind, secretKind, type Pod } from '../../../src/kube/objects.ts';
import { certificateFacts } from '../../../src/pki/certificate.ts';
import { encodeSecretData, secretFieldText } from '../../../src/pki/secret-data.ts';
import { loopSpec } from '../../unit/controllers/cluster/desired/example.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from './certificates.ts';
import { untilSettled, type Reconciler } from './loop-end.ts';
import { at, TestEnv, TestOperator } from './loop.ts';

export class SecuredCluster {
  readonly env: TestEnv;
  readonly certificates: CertificateControllerHarness;
  readonly operator: Reconciler;

  /** By default, the environment is empty and has the real time, from which the builders of certificates count. */
  constructor(env = Object.assign(new TestEnv(), { now: Date.now() }), clusterDomain = 'cluster.local') {
    this.env = env;
    this.certificates = new CertificateControllerHarness(env, undefined, clusterDomain);
    this.operator = withCertificates(new TestOperator(env, undefined, { clusterDomain }), this.certificates);
  }

  async create(tls: NonNullable<EtcdClusterSpec['tls']> = tlsSpec('Require', 'Require')): Promise<void> {
    await this.env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls }) });
    await this.settle();
  }

  /** Lets this time pass, and runs until neither controller has work. */
  async settle(ms = 0): Promise<void> {
    this.env.now += ms;
    for (let round = 0; round < 2; round += 1) {
      for (let n = 0; n < 10; n += 1) await this.certificates.pass();
      await this.operator.pass();
      await untilSettled(this.env, this.operator);
    }
    if (this.certificates.errors.length > 0) throw this.certificates.errors[0];
  }

  write = (name: string, files: Record<string, string>) =>
    this.env.others.patch(secretKind, { ...at, name }, { metadata: {}, data: encodeSecretData(files) });
  fileOf = async (name: string, file: string): Promise<string> =>
    secretFieldText((await this.env.others.get(secretKind, { ...at, name })).data, file);
  peerCertificate = async () => certificateFacts(await this.fileOf('shop-peer-tls', 'tls.crt'));
  pods = async (): Promise<readonly Pod[]> => (await this.env.others.list(podKind, at)).items;
  /** The different values of an annotation. */
  notesOfPods = async (name: string) => [
    ...new Set((await this.pods()).map(({ metadata }) => metadata?.annotations?.[name])),
  ];
  warning = async (reason: string) =>
    (await this.env.cluster()).status?.plan?.also?.find((each) => each.reason === reason)?.message;
}
