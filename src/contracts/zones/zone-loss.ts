/** What the loss of a zone would cost. That is computed from where the votes are, and never promised. */
import { majorityOf } from '../../protocols/consensus/quorum.js';
import type { NodeId } from '../../protocols/consensus/types.js';
import type { ZoneMembers } from './zones.js';

export interface ZoneStatus {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  /** If all other nodes run, the voters of the cluster and those of each shard keep a majority without this zone. */
  readonly survivesLoss: boolean;
  /** With shards, those that would lose their majority. */
  readonly shardsLost: readonly number[];
}

/** `shards`: the voters of each; empty for a cluster without shards. */
export function describeZones(
  zones: ZoneMembers,
  voters: readonly NodeId[],
  shards: readonly (readonly NodeId[])[],
): readonly ZoneStatus[] {
  return [...zones].map(([name, nodes]) => {
    const keepsMajority = (group: readonly NodeId[]): boolean =>
      group.filter((id) => !nodes.includes(id)).length >= majorityOf(group.length);
    const shardsLost = shards.flatMap((group, shard) => (keepsMajority(group) ? [] : shard));
    return { name, nodes, survivesLoss: keepsMajority(voters) && shardsLost.length === 0, shardsLost };
  });
}
