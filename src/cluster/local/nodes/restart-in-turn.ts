/** Restarts one node after the other, for `node restart --rolling` and `upgrade`. They differ in when a node may go. */

import { UserError } from '../../../base/errors/user-error.js';
import { durationText } from '../../../base/text/duration.js';
import { clusterOption } from '../../api/clusters.js';
import type { NodeActionResult, RollingListener } from '../../api/control.js';
import { electionMsMax } from '../../api/timeouts.js';
import { kindOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, roleIn } from '../registry/cluster-record.js';
import { observeShards } from '../state/shard-status.js';
import { findLeader, type ObservedNode } from '../state/status.js';
import { stalledHint } from '../state/trouble.js';
import { nodeIn, Readiness } from './readiness.js';
import type { Restartable } from './restartable.js';
import { hasEnded } from './stuck-shards.js';

export interface Turn {
  /** Several only if they cannot serve without each other. */
  readonly ids: readonly string[];
  /** For example `Restarting n2 (1 of 3)`. */
  readonly step: string;
}

/** `awaitTurn` looks at the cluster again, and resolves once some of the nodes `left` may go. Returns the nodes in the order of their starts. */
export async function restartInTurn(
  cluster: Restartable,
  ids: readonly string[],
  awaitTurn: (left: readonly string[]) => Promise<Turn>,
  listener: RollingListener,
): Promise<readonly NodeActionResult[]> {
  const done: NodeActionResult[] = [];
  for (let left = ids; left.length > 0;) {
    const turn = await awaitTurn(left);
    cluster.patience.signal?.throwIfAborted();
    listener.onStep?.(`${turn.step}.`);
    const nodes = await cluster.restart(turn.ids);
    await awaitCaughtUp(cluster, turn.ids, listener);
    for (const node of nodes) listener.onCaughtUp?.(node);
    done.push(...nodes);
    left = left.filter((id) => !turn.ids.includes(id));
  }
  return done;
}

/**
 * The turn of one of the nodes `left`, out of `count`. A node hands over all that it leads when it stops, and each handover delays
 * clients. So the leader of all nodes goes last, and before it those that lead the most shards. `verb`: such as `Restarting`.
 */
export function leadersLast(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  left: readonly string[],
  verb: string,
  count: number,
): Turn {
  const leader = findLeader(nodes)?.member.id;
  const shards = observeShards(record, nodes);
  const weightOf = (id: string): number =>
    id === leader ? Number.POSITIVE_INFINITY : shards.filter((shard) => shard.leader === id).length;
  const next = left.reduce((best, id) => (weightOf(id) < weightOf(best) ? id : best));
  const who = next === leader ? `the leader ${next}` : roleIn(record, next) === 'proxy' ? 'the proxy' : next;
  return { ids: [next], step: `${verb} ${who} (${count - left.length + 1} of ${count})` };
}

/** Only the time without progress counts. Throws `NODE_ENDED` and `TIMEOUT`. */
async function awaitCaughtUp(
  cluster: Restartable,
  ids: readonly string[],
  listener: RollingListener,
): Promise<void> {
  const { home, patience, record } = cluster;
  // The gateway to an attached etcd is in no group, and can restart whatever the state of etcd.
  if (!kindOf(record).ownsNodes) return;
  const readiness = new Readiness();
  await home.machine.poll(
    { ...patience, timeoutMs: patience.timeoutMs + electionMsMax(record) },
    async (deadline) => {
      const nodes = await cluster.observe();
      const groups = readiness.update(record, nodes, deadline);
      const missingAt = async (node: ObservedNode): Promise<string | null> => {
        const { id } = node.member;
        if (hasEnded(node)) {
          const hint = `To see why: conclave logs ${id}${clusterOption(record)}`;
          throw new UserError('NODE_ENDED', `${id} exited before it had caught up.`, hint);
        }
        const lacks = groups.flatMap((group) => {
          const replica = nodeIn(group, id);
          return (replica && readiness.lackOf(group, replica)) ?? [];
        });
        return lacks[0] ?? (node.membership === undefined ? cluster.missingRead(node, nodes) : null);
      };
      const awaited = nodes.filter(({ member }) => ids.includes(member.id));
      const missing = (await Promise.all(awaited.map(missingAt))).find((text) => text !== null);
      if (missing === undefined) return true;
      if (deadline.isOver) {
        const problem = `No progress for ${durationText(deadline.timeoutMs)} while waiting for ${ids.join(', ')} to catch up: ${missing}.`;
        throw new UserError('TIMEOUT', problem, stalledHint(cluster, nodes));
      }
      listener.onWait?.(missing);
      return undefined;
    },
  );
}
