// Expands volumes with a size online, and reports on their PVCs as the resizer of a CSI driver does.
import { errorMessage } from '../../../src/errors.ts';
import type { Kube } from '../../../src/kube/kube.ts';
import { claimKind, volumeKind, type Claim } from '../../../src/kube/objects.ts';
import { wholeQuantity } from '../../../src/values/quantity.ts';
import type { LoopVolume } from './loop-volume.ts';

/** While a PVC has this annotation, its expansion fails. The value is a key of `expansionFailures`. */
export const failExpansionAnnotation = 'volumes.test/fail-expansion';

/** A condition of a PVC, and the value for its `allocatedResourceStatuses`. */
interface ResizeError {
  readonly type: string;
  readonly message: string;
  readonly state: string;
}

const expansionFailures = {
  Infeasible: {
    type: 'ControllerResizeError',
    message: 'failed to expand pvc with rpc error: code = OutOfRange desc = the disk cannot have this size',
    state: 'ControllerResizeInfeasible',
  },
  Retrying: {
    type: 'ControllerResizeError',
    message: 'failed to expand pvc with rpc error: code = ResourceExhausted desc = the storage pool is full',
    state: 'ControllerResizeInProgress',
  },
} satisfies Record<string, ResizeError>;

export type ExpansionFailure = keyof typeof expansionFailures;

export const storageBytes = (amounts: Readonly<Record<string, string>> | undefined): number =>
  wholeQuantity(amounts?.['storage'] ?? '') ?? 0;

/** Grows the volume if its PVC requests more than it has. Throws if that is to be tried again. */
export async function expandVolume(kube: Kube, claim: Claim, volume: LoopVolume): Promise<void> {
  const { spec = {}, status = {} } = claim;
  const capacity = spec.resources?.requests ?? {};
  if (status.phase !== 'Bound' || storageBytes(capacity) <= storageBytes(status.capacity)) return;
  const failure = requestedFailure(claim);
  if (failure !== undefined) return applyStatus(kube, claim, failedStatus(claim, failure));
  try {
    await volume.grow(storageBytes(capacity));
  } catch (error) {
    const failed = { type: 'NodeResizeError', message: errorMessage(error), state: 'NodeResizeInProgress' };
    await applyStatus(kube, claim, failedStatus(claim, failed));
    throw error;
  }
  await kube.patch(volumeKind, { name: spec.volumeName ?? '' }, { spec: { capacity } });
  await applyStatus(kube, claim, { capacity, allocatedResources: capacity });
}

const requestedFailure = ({ metadata }: Claim): ResizeError | undefined =>
  new Map(Object.entries(expansionFailures)).get(metadata?.annotations?.[failExpansionAnnotation] ?? '');

/** Keeps the time of an earlier report, so that a repeated one changes nothing and causes no watch event. */
function failedStatus({ spec, status }: Claim, { type, message, state }: ResizeError): NonNullable<Claim['status']> {
  const earlier = status?.conditions?.find((condition) => condition.type === type);
  const since = { status: 'True', lastTransitionTime: earlier?.lastTransitionTime ?? new Date().toISOString() };
  return {
    capacity: status?.capacity ?? {},
    allocatedResources: spec?.resources?.requests ?? {},
    allocatedResourceStatuses: { storage: state },
    conditions: [
      { type: 'Resizing', ...since },
      { type, message, ...since },
    ],
  };
}

async function applyStatus(kube: Kube, claim: Claim, status: NonNullable<Claim['status']>): Promise<void> {
  const { name = '', namespace = '', resourceVersion = '' } = claim.metadata ?? {};
  await kube.apply(claimKind, { metadata: { name, namespace, resourceVersion }, status }, 'status');
}
