// The schema of `spec.tls`.
import { Type, type Static } from '@sinclair/typebox';
import { ownSecretNames, tlsNames } from '../tls-names.ts';
import { durationSchema, isDurationCEL, durationSecondsCEL } from './duration.ts';
import { messages } from './messages.ts';
import { secretTemplateSchema } from './metadata.ts';
import { requiredCipherSuite, patterns } from './patterns.ts';
import { choice, flag, list, object, text, time, unlessStored, type CELRule } from './schema.ts';

export const secretKeyRefSchema = (description: string, key: string) =>
  object(description, {
    name: text('Name of a Secret in the same namespace.'),
    key: text(`The key in the Secret. Default: ${key}.`, { default: key }),
  });

/** The fields that say who issues a certificate of the members. `needs`: what a certificate in a Secret must have. */
const issuerFields = (needs: string) => ({
  type: choice(
    'Operator: the operator itself. CertManager: an issuer of cert-manager. Secret: you, in a Secret. Default: Operator.',
    ['Operator', 'CertManager', 'Secret'],
    { default: 'Operator' },
  ),
  issuerRef: Type.Optional(
    object('For CertManager: the issuer.', {
      name: text('Name of the issuer.'),
      kind: text('Issuer or ClusterIssuer. Default: Issuer.', { default: 'Issuer' }),
      group: text('The API group of the issuer. Default: cert-manager.io.', { default: 'cert-manager.io' }),
    }),
  ),
  secretName: Type.Optional(
    text(`For Secret: the Secret with tls.crt, tls.key, and the CA in ca.crt. The certificate needs ${needs}.`),
  ),
});

const hasFieldsOfTypeCEL =
  "(self.type == 'CertManager') == has(self.issuerRef) && (self.type == 'Secret') == has(self.secretName)";

const issuerSchema = object(
  'Who issues the certificate of the members for clients.',
  issuerFields('the name of the client Service, such as etcd-client.default.svc'),
  { default: { type: 'Operator' }, rules: [{ rule: hasFieldsOfTypeCEL, message: messages.issuer }] },
);

/** This field has no default in the schema: a new field in stored specs would look like an edit. */
const peerIssuerSchema = object(
  'Who issues the certificate between members. Whoever gets one with the same names from this issuer can read and write all data. Another CA restarts the members, a renewal does not. Default: the operator.',
  issuerFields(
    'the usages server auth and client auth, and the names CLUSTER.peer-identity.NAMESPACE.svc.cluster.local and *.NAMESPACE.svc.cluster.local',
  ),
  { rules: [{ rule: hasFieldsOfTypeCEL, message: messages.peerIssuer }] },
);

/** The modes have no default in the schema, because that would also reach the clusters that exist. */
const omittedMode = 'Default: Require for a new cluster. An existing cluster keeps the mode that it has.';

const clientTLSSchema = object(
  'Connections between clients and members.',
  {
    mode: Type.Optional(
      choice(
        `Disabled: http. Allow: http and https on the same port, so that applications can change one after another. Require: only https. ${omittedMode}`,
        ['Disabled', 'Allow', 'Require'],
      ),
    ),
    requireCertificate: flag(
      'Over https, etcd accepts only clients with a certificate. The Secret in status.tls.clientSecret has one. With false and auth.enabled, a password is enough. Default: true.',
      { default: true },
    ),
    issuer: issuerSchema,
    trustedCAs: Type.Optional(
      list(
        'More CAs whose clients are let in. Each of their clients can read and write all data. A change restarts the members. Default: only the CA of this cluster.',
        secretKeyRefSchema('The certificates of CAs, as PEM.', 'ca.crt'),
        16,
      ),
    ),
    revocationListSecret: Type.Optional(
      secretKeyRefSchema(
        'The list of client certificates that are refused, as PEM. A change of the list restarts no member.',
        'ca.crl',
      ),
    ),
    secretTemplate: Type.Optional(secretTemplateSchema('the Secret NAME-client-tls')),
    extraNames: Type.Optional(
      list(
        'More DNS names and IP addresses for the certificate of the members, for example of a load balancer. Default: none.',
        text('A DNS name or an IP address.', { maxLength: 253 }),
        32,
        [],
        {
          rules: [
            unlessStored({ rule: `self.all(n, n.matches('${patterns.serverName}'))`, message: messages.serverName }),
          ],
        },
      ),
    ),
  },
  { default: { requireCertificate: true, issuer: { type: 'Operator' } } },
);

const peerTLSSchema = object(
  'Connections between members.',
  {
    mode: Type.Optional(
      choice(`Disabled: http. Require: https, with certificates on both sides. ${omittedMode}`, [
        'Disabled',
        'Require',
      ]),
    ),
    issuer: Type.Optional(peerIssuerSchema),
    revocationListSecret: Type.Optional(
      secretKeyRefSchema(
        'The list of peer certificates that are refused, as PEM. A change of the list restarts no member. A list that revokes the certificate of the members waits for its renewal.',
        'ca.crl',
      ),
    ),
  },
  { default: {} },
);

