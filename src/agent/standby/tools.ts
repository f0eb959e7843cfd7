// What the parts of the feeder share.
import type { SourceClient } from './source-client.ts';
import type { FeedTask } from '../protocol/feed-task.ts';
import type { SourceUsers } from './source-users.ts';
import type { PhaseTimer } from './phase-timer.ts';
import type { SpoolLimits } from './spool.ts';
import type { Notifier } from '../waiting.ts';

/** The task, folders and helpers that all parts of the feeder, a standby's replication agent, share. */
export interface FeederContext {
  readonly task: FeedTask;
  /** Has the mounted folders. */
  readonly root: string;
  /** As `feederFolders.work`. */
  readonly folder: string;
  readonly source: SourceClient;
  readonly users: SourceUsers;
  readonly notifier: Notifier;
  readonly limits: SpoolLimits;
  readonly createTimer: () => PhaseTimer;
}
