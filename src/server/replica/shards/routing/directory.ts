/**
 * What a node knows of all shards, also of those that it has no replica of. Each leader tells every node about its own shards, so
 * requests find them while the group of all nodes has no majority. News can be outdated, so nothing but routing trusts it blindly.
 */
import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { ShardNews } from '../../replica-message.js';

export interface KnownShard extends ShardNews {
  readonly leader: NodeId;
}

export class Directory {
  private readonly known = new Map<ShardId, KnownShard>();
  /** The shards whose leader may have restarted since its last news. */
  private readonly doubted = new Set<ShardId>();

  /** `learned` is called for all news that replaces what is known. */
  constructor(private readonly learned: (news: KnownShard) => void) {}

  /** Null if no leader of the shard was heard since this node started. */
  get(shard: ShardId): KnownShard | null {
    return this.known.get(shard) ?? null;
  }

  learn(leader: NodeId, news: ShardNews): void {
    const known = this.known.get(news.shard);
    const isOlder =
      known !== undefined && (news.term - known.term || news.commitIndex - known.commitIndex) < 0;
    if (isOlder && !(known.leader === leader && this.doubted.has(news.shard))) return;
    this.doubted.delete(news.shard);
    const learned = { ...news, leader };
    this.known.set(news.shard, learned);
    this.learned(learned);
  }

  /** Its next news counts even if it seems older: after a loss of data that someone has accepted, terms go back. */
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
export function newsOf(shard: ShardId, core: RaftCore): ShardNews | null {
  const { commitIndex, role, term } = core;
  if (role !== 'leader' || core.termAt(commitIndex) !== term) return null;
  return { shard, term, commitIndex, configuration: core.committedConfiguration };
}
