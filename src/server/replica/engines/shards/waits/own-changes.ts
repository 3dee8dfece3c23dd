/**
 * The changes of the entries that this node has appended as the leader of a shard. Each entry has one such node, so the feeds of
 * all nodes together report a change once, as the masters of Redis Cluster do. Revisions rise only within a shard.
 */
import type { ShardId } from '../../../../../contracts/shards/slots.js';
import type { ChangeFeed, ChangeListener } from '../../../../store/changes/change.js';
import type { RaftEngine } from '../../raft/raft-engine.js';

export class OwnChanges implements ChangeFeed {
  readonly isLive = true;
  /** For each listener, what ends its subscription to each replica. They keep no dropped replica in memory. */
  private readonly listeners = new Map<ChangeListener, WeakMap<RaftEngine, () => void>>();

  constructor(private readonly held: ReadonlyMap<ShardId, { readonly engine: RaftEngine }>) {}

  subscribe(listener: ChangeListener): () => void {
    const endings = new WeakMap<RaftEngine, () => void>();
    for (const { engine } of this.held.values()) endings.set(engine, listen(engine, listener));
    this.listeners.set(listener, endings);
    return () => {
      this.listeners.delete(listener);
      for (const { engine } of this.held.values()) endings.get(engine)?.();
    };
  }

  /** Call it for each new replica. */
  add(engine: RaftEngine): void {
    for (const [listener, endings] of this.listeners) endings.set(engine, listen(engine, listener));
  }
}

function listen(engine: RaftEngine, listener: ChangeListener): () => void {
  return engine.changes.subscribe({
    changed: (commit) => {
      if (engine.isApplyingOwnEntry) listener.changed(commit);
    },
    missed: () => listener.missed(),
  });
}