/** The cipher suites without known weaknesses that etcd accepts from 3.4 to 3.7. */
const cipherSuites = [
  requiredCipherSuite,
  'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
  'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
  'TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256',
] as const;

const lifetimeBounds = { least: '1d', most: '730d' };
const renewBeforeBounds = { least: '1h' };

export const tlsSchema = object(
  'Encryption. By default the operator issues all certificates. A renewal needs no restart. Default: mutual TLS for a new cluster. An existing cluster keeps the modes that it has.',
  {
    client: clientTLSSchema,
    peer: peerTLSSchema,
    minVersion: Type.Optional(
      choice('The lowest version of TLS that members accept. Default: TLS1.2.', ['TLS1.2', 'TLS1.3']),
    ),
    cipherSuites: Type.Optional(
      list(
        'The ciphers that members accept with TLS 1.2, as etcd names them. Default: those of etcd.',
        choice('A cipher of TLS 1.2.', cipherSuites),
        32,
      ),
    ),
    duration: Type.Optional(
      durationSchema(
        'How long a certificate is valid, from 1d to 730d. Default: 730d, and 90d for those of cert-manager.',
        messages.certificateDuration,
        lifetimeBounds,
      ),
    ),
    renewBefore: Type.Optional(
      durationSchema(
        'How long before its expiry a certificate is renewed: at least 1h, and at most half of duration. For this long, a process that has read its files once needs no restart. Default: half of duration, and at most 30d for cert-manager.',
        messages.renewBefore,
        renewBeforeBounds,
      ),
    ),
  },
  {
    rules: [
      {
        rule: "!has(self.minVersion) || self.minVersion != 'TLS1.3' || !has(self.cipherSuites)",
        message: messages.cipherSuites,
        fieldPath: '.cipherSuites',
      },
      unlessStored({
        rule: `!has(self.cipherSuites) || '${requiredCipherSuite}' in self.cipherSuites`,
        message: messages.neededCipher,
        fieldPath: '.cipherSuites',
      }),
      unlessStored({
        rule: `!has(self.duration) || !has(self.renewBefore) || !${isDurationCEL('self.duration', lifetimeBounds)} || !${isDurationCEL('self.renewBefore', renewBeforeBounds)} || 2.0 * ${durationSecondsCEL('self.renewBefore')} <= ${durationSecondsCEL('self.duration')}`,
        message: messages.renewBefore,
        fieldPath: '.renewBefore',
      }),
    ],
  },
);

/**
 * Refuses an issuer whose Secret the operator would overwrite. At the root, because only that has the cluster's name. It
 * compares the endings of names: for a concatenation in a loop, or an optional text, the API server estimates too high a cost.
 */
export const issuerSecretRules: readonly CELRule[] = ['client', 'peer'].map((side) => {
  const optional = `spec.?tls.?${side}.?issuer.?secretName.orValue('')`;
  const secret = `self.spec.tls.${side}.issuer.secretName`;
  const ending = `${secret}.substring(size(self.metadata.name))`;
  const infix = tlsNames('').user('');
  const isFixed = `${ending} in ${JSON.stringify(ownSecretNames('')).replaceAll('"', "'")}`;
  const isOfUser = `has(self.spec.auth) && has(self.spec.auth.users) && ${ending}.startsWith('${infix}') && [${ending}.substring(${String(infix.length)})].all(user, self.spec.auth.users.exists(u, u.name == user && u.?certificate.orValue(false)))`;
  return {
    rule: `[self.${optional}].all(n, (oldSelf.hasValue() && oldSelf.value().${optional} == n) || n == '' || !${secret}.startsWith(self.metadata.name) || !(${isFixed} || (${isOfUser})))`,
    message: messages.issuerSecret,
    fieldPath: `.spec.tls.${side}.issuer.secretName`,
    optionalOldSelf: true,
  };
});

export const issuedCertificateFields = {
  issueTime: time('When the Secret got the certificate.'),
  expiryTime: time('Until when the certificate works.'),
};

const clientCertificateSchema = object('A certificate for applications.', {
  secret: text('Name of the Secret.', { maxLength: 253 }),
  ...issuedCertificateFields,
});

export type ClientCertificate = Static<typeof clientCertificateSchema>;
export type IssuedCertificate = Omit<ClientCertificate, 'secret'>;

export const certificateTimeFields = {
  clientCertificates: Type.Optional(
    list(
      'The certificates for applications that still work, also replaced ones: a process that reads its files once uses the one of its start. An EtcdUser lists its own.',
      clientCertificateSchema,
      1024,
    ),
  ),
  caReload: Type.Optional(
    object('During a change of the CA: which processes must read their files again, and by when.', {
      readBefore: time('It concerns processes that have read their files before this time.'),
      deadline: time('From then on, they can lose access.'),
    }),
  ),
  certificateExpiryTime: Type.Optional(
    time('When the first certificate or CA expires. The operator renews each one before that.'),
  ),
  certificateRenewalDeadline: Type.Optional(
    time('If this time has passed, the renewal of a certificate or CA has failed, and it expires soon.'),
  ),
};
