// How long the certificates of a cluster last, and when they are renewed. Pure.
// Danger avoided: an application that has read its files once loses its access. By default, a certificate is replaced
// while a year of it is left, which is longer than a Pod lives on a maintained Kubernetes.
import { durationMs, toGoDuration } from '../../values/duration.ts';
import type { EtcdClusterSpec } from '../schema/etcdcluster.ts';

/** Milliseconds. */
export interface CertificateLifetimes {
  readonly duration: number;
  /** How long before its expiry a certificate is renewed. */
  readonly renewBefore: number;
}

type LifetimeFields = Pick<NonNullable<EtcdClusterSpec['tls']>, 'duration' | 'renewBefore'>;

/**
 * The lifetimes of the certificates that the operator issues. `renewBefore` is at most half of the duration: with a
 * longer one, each reconcile could issue a certificate.
 */
export function certificateLifetimesOf(tls: LifetimeFields | undefined): CertificateLifetimes {
  const duration = durationMs(tls?.duration ?? '730d');
  return { duration, renewBefore: Math.min(duration / 2, tls?.renewBefore ? durationMs(tls.renewBefore) : Infinity) };
}

/**
 * The lifetimes in the Certificates for cert-manager, in its spelling. Only members have these certificates, and they
 * read them for each connection, so the defaults are short.
 */
export function certManagerLifetimesOf({
  duration = '2160h',
  renewBefore = '720h',
}: LifetimeFields = {}): Required<LifetimeFields> {
  const halfMs = Math.floor(durationMs(duration) / 2);
  return {
    duration,
    renewBefore: durationMs(renewBefore) > halfMs ? toGoDuration(`${String(halfMs)}ms`) : renewBefore,
  };
}
