/** What is left of each shard on the nodes whose data is intact, running or not. */

import { UserError } from '../../../base/errors/user-error.js';
import { firstNote, placementIn } from '../../../contracts/shards/placement.js';
import { groupOf, type ShardId, type Sharding, shardOfGroup } from '../../../contracts/shards/slots.js';
import { zonesOfFounders } from '../../../contracts/zones/zones.js';
import type { Configuration } from '../../../protocols/consensus/types.js';
import { DiskFailureError } from '../../../server/wal/errors.js';
import { readOnlyNodeFileSystem } from '../../../server/wal/files/node-file-system.js';
import type { LogPosition } from '../../../server/wal/log/log-checks.js';
import { compareEnds, readGroupCopies } from '../../../server/wal/shared/group-copies.js';
import type { LostShards } from '../../api/control.js';
import { type ClusterRecord, foundersOf, nodeDataFolder } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { readGroupLosses } from '../registry/intact-data.js';
import type { ObservedNode } from '../state/observed-node.js';
import { observeShards } from '../state/shard-status.js';
import { observeNodes } from '../state/status.js';

interface ShardCopy {
  readonly shard: ShardId;
  readonly end: LogPosition;
  /** Null while the first ones are in force. */
  readonly members: Pick<Configuration, 'voters' | 'votersOutgoing'> | null;
}

/** The shards that `intact` cannot restore, although all of them were started. */
export async function findLostShards(
  home: Home,
  record: ClusterRecord,
  sharding: Sharding,
  intact: readonly string[],
): Promise<LostShards> {
  const nodes = await observeNodes(home, record);
  const copies: (ShardCopy & { readonly id: string; readonly isWhole: boolean })[] = [];
  for (const node of nodes.filter(({ member }) => intact.includes(member.id))) {
    const { id } = node.member;
    const losses = readGroupLosses(home, record, id);
    for (const copy of await copiesOn(home, record, node))
      copies.push({ ...copy, id, isWhole: losses.get(groupOf(copy.shard))?.of !== 'disk' });
  }
  const voters = foundersOf(record);
  const placement = firstNote(record.firstPlacementAlgorithm ?? 1, zonesOfFounders(voters, record.zones));
  const founders = placementIn({ placement, voters }, sharding);
  const empty: ShardId[] = [];
  const withoutMajority: ShardId[] = [];
  for (const { id: shard } of observeShards(record, nodes).filter(({ quorum }) => !quorum)) {
    const own = copies.filter((copy) => copy.shard === shard);
    const [best] = own.sort((one, other) => compareEnds(other.end, one.end));
    const { voters, votersOutgoing } = best?.members ?? { voters: founders[shard] ?? [], votersOutgoing: [] };
    const isLost = (electorate: readonly string[]): boolean =>
      electorate.length > 0 &&
      2 * own.filter(({ id, isWhole }) => isWhole && electorate.includes(id)).length <= electorate.length;
    if (isLost(voters) || isLost(votersOutgoing))
      ((best?.end.index ?? 0) > 0 ? withoutMajority : empty).push(shard);
  }
  return { empty, withoutMajority };
}

async function copiesOn(
  home: Home,
  record: ClusterRecord,
  { member, report }: ObservedNode,
): Promise<readonly ShardCopy[]> {
  if (report?.engine === 'raft') {
    return (report.sharding?.held ?? []).map((replica) => ({
      shard: replica.shard,
      end: { index: replica.lastLogIndex, term: replica.lastLogTerm },
      members: replica,
    }));
  }
  try {
    const copies = await readGroupCopies(readOnlyNodeFileSystem, nodeDataFolder(home, record, member.id));
    return [...copies].flatMap(([group, { configuration, end }]) => {
      const shard = shardOfGroup(group);
      return shard === null ? [] : { shard, end, members: configuration };
    });
  } catch (error) {
    // What cannot be read now is not lost.
    if (!(error instanceof DiskFailureError)) throw error;
    throw new UserError(
      'HOME_NOT_READABLE',
      `Cannot read the data of ${member.id}: ${error.message}`,
      'Run: conclave doctor',
    );
  }
}
