/** What the route to a shard needs of its node. */
import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Host } from '../../host.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import type { GroupMessage } from '../../replica-message.js';
import type { KnownShard } from './directory.js';

export interface RouteParts {
  readonly shard: ShardId;
  readonly self: NodeId;
  readonly host: Pick<Host, 'nowMs' | 'random' | 'steps'>;
  readonly requestMs: number;
  readonly electionMs: number;
  /** See `Shard.local`. */
  local(): RaftEngine | null;
  known(): KnownShard | null;
  /** See `Shard.replicas`. */
  replicas(): readonly NodeId[];
  /** See `Host.send`. */
  send(to: NodeId, message: GroupMessage): boolean;
}
