/** The one way to watch keys through a node, whether they are in one history or in those of several shards. */
import type { ShardScope } from '../../../../contracts/shards/slots.js';
import type { Answer, Engine } from '../../contract/engine.js';
import type { Host } from '../../contract/host.js';
import type { WatchRequest } from '../../contract/watch-request.js';
import type { WatchHandle, WatchOutput } from '../../shared/watch/watcher.js';
import { Watchers } from '../../shared/watch/watchers.js';
import { ShardWatchers } from './shard-watchers.js';

export interface NodeWatchers {
  /** Answers `OK` before the first push, or an error. Null if it is refused at once. `selected` matters for a prefix. */
  add(request: WatchRequest, output: WatchOutput, answer: Answer, selected: ShardScope): WatchHandle | null;
}

/** Null for an engine whose changes have no order. `clusterId` must change whenever revisions may be used again. */
export function openWatchers(
  { history, shards }: Pick<Engine, 'history' | 'shards'>,
  host: Pick<Host, 'after' | 'defer' | 'nowMs' | 'timeouts'>,
  clusterId: string,
  requestMs: number,
  revisionOffset?: number,
): NodeWatchers | null {
  // With shards, the replica that a watch reads from adds the offset.
  if (shards !== null) return new ShardWatchers(shards, host, clusterId, requestMs);
  return history && new Watchers(history, host, clusterId, revisionOffset);
}
