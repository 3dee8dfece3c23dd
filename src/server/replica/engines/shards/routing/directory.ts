/**
 * What a node knows of all shards, also of those that it has no replica of. Each leader tells every node about its own shards, so
 * requests find them while the metadata group has no majority. A routing update can be outdated, so nothing but routing trusts it blindly.
 */
import type { ShardId } from '../../../../../contracts/shards/slots.js';
import type { NodeId } from '../../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../../protocols/raft/core.js';
import type { RoutingUpdate } from '../../../contract/replica-message.js';

export interface KnownShard extends RoutingUpdate {
  readonly leader: NodeId;
}

export class Directory {
  private readonly known = new Map<ShardId, KnownShard>();
  /** The shards whose leader may have restarted since its last update. */
  private readonly doubted = new Set<ShardId>();

  /** `learned` is called for each update that replaces what is known. */
  constructor(private readonly learned: (update: KnownShard) => void) {}

  /** Null if no leader of the shard was heard since this node started. */
  get(shard: ShardId): KnownShard | null {
    return this.known.get(shard) ?? null;
  }

  /** In the order of their ids. */
  get all(): readonly KnownShard[] {
    return [...this.known.values()].sort((one, other) => one.shard - other.shard);
  }

  learn(leader: NodeId, update: RoutingUpdate): void {
    const known = this.known.get(update.shard);
    const isOlder =
      known !== undefined && (update.term - known.term || update.commitIndex - known.commitIndex) < 0;
    if (isOlder && !(known.leader === leader && this.doubted.has(update.shard))) return;
    this.doubted.delete(update.shard);
    const learned = { ...update, leader };
    this.known.set(update.shard, learned);
    this.learned(learned);
  }

  /** Its next update counts even if it seems older: after a loss of data that someone has accepted, terms go back. */
  peerLost(peer: NodeId): void {
    for (const { leader, shard } of this.known.values()) if (leader === peer) this.doubted.add(shard);
  }

  /** Whether a leader has something to say that is not known here yet. */
  isBehind(shard: ShardId, core: RaftCore): boolean {
    const known = this.known.get(shard);
    return (
      core.term > (known?.term ?? 0) ||
      (core.term === known?.term && core.committedConfiguration !== known.configuration)
    );
  }
}

/** Null unless `core` leads and has committed in its term. Before that, it may not know the committed members. */
export function routingUpdateOf(shard: ShardId, core: RaftCore): RoutingUpdate | null {
  const { commitIndex, role, term } = core;
  if (role !== 'leader' || core.termAt(commitIndex) !== term) return null;
  return { shard, term, commitIndex, configuration: core.committedConfiguration };
}
