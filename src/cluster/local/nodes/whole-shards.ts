/** Waits until nodes that have started again count for all their shards, so that another node may go down. */

import { UserError } from '../../../base/errors/user-error.js';
import { durationText } from '../../../base/text/duration.js';
import { clusterOption } from '../../api/clusters.js';
import type { Patience } from '../../api/control.js';
import { electionMsMax } from '../../api/timeouts.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { CatchUpGoals } from '../state/catch-up-goal.js';
import { awaitNodes } from '../state/node-progress.js';
import { type ShardGroup, shardGroups } from '../state/shard-status.js';
import { stalledHint } from '../state/trouble.js';
import { describeStuck, hasEnded, isStopped, noteProgress, type ShardContext } from './stuck-shards.js';

/**
 * Resolves once each replica on `ids` has caught up; at once without shards.
 * `timeoutMs` counts only while there is no progress. Throws `NODE_ENDED`, `NO_QUORUM` and `TIMEOUT`.
 */
export async function awaitWholeShards(
  home: Home,
  record: ClusterRecord,
  ids: readonly string[],
  { signal, timeoutMs }: Patience,
  onProgress: (whole: number, all: number) => void = () => {},
): Promise<void> {
  if (record.sharding === undefined) return;
  const goals = new CatchUpGoals();
  await awaitNodes(
    home,
    record,
    { signal, timeoutMs: timeoutMs + electionMsMax(record) },
    (nodes, deadline) => {
      const shards = shardGroups(record, nodes).filter(({ replicas }) =>
        replicas.some((id) => ids.includes(id)),
      );
      for (const shard of shards) goals.of(shard.id).update(shard.nodes);
      const behindIn = (shard: ShardGroup): readonly string[] =>
        shard.nodes
          .filter((node) => ids.includes(node.member.id) && !goals.of(shard.id).isReachedBy(node))
          .map(({ member }) => member.id);
      const pending = shards.filter((shard) => behindIn(shard).length > 0);
      onProgress(shards.length - pending.length, shards.length);
      const [first] = pending;
      if (first === undefined) return true;
      deadline.advance('shards', shards.length - pending.length);
      for (const shard of pending) noteProgress(deadline, shard, behindIn(shard));
      const context = { home, record, nodes };
      requireRunning(context, pending.flatMap(behindIn));
      const lacking = pending.filter((shard) => (deadline.isOver ? !shard.quorum : isStopped(shard, nodes)));
      if (lacking.length > 0) {
        const { hint, problem } = describeStuck(context, lacking);
        throw new UserError('NO_QUORUM', `${ids.join(', ')} cannot catch up, because ${problem}.`, hint);
      }
      if (deadline.isOver) {
        const problem = `${behindIn(first).join(', ')} has not caught up with shard ${first.id}`;
        throw new UserError(
          'TIMEOUT',
          `No progress for ${durationText(deadline.timeoutMs)}: ${problem}.`,
          stalledHint(context, nodes),
        );
      }
      return undefined;
    },
  );
}

function requireRunning({ nodes, record }: ShardContext, ids: readonly string[]): void {
  const id = nodes.find((node) => hasEnded(node) && ids.includes(node.member.id))?.member.id;
  if (id === undefined) return;
  const hint = `To see why: conclave logs ${id}${clusterOption(record)}`;
  throw new UserError('NODE_ENDED', `${id} exited before it had caught up with its shards.`, hint);
}
