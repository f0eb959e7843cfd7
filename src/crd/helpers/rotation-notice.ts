// The warning about a CA rotation, on its way from the controller of certificates to the status: an annotation of the
// trust ConfigMap. Pure.
import { parseTimeMs, rfc3339 } from '../../values/time.ts';
import { annotations } from '../labels.ts';

const rotationReasons = ['CAReloadDue', 'CertificateReloadDue', 'CARotationHeld'] as const;

/** The notice to users during a CA or certificate rotation: who must reload which file, and by when. */
export interface RotationNotice {
  readonly reason: (typeof rotationReasons)[number];
  readonly message: string;
  readonly action: string;
  /** Processes that have read their files before `readBefore` can lose access at `deadline`. */
  readonly reload?: { readonly readBefore: string; readonly deadline: string };
}

export const isRotationReason = (reason: string): reason is RotationNotice['reason'] =>
  rotationReasons.some((each) => each === reason);

/** Serializes a certificate rotation notice as lines: reason, message, action, and the times. Empty without a notice. */
export const serializeRotationNotice = (notice: RotationNotice | undefined): string =>
  notice === undefined
    ? ''
    : [
        notice.reason,
        notice.message,
        notice.action,
        ...(notice.reload ? [notice.reload.readBefore, notice.reload.deadline] : []),
      ].join('\n');

/**
 * Reads the notice to users about a CA or certificate rotation from an object's annotations. Undefined if there is no
 * valid one.
 */
export function parseRotationNotice(objectAnnotations: Readonly<Record<string, string>>): RotationNotice | undefined {
  const [reason = '', message = '', action = '', ...times] = (
    objectAnnotations[annotations.rotationNotice] ?? ''
  ).split('\n');
  const [readBefore, deadline] = times.map(parseTimeMs).filter(Number.isFinite).map(rfc3339);
  if (!isRotationReason(reason)) return undefined;
  return { reason, message, action, ...(readBefore && deadline && { reload: { readBefore, deadline } }) };
}
