/** Opens the Raft groups of a node with shards, on one log and with shared turns. */

import type { ShardPlacement } from '../../../../contracts/shards/placement.js';
import { groupOf, type ShardId } from '../../../../contracts/shards/slots.js';
import { longestDelayMs } from '../../../../contracts/zones/zone-delay.js';
import { GROUP_ID } from '../../../../protocols/consensus/types.js';
import { ReceiptBudget } from '../../../store/receipts/receipt-budget.js';
import { damageRemedy } from '../../../wal/damage-remedy.js';
import { withRemedy } from '../../../wal/errors.js';
import { SharedLog } from '../../../wal/shared/shared-log.js';
import type { Host } from '../../contract/host.js';
import { logOptions } from '../../shared/data-folder.js';
import { isBarrier } from '../raft/background-sync.js';
import { type MakeRaftCore, RaftReplica, type SharedNode } from '../raft/raft-replica.js';
import type { WriteRouter } from '../raft/writes/write-router.js';
import { ShardMover } from './moving/shard-mover.js';
import {
  clusterGroupSettings,
  firstPlacement,
  type ShardedSettings,
  shardSettings,
} from './sharded-settings.js';
import { SharedTurns, type TurnHooks } from './shared-turns.js';

/** The simulator replaces these to plant bugs. */
export interface GroupRules {
  readonly makeCore?: MakeRaftCore;
  readonly isBarrier?: typeof isBarrier;
}

export class NodeGroups {
  /** By shard; each replica gets a new one. */
  readonly movers = new Map<ShardId, ShardMover>();
  /** The memory of the keys of each shard here, as of the last tick. */
  private readonly dataBytes = new Map<ShardId | null, number>();
  private totalDataBytes = 0;
  private readonly receipts: ReceiptBudget;

  private constructor(
    private readonly settings: ShardedSettings,
    readonly turns: SharedTurns,
    readonly log: SharedLog,
    private readonly founders: ShardPlacement,
    private readonly makeCore: MakeRaftCore | undefined,
  ) {
    this.receipts = new ReceiptBudget(settings.dataBytesMax ?? Number.POSITIVE_INFINITY);
  }

  /** Throws the errors of the `wal` module. */
  static async open(
    settings: ShardedSettings,
    host: Host,
    hooks: TurnHooks,
    { isBarrier: mustSync = isBarrier, makeCore }: GroupRules,
  ): Promise<NodeGroups> {
    const turns = new SharedTurns(host, clusterGroupSettings(settings), settings.tickMs, hooks);
    const founders = firstPlacement(settings);
    const own = founders.flatMap((nodes, shard) => (nodes.includes(settings.id) ? groupOf(shard) : []));
    const log = await SharedLog.open({
      dataFolder: settings.dataFolder,
      fileSystem: host.fileSystem,
      firstGroups: [GROUP_ID, ...own],
      logOptions: (checkpoint) => logOptions(settings, host, checkpoint),
      afterTurn: (action) => turns.afterTurn(action),
      mustSync: settings.syncsInBackground ? mustSync : undefined,
    }).catch((error: unknown) => {
      throw withRemedy(error, damageRemedy('raft', settings.bootstrap.voters.length));
    });
    return new NodeGroups(settings, turns, log, founders, makeCore);
  }

  openCluster(): Promise<RaftReplica> {
    return RaftReplica.open(
      clusterGroupSettings(this.settings),
      this.turns.hostOf(null),
      this.makeCore,
      this.sharedWith(null, null),
    );
  }

  openShard(shard: ShardId, router: WriteRouter): Promise<RaftReplica> {
    const settings = shardSettings(this.settings, shard, this.founders[shard] ?? []);
    // An entry may wait one round trip for its turn, and its acknowledgement takes another.
    const lagTicks = Math.ceil((4 * longestDelayMs(this.settings)) / settings.tickMs);
    this.movers.set(shard, new ShardMover(settings.raft.electionTimeoutTicksMax, lagTicks));
    return RaftReplica.open(
      settings,
      this.turns.hostOf(shard),
      this.makeCore,
      this.sharedWith(shard, router),
    );
  }

  measureData(shard: ShardId, replica: RaftReplica | undefined): void {
    const bytes = replica?.engine.memory.dataBytes ?? 0;
    this.totalDataBytes += bytes - (this.dataBytes.get(shard) ?? 0);
    this.dataBytes.set(shard, bytes);
  }

  private sharedWith(shard: ShardId | null, router: WriteRouter | null): SharedNode {
    const storage = this.log.storageOf(shard === null ? GROUP_ID : groupOf(shard));
    const shares = this.turns.sharesOf({
      // Messages must get through while memory is full, and their marks are keys of the metadata group.
      otherDataBytes: () => (shard === null ? 0 : this.totalDataBytes - (this.dataBytes.get(shard) ?? 0)),
      receipts: this.receipts,
    });
    return { storage, shares, router };
  }
}
