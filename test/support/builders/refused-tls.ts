// Specs with TLS that are accepted and refused, with the expected messages. A part of cluster-specs.ts.
import { messages } from '../../../src/crd/schema/messages.ts';
import type { RefusedSpec, RawSpec } from './spec-types.ts';

/** Builds an EtcdCluster spec that requires client TLS, with these further client TLS settings. */
const specWithClientTLS = (changes: RawSpec): RawSpec => ({ tls: { client: { mode: 'Require', ...changes } } });

/** Test cases: EtcdCluster specs with TLS settings that validation must accept. */
export const acceptedTLS: readonly { readonly title: string; readonly spec: RawSpec }[] = [
  ...['etcd', 'etcd.example.com', '*.example.com', '1a.b-2.example', '10.0.0.5', '::1', '2001:DB8::5'].map((name) => ({
    title: `certificates for ${name}`,
    spec: specWithClientTLS({ extraNames: [name] }),
  })),
  { title: 'certificates in a Secret', spec: specWithClientTLS({ issuer: { type: 'Secret', secretName: 'theirs' } }) },
  { title: 'a short lifetime alone', spec: { tls: { duration: '240h' } } },
  { title: 'certificates of two years', spec: { tls: { duration: '17520h', renewBefore: '8760h' } } },
];

/** Test cases: EtcdCluster specs with TLS settings that validation must reject, with the expected messages. */
export const refusedTLS: readonly RefusedSpec[] = [
  ...['Etcd.example.com', 'a..b', '10.0.0.5:2379', '999.1.1.1', '01.2.3.4', '12345::1', 'etcd:2379'].map((name) => ({
    title: `certificates for ${name}`,
    spec: specWithClientTLS({ extraNames: [name] }),
    messages: [messages.serverName],
  })),
  ...[{ type: 'Secret' }, { type: 'CertManager', secretName: 'a' }, { type: 'Operator', secretName: 'a' }].map(
    (issuer) => ({
      title: `the issuer ${JSON.stringify(issuer)}`,
      spec: specWithClientTLS({ issuer }),
      messages: [messages.issuer],
    }),
  ),
  {
    title: 'cipher suites without effect',
    spec: { tls: { minVersion: 'TLS1.3', cipherSuites: ['TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256'] } },
    messages: [messages.cipherSuites],
  },
  {
    title: 'cipher suites with which etcd does not start',
    spec: { tls: { cipherSuites: ['TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384'] } },
    messages: [messages.neededCipher],
  },
  ...['12h', '17521h'].map((duration) => ({
    title: `certificates for ${duration}`,
    spec: { tls: { duration, renewBefore: '1h' } },
    messages: [messages.certificateDuration],
  })),
  {
    title: 'a renewal too early',
    spec: { tls: { duration: '24h', renewBefore: '13h' } },
    messages: [messages.renewBefore],
  },
];
