/** What a Raft group shares with the other groups of its node. A node without shards is the case of one group, which gets everything. */

import type { Host } from '../../contract/host.js';
import { GroupBatcher } from '../../shared/batcher.js';

/** How long a node applies entries in one turn. */
export const APPLY_MS = 10;

export interface NodeShares {
  /** How long the group may apply entries in this turn. */
  applyMs(): number;
  /** The memory that the keys of the other groups take. */
  otherDataBytes(): number;
  /** The other groups announce the long work of this one, too. */
  announceLongWork(): void;
  readonly batcher: GroupBatcher;
  /** Runs `action` ahead of the next tick if ticks are rare, together with those of the other groups. */
  aheadOfTick(action: () => void): void;
}

export function soleShares(host: Pick<Host, 'after' | 'nowMs'>, wake: () => void): NodeShares {
  return {
    applyMs: () => APPLY_MS,
    otherDataBytes: () => 0,
    announceLongWork: () => {},
    batcher: new GroupBatcher(host, wake, true),
    aheadOfTick: () => {},
  };
}
