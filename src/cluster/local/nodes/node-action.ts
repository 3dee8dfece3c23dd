/** What an action on nodes works with. */
import type { ClusterContext } from '../processes/launch.js';
import type { LockWait } from '../processes/operation-lock.js';
import type { ProcessIdentity } from '../processes/process-identity.js';
import type { ClusterRecord } from '../registry/cluster-record.js';

export interface NodeContext {
  readonly context: ClusterContext;
  readonly record: ClusterRecord;
  readonly processes: ReadonlyMap<string, readonly ProcessIdentity[]>;
  readonly wait: LockWait;
}
