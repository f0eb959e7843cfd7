// The forms of names and values, as regular expressions with the same meaning in CEL (RE2) and in JavaScript.
import { minorNames } from '../../etcd/versions.ts';

/** Regular expression for one number of an IPv4 address: 0 to 255, without leading zeros. */
const octetPattern = '(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])';
const ipv4 = `${octetPattern}([.]${octetPattern}){3}`;

/** A loose regular expression for an IPv6 address. Some matches are no addresses: `isServerName` refuses them. */
const ipv6 = '[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,8}';

/** Regular expression for a DNS name. The last part has a letter. Otherwise the name is a wrong address. */
const dnsName = '([a-z0-9]([-a-z0-9]*[a-z0-9])?[.])*([0-9][-0-9]*)?[a-z]([-a-z0-9]*[a-z0-9])?';

const searchLabel = '_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?';

export const patterns = {
  clusterName: '^[a-z]([-a-z0-9]*[a-z0-9])?$',
  /** The name of a label or annotation, with or without prefix. */
  qualifiedName: '^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$',
  labelValue: '^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$',
  /** A quantity of Kubernetes that is not negative. */
  amount: '^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$',
  repository: '^[a-z0-9][a-zA-Z0-9._:/-]*$',
  /** The tag at the end of an image name. */
  tag: ':[^/]*$',
  digest: '^sha256:[0-9a-f]{64}$',
  /** A flag of etcd. Only one form is allowed, so that no flag appears twice. */
  flag: '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$',
  /** A heartbeat interval or an election timeout. */
  interval: '^[0-9]{1,6}(ms|([.][0-9]{1,3})?s)$',
  /** A DNS name, with or without a wildcard in front, or an IP address. */
  serverName: `^(([*][.])?${dnsName}|${ipv4}|${ipv6})$`,
  ipAddress: `^(${ipv4}|${ipv6})$`,
  /** An entry of `search` in resolv.conf. Older versions of Kubernetes refuse underscores, and the lone dot. */
  searchDomain: `^([.]|${searchLabel}([.]${searchLabel})*[.]?)$`,
  /** The name of a namespace. Part of a regular expression: without anchors. */
  namespace: '[a-z0-9]([-a-z0-9]*[a-z0-9])?',
  /** The name of a Secret, or its end. */
  secretName: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$',
  /** Scheme, host and port. */
  clientURL: '^https?://([-_.a-zA-Z0-9]+|[[][0-9a-fA-F:.]+])(:[0-9]{1,5})?/?$',
  /** A URL as etcd wants it: with a port, and without a path. */
  advertiseURL: `^https?://(${dnsName}|${ipv4}|[[]${ipv6}]):[1-9][0-9]{0,4}$`,
  /** A public key of age. */
  recipient: '^age1[0-9a-z]+$',
  cidr: `^(${ipv4}/([0-9]|[12][0-9]|3[0-2])|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*/([0-9]{1,2}|1[01][0-9]|12[0-8]))$`,
} as const;

const supportedMinorsPattern = minorNames.map((minor) => minor.replace('.', '[.]')).join('|');

/**
 * Regular expression for an etcd version X.Y.Z with a minor that the operator runs. It allows the leading v of etcd's
 * tags and releases.
 */
export const versionPattern = `^v?(${supportedMinorsPattern})[.](0|[1-9][0-9]{0,4})$`;
export const maxClusterNameLength = 50;
export const maxOperationNameLength = 63;
/** Lower than the limit of other names, because the EtcdSnapshots of a schedule have its name, a date and a time. */
export const maxScheduleNameLength = 42;
export const allowedClusterSizes = [0, 1, 3, 5, 7, 9] as const;

/**
 * Whether the text is a DNS subdomain, as Kubernetes demands for the names of most kinds. kubectl reads no such name as
 * an option.
 */
export const isObjectName = (name: string): boolean => name.length <= 253 && new RegExp(patterns.secretName).test(name);
export const isNamespaceName = (name: string): boolean =>
  name.length <= 63 && new RegExp(`^${patterns.namespace}$`).test(name);
export const isSecretName = isObjectName;
export const isSecretKey = (key: string): boolean => /^[\w.-]{1,253}$/.test(key);

/** The prefix of the label and annotation names that belong to the operator. */
export const reservedPrefix = 'etcdoperator.dev/';
/** The standard Kubernetes labels that the operator sets, and that users therefore cannot set. */
export const reservedLabels = ['app.kubernetes.io/name', 'app.kubernetes.io/managed-by'] as const;

/**
 * Labels that are reserved on objects without an owner, such as PVCs and scheduled EtcdSnapshots. Argo CD deletes
 * objects that have its label, have no owner, and are not in Git.
 */
export const instanceLabels = ['app.kubernetes.io/instance', 'argocd.argoproj.io/instance'] as const;

/** On a PVC, annotations with these prefixes decide which volume Kubernetes binds. */
export const reservedClaimAnnotationPrefixes = [
  'pv.kubernetes.io/',
  'volume.kubernetes.io/',
  'volume.beta.kubernetes.io/',
] as const;

export const isReservedAnnotation = (name: string): boolean => name.startsWith(reservedPrefix);

/** Whether users cannot set this label, because the operator finds its objects by it. */
export const isReservedLabel = (name: string): boolean =>
  isReservedAnnotation(name) || reservedLabels.some((reserved) => reserved === name);

/**
 * Whether users cannot set this label on a PVC: the operator reserves it, or another tool would delete the PVC for it.
 */
export const isReservedLabelOnClaims = (name: string): boolean =>
  isReservedLabel(name) || instanceLabels.some((reserved) => reserved === name);

/** Whether users cannot set this annotation on a PVC: it controls the operator, or the binding of a volume. */
export const isReservedClaimAnnotation = (name: string): boolean =>
  isReservedAnnotation(name) || reservedClaimAnnotationPrefixes.some((prefix) => name.startsWith(prefix));

/**
 * The TLS cipher suite that a spec's list must include. HTTP/2 needs one of two ciphers, and this one fits the
 * certificates that the operator issues.
 */
export const requiredCipherSuite = 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256';

export const maxAdvertiseURLs = 8;
