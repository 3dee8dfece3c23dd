/**
 * Watches how the replicas of shards follow a change of the voters. The leaders of the shards move them by themselves, so a move
 * needs no command to go on, and any later command can wait for its end.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { durationText } from '../../../base/text/duration.js';
import { newestSharding, type ShardState } from '../../../contracts/report/shard-state.js';
import { explainedMoves, movesBetween, replicasMoved } from '../../../contracts/shards/moves.js';
import type { ShardPlacement } from '../../../contracts/shards/placement.js';
import type { WeightedNode } from '../../../protocols/ring/placement.js';
import type { OnCatchingUp } from '../../api/control.js';
import { describeStuck, isBlocked, isStopped, noteProgress } from '../nodes/stuck-shards.js';
import { type ObservedNode, reportsOf } from '../state/observed-node.js';
import { observeShards } from '../state/shard-status.js';
import { electoratesAmong, isIsolated, observeNodes } from '../state/status.js';
import { stalledHint } from '../state/trouble.js';
import type { RequestContext } from './request-change.js';

/**
 * The shards, once each has a majority; none for a cluster without shards. One that has none could not leave its nodes, and must
 * not lose them. `rebuilt`: only the shards that this node may have matter, and it does not count. Throws `NO_QUORUM`.
 */
export async function requireShardMajorities(
  context: RequestContext,
  rebuilt?: string,
): Promise<readonly ShardState[]> {
  const { deadline, home, record } = context;
  if (record.sharding === undefined) return [];
  return home.machine.poll(context, async () => {
    const nodes = await observeNodes(home, record);
    const shards = observeShards(
      record,
      nodes.filter(({ member }) => member.id !== rebuilt),
    );
    const lacking = shards.filter(
      ({ quorum, replicas, reports }) =>
        !quorum && (rebuilt === undefined || reports.size === 0 || replicas.includes(rebuilt)),
    );
    if (lacking.length === 0) return shards;
    const stopped = lacking.filter((shard) => isStopped(shard, nodes));
    if (stopped.length > 0 || deadline.isOver) {
      const { hint, problem } = describeStuck(
        { home, record, nodes },
        stopped.length > 0 ? stopped : lacking,
      );
      const what =
        rebuilt === undefined
          ? `The members of "${record.name}" cannot change`
          : `${rebuilt} cannot be rebuilt`;
      throw new UserError('NO_QUORUM', `${what} while ${problem}.`, hint);
    }
    return undefined;
  });
}

/**
 * Resolves once every shard is where the present voters place it. `before`: the shards before the change, from which the moves
 * are counted. `ids`: the nodes that changed. Throws `NODE_ENDED` if only nodes that are down could help, and `TIMEOUT`.
 */
export async function awaitMoves(
  context: RequestContext,
  before: readonly ShardState[],
  ids: readonly string[],
  onProgress: OnCatchingUp,
): Promise<void> {
  const { deadline, home, record } = context;
  if (record.sharding === undefined) return;
  deadline.advance('placement', 1);
  await home.machine.poll(context, async () => {
    const nodes = await observeNodes(home, record);
    // A node that is cut off cannot learn that it may delete its copy.
    const shards = observeShards(
      record,
      nodes.filter((node) => !isIsolated(node, nodes)),
    );
    const holders = committedHolders(nodes);
    const pending = holders && shards.filter(({ isSettled }) => !isSettled);
    if (holders !== null && pending !== null) {
      const planned = shards.map((shard) => shard.planned);
      const moves = explainedMoves(replicasOf(before), planned, { holders, changed: ids });
      const all = replicasMoved(moves);
      const done = Math.max(all - replicasMoved(movesBetween(replicasOf(shards), planned)), 0);
      const formerNodes = before[0]?.candidates ?? [];
      const relocation = { before: replicasOf(before), after: planned, formerNodes, holders };
      onProgress([{ id: ids.join(), done, all, unit: 'replicas', moves, relocation }]);
      if (pending.length === 0) return true;
      deadline.advance('replicas', done + shards.length - pending.length);
      for (const shard of pending) noteProgress(deadline, shard, shard.learners);
    }
    if (pending?.every((shard) => isBlocked(shard, nodes))) {
      const { hint, problem } = describeStuck({ home, record, nodes }, pending);
      throw new UserError('NODE_ENDED', `Not all replicas can move, because ${problem}.`, hint);
    }
    if (deadline.isOver) throw stalledError(context, nodes, pending);
    return undefined;
  });
}

function replicasOf(shards: readonly ShardState[]): ShardPlacement {
  return shards.map(({ replicas }) => replicas);
}

/** Null until they are the present voters. If the leader is lost right after a change, the others may not know yet that it is committed. */
function committedHolders(nodes: readonly ObservedNode[]): readonly WeightedNode[] | null {
  const holders = newestSharding(reportsOf(nodes))?.holders;
  const [voters] = electoratesAmong(nodes);
  return holders?.length === voters.length && holders.every(({ name }) => voters.includes(name))
    ? holders
    : null;
}

function stalledError(
  context: RequestContext,
  nodes: readonly ObservedNode[],
  pending: readonly ShardState[] | null,
): UserError {
  const { hint, problem } =
    pending === null
      ? {
          problem: 'no node that answers knows the new voters to be committed',
          hint: stalledHint(context, nodes),
        }
      : describeStuck({ ...context, nodes }, pending);
  return new UserError(
    'TIMEOUT',
    `No progress for ${durationText(context.deadline.timeoutMs)}: ${problem}.`,
    hint,
  );
}
