/** The settings and dependencies that the parts of a Raft replica share. */

import type { Configuration, GroupId } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftOptions } from '../../../../protocols/raft/options.js';
import type { ScriptShard } from '../../../store/commands/scripts/script-slots.js';
import { ReceiptBudget } from '../../../store/receipts/receipt-budget.js';
import type { Store } from '../../../store/store.js';
import type { GroupLog } from '../../../wal/group-log.js';
import type { Host } from '../../contract/host.js';
import type { CommonSettings } from '../../contract/node-replica.js';
import { GroupBatcher, type Turns } from '../../shared/batcher.js';
import type { Ticked, Ticker } from '../../shared/ticker.js';
import type { LogClock } from './log-clock.js';
import type { MakeWriteProtocol } from './writes/forwarded-writes.js';

export interface RaftParts {
  readonly core: RaftCore;
  /** The machine that log entries are applied to. */
  readonly store: Store;
  /** While the disk is short of room, new writes are rejected; accepted ones still fit. */
  readonly wal: Pick<GroupLog, 'isShortOfRoom'>;
  readonly clock: LogClock;
  /** Infinity if the data may take any amount of memory. */
  readonly dataBytesMax: number;
  readonly syncsInBackground?: boolean | undefined;
  /** Present if the group is a shard. */
  readonly shard?: ScriptShard | undefined;
  readonly host: Pick<
    Host,
    | 'after'
    | 'defer'
    | 'every'
    | 'interpreter'
    | 'isFenced'
    | 'log'
    | 'nowMs'
    | 'random'
    | 'steps'
    | 'timeouts'
    | 'wallMs'
  >;
  readonly shares: NodeShares;
  readonly turns: Pick<Turns, 'send' | 'wake'>;
}

/** How long a node applies entries in one turn. */
export const APPLY_MS = 10;

export type GroupTicks = Pick<Ticker, 'catchUp' | 'plan' | 'start' | 'stop'>;

export interface TickedGroup extends Ticked {
  /** See `RaftCore.isResting`. */
  readonly isResting: boolean;
  /** A leader sends its heartbeats at the next tick, even if they are not due yet. */
  heartbeatIsDue(): void;
}

/** What a Raft group shares with the other groups of its node. A node without shards is the case of one group, which gets everything. */
export interface NodeShares {
  /** How long the group may apply entries in this turn. */
  applyMs(): number;
  /** The memory that the keys of the other groups take. */
  otherDataBytes(): number;
  readonly batcher: GroupBatcher;
  readonly receipts: ReceiptBudget;
  /** Runs `action` ahead of the next tick if ticks are rare, together with those of the other groups. */
  aheadOfTick(action: () => void): void;
  /** Left out: the group has a timer of its own. */
  ticksOf?(group: TickedGroup): GroupTicks;
}

export function soleShares(
  host: Pick<Host, 'after' | 'nowMs'>,
  wake: () => void,
  dataBytesMax: number,
): NodeShares {
  return {
    applyMs: () => APPLY_MS,
    otherDataBytes: () => 0,
    batcher: new GroupBatcher(host, wake, true),
    receipts: new ReceiptBudget(dataBytesMax),
    aheadOfTick: () => {},
  };
}

export interface RaftReplicaSettings extends CommonSettings {
  /**
   * The configuration of a new cluster. Later, the log defines the members, and this only their addresses.
   */
  readonly bootstrap: Configuration;
  /** Timing in ticks, and limits, of the core. */
  readonly raft: Omit<
    RaftOptions,
    'id' | 'groupId' | 'idleHeartbeatTicks' | 'incarnation' | 'lease' | 'random' | `read${string}`
  >;
  /** How long a read lease lasts. Default: no leases. */
  readonly leaseMs?: number | undefined;
  /** Whether a proxy gets leases too; the same on all nodes. */
  readonly leasesToProxy?: boolean | undefined;
  /** How rarely a leader with nothing to do sends heartbeats. Default: a fixed interval. */
  readonly idleHeartbeatMs?: number | undefined;
  /** The same on all nodes: see `background-sync.ts`. */
  readonly syncsInBackground?: boolean;
  /** No commit rests on the disk of a proxy, and the leader sends again what it lacks. So it syncs its entries in the background. */
  readonly isProxy?: boolean;
  /** Default: `ReceiptProtocol`. */
  readonly writeProtocol?: MakeWriteProtocol | undefined;
  /** Default: the metadata group. */
  readonly groupId?: GroupId;
  /** Present if the group is a shard. */
  readonly shard?: ScriptShard;
  /** The recent changes that are kept for watchers. Default: `HISTORY_BYTES_MAX`. */
  readonly historyBytesMax?: number;
}
