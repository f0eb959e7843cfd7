// The steps of a plan for certificates. act.ts executes them.
import type { CARotationStep } from '../../pki/authority.ts';
import type { RenewalReason } from '../../pki/renewal.ts';
import type { CertificateCanaryStep } from './canary.ts';
import type { PublishedTrust } from './observed.ts';
import type { DesiredLeafSecret, TlsSide } from './wanted.ts';

export type NextPairStep =
  | { readonly kind: 'Issue'; readonly leaf: DesiredLeafSecret; readonly why: RenewalReason }
  /** Copies the certificate of another issuer. */
  | { readonly kind: 'Copy'; readonly leaf: DesiredLeafSecret };

export type CertificateStep =
  | NextPairStep
  | CertificateCanaryStep<NextPairStep>
  | { readonly kind: 'ChangeAuthority'; readonly side: TlsSide; readonly step: CARotationStep }
  /** Updates the owners and the notes of the CA's Secret. */
  | { readonly kind: 'KeepAuthority'; readonly side: TlsSide }
  /** Writes a deleted certificate again, because its CA is lost too. */
  | { readonly kind: 'BringBack'; readonly leaf: DesiredLeafSecret }
  /** Asks cert-manager for a certificate. */
  | { readonly kind: 'Request'; readonly leaf: DesiredLeafSecret }
  /** The certificate stays, and only the files beside it change. */
  | { readonly kind: 'WriteBundle'; readonly leaf: DesiredLeafSecret }
  /** Deletes the certificate of a user that the spec no longer lists. */
  | { readonly kind: 'Delete'; readonly leaf: DesiredLeafSecret }
  /** Deletes a certificate of a leftover CA, the trust ConfigMap with that CA, and the CA itself. */
  | { readonly kind: 'Withdraw'; readonly leaf: DesiredLeafSecret }
  | { readonly kind: 'Unpublish' }
  | { readonly kind: 'DropAuthority' }
  | { readonly kind: 'Publish'; readonly published: PublishedTrust; readonly problems: readonly string[] };
