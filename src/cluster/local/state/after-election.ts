/** Waits out an election, so that the selector `leader` also works right after a fault, and on a busy machine. */

import { needsLeader, shardSelectorOf } from '../../../contracts/report/node-names.js';
import { chooseShard } from '../../../contracts/shards/shard-choice.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { Patience } from '../../api/control.js';
import type { SelectorContext } from '../../api/selectors.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { kindOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, votingMembersOf } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { observeShards, shardGroups } from './shard-status.js';
import { findLeader, type ObservedNode, observeNodes } from './status.js';
import { noLeaderError } from './trouble.js';

/** A cluster that needs longer is probably partitioned. */
const ELECTION_TIMEOUTS_MAX = 10;

/**
 * The nodes once one of them leads, too few run to elect one, or time is up. With `atOnce`, as they are now. `shard`: the group to
 * wait for; null: that of all nodes.
 */
async function observeAfterElection(
  home: Home,
  record: ClusterRecord,
  { signal, timeoutMs }: Patience,
  atOnce: boolean,
  shard: ShardId | null,
): Promise<readonly ObservedNode[]> {
  return home.machine.poll(
    { signal, timeoutMs: Math.min(timeoutMs, ELECTION_TIMEOUTS_MAX * record.electionTimeoutMs) },
    async (deadline) => {
      const nodes = await observeNodes(home, record, Math.min(timeoutMs, answerTimeoutMs(record)));
      const state = shard === null ? undefined : observeShards(record, nodes)[shard];
      const voters = state?.replicas ?? votingMembersOf(record);
      const hasLeader = (state === undefined ? findLeader(nodes) : state.leader) !== null;
      const running = nodes.filter(
        ({ member, process }) => process === 'running' && voters.includes(member.id),
      );
      const canElect = kindOf(record).hasLeader && 2 * running.length > voters.length;
      if (atOnce || hasLeader || !canElect || deadline.isOver) return nodes;
      return undefined;
    },
  );
}

/** What `selector` needs to know of the leaders and shards. Queries the nodes only if it needs anything. Throws if its shard lacks the leader. */
export async function observeFor(
  home: Home,
  record: ClusterRecord,
  selector: string,
  patience: Patience,
  atOnce = false,
): Promise<Pick<SelectorContext, 'leader' | 'shards'> & { readonly nodes: readonly ObservedNode[] }> {
  const ofShard = shardSelectorOf(selector);
  if (ofShard === null && !needsLeader(selector)) return { leader: null, nodes: [] };
  const shard = ofShard === null ? null : chooseShard(ofShard.shard, record.sharding?.shards ?? 1);
  const nodes = await observeAfterElection(home, record, patience, atOnce || !needsLeader(selector), shard);
  const shards = shardGroups(record, nodes);
  const group = shard === null ? undefined : shards[shard];
  if (group?.leader === null && needsLeader(selector)) throw noLeaderError(home, record, nodes, group);
  return { leader: findLeader(nodes)?.member.id ?? null, shards, nodes };
}
