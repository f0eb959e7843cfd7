// A new cluster that starts with a snapshot: what the spec asks for, and where the snapshot is.
import type { RestoreSource } from '../../../src/controllers/cluster/observed/restore/restore.ts';
import type { Restore } from '../../../src/crd/schema/restore.ts';

/** Sample restore settings that start a cluster from the EtcdSnapshot `nightly`. */
export const fromSnapshot: Restore = { source: 'Snapshot', snapshotName: 'nightly' };

/** A sample resolved restore source: the snapshot's location in the store, and the agent image that restores it. */
export const foundSnapshot: Required<Pick<RestoreSource, 'program' | 'location'>> = {
  program: { image: 'operator:1', command: ['node', 'agent.js'], pullSecrets: [] },
  location: {
    destination: { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } },
    manifest: 'prod/old/nightly.json',
  },
};
