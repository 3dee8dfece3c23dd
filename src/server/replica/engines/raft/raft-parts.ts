/** Dependencies shared by the parts of a Raft replica. */
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { ScriptShard } from '../../../store/commands/scripts/script-slots.js';
import type { Store } from '../../../store/store.js';
import type { GroupLog } from '../../../wal/group-log.js';
import type { Host } from '../../contract/host.js';
import type { Turns } from '../../shared/batcher.js';
import type { LogClock } from './log-clock.js';
import type { NodeShares } from './node-shares.js';

export interface RaftParts {
  readonly core: RaftCore;
  /** The machine that log entries are applied to. */
  readonly store: Store;
  /** While the disk is short of room, new writes are rejected; accepted ones still fit. */
  readonly wal: Pick<GroupLog, 'isShortOfRoom'>;
  readonly clock: LogClock;
  /** Infinity if the data may take any amount of memory. */
  readonly dataBytesMax: number;
  /** Present if the group is a shard. */
  readonly shard?: ScriptShard | undefined;
  readonly host: Pick<
    Host,
    'after' | 'clusterVersion' | 'defer' | 'interpreter' | 'log' | 'nowMs' | 'random' | 'steps' | 'wallMs'
  >;
  readonly shares: NodeShares;
  readonly turns: Pick<Turns, 'send' | 'wake'>;
}
