/** The settings of a node with shards, and those of its groups that follow from them. */

import { firstNote, placementIn, type ShardPlacement } from '../../../../contracts/shards/placement.js';
import { groupOf, type ShardId, type Sharding } from '../../../../contracts/shards/slots.js';
import type { ZoneSettings } from '../../../../contracts/zones/zone-delay.js';
import { zonesOfFounders } from '../../../../contracts/zones/zones.js';
import { newConfiguration } from '../../../../protocols/consensus/configuration.js';
import { HISTORY_BYTES_MAX } from '../../../store/changes/change-ring.js';
import type { RaftReplicaSettings } from '../raft/raft-parts.js';
import { pulsesPerRound } from './pulses.js';

/** With fewer heartbeats in an election timeout, ticks of a whole heartbeat would be too coarse to separate candidates. */
const HEARTBEATS_PER_TIMEOUT_MIN = 4;
/** A few shards may get most of the writes, so each has at least this share of a budget of the node. */
const BUDGET_SHARE_MIN = 1 / 16;
const FIRST_PLACEMENT = { version: 1 };

/** Limits on memory and on the size of the log are those of the whole node. */
export interface ShardedSettings extends RaftReplicaSettings, ZoneSettings {
  readonly sharding: Sharding;
  /** The algorithm by which the founders place the shards. It never changes, unlike the one in the metadata group's configuration. */
  readonly firstPlacementAlgorithm: number;
  readonly revisionOffset?: number | undefined;
}

export function firstPlacement(settings: ShardedSettings): ShardPlacement {
  return placementIn(clusterGroupSettings(settings).bootstrap, settings.sharding);
}

/**
 * For the metadata group. All groups tick together, once for each heartbeat: a node then has fewer ticks to pass on to each
 * group, and has all its heartbeats for a peer in the same turn.
 */
export function clusterGroupSettings(settings: ShardedSettings): ShardedSettings {
  const { bootstrap, firstPlacementAlgorithm: algorithm, idleHeartbeatMs, raft, tickMs } = settings;
  const isCoarse = raft.electionTimeoutTicksMin >= HEARTBEATS_PER_TIMEOUT_MIN * raft.heartbeatTicks;
  const ticks = isCoarse ? raft.heartbeatTicks : 1;
  const pulseTicks = idleHeartbeatMs && Math.ceil(idleHeartbeatMs / (ticks * tickMs));
  return {
    ...settings,
    bootstrap: {
      ...bootstrap,
      placement: firstNote(algorithm, zonesOfFounders(bootstrap.voters, settings.zones)),
    },
    // The groups become its own together: see `sole-survivor.ts`.
    isSoleSurvivor: false,
    tickMs: ticks * tickMs,
    idleHeartbeatMs: pulseTicks && pulsesPerRound(settings.sharding.shards) * pulseTicks * ticks * tickMs,
    // The length of the shared log decides: see `log-trimmer.ts`.
    snapshotLogBytes: Number.POSITIVE_INFINITY,
    raft: {
      ...raft,
      heartbeatTicks: raft.heartbeatTicks / ticks,
      electionTimeoutTicksMin: Math.ceil(raft.electionTimeoutTicksMin / ticks),
      electionTimeoutTicksMax: Math.ceil(raft.electionTimeoutTicksMax / ticks),
    },
  };
}

/** `founders`: the first replicas of the shard. A later replica needs them, too, because it may get the log from its start. */
export function shardSettings(
  settings: ShardedSettings,
  shard: ShardId,
  founders: readonly string[],
): RaftReplicaSettings {
  const common = clusterGroupSettings(settings);
  const shareOf = (bytes: number): number =>
    Math.ceil(bytes * Math.max(1 / settings.sharding.shards, BUDGET_SHARE_MIN));
  return {
    ...common,
    groupId: groupOf(shard),
    shard: { id: shard, count: settings.sharding.shards },
    bootstrap: { ...newConfiguration(founders), placement: FIRST_PLACEMENT, mayRejoin: true },
    historyBytesMax: shareOf(HISTORY_BYTES_MAX),
    raft: {
      ...common.raft,
      logMemoryBytesMax: shareOf(common.raft.logMemoryBytesMax),
      uncommittedBytesMax: shareOf(common.raft.uncommittedBytesMax),
    },
  };
}
