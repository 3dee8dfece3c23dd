/** `node restart --rolling`. It saves no operation: a node that it leaves stopped is the first that the next one starts. */

import { isAbort } from '../../../base/errors/interrupted.js';
import { UserError } from '../../../base/errors/user-error.js';
import { clusterOption } from '../../api/clusters.js';
import {
  type NodeActionResult,
  NodesFailedError,
  type Patience,
  type RollingListener,
  type RollingProgress,
  RollingStoppedError,
} from '../../api/control.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import type { ObservedNode } from '../state/status.js';
import { withSelectedNodes } from './node-actions.js';
import { restartInTurn, type Turn } from './restart-in-turn.js';
import { LocalRestartable, type Restartable } from './restartable.js';
import { awaitSpareNode } from './spare-node.js';
import { hasEnded } from './stuck-shards.js';

/** The selector is resolved once, so `followers` are those of the beginning. */
export function rollSelected(
  home: Home,
  cluster: string,
  selector: string,
  patience: Patience,
  listener: RollingListener,
): Promise<readonly NodeActionResult[]> {
  return withSelectedNodes(home, cluster, 'restart', selector, patience, (_, ids) =>
    roll(new LocalRestartable(home, cluster, patience), ids, listener),
  );
}

/** Throws `RollingStoppedError`. */
export async function roll(
  cluster: Restartable,
  ids: readonly string[],
  listener: RollingListener,
): Promise<readonly NodeActionResult[]> {
  const restarted: string[] = [];
  let begun: readonly ObservedNode[] = [];
  const awaitTurn = async (left: readonly string[]): Promise<Turn> => {
    const turn = await awaitSpareNode(cluster, left, ids.length, listener);
    // From here on, the nodes count as begun.
    cluster.patience.signal?.throwIfAborted();
    begun = turn.nodes.filter(({ member }) => turn.ids.includes(member.id));
    return turn;
  };
  const onCaughtUp = (node: NodeActionResult): void => {
    restarted.push(node.id);
    listener.onCaughtUp?.(node);
  };
  try {
    return await restartInTurn(cluster, ids, awaitTurn, { ...listener, onCaughtUp });
  } catch (error) {
    const unfinished = begun.filter(({ member }) => !restarted.includes(member.id));
    const touched = isAbort(error) ? unfinished : await withoutUntouched(cluster, unfinished);
    const notBack = touched.map(({ member }) => member.id);
    const notRestarted = ids.filter((id) => !restarted.includes(id) && !notBack.includes(id));
    throw withProgress(cluster.record, error, { restarted, notBack, notRestarted });
  }
}

/** A node that could not start again, for example because its disk is full, is left running. */
async function withoutUntouched(
  cluster: Restartable,
  before: readonly ObservedNode[],
): Promise<readonly ObservedNode[]> {
  if (before.length === 0) return [];
  const alive = (await cluster.observe()).filter((node) => !hasEnded(node));
  return before.filter(({ identity }) => !alive.some((node) => node.identity?.pid === identity?.pid));
}

function withProgress(record: ClusterRecord, error: unknown, progress: RollingProgress): unknown {
  const isInterrupted = isAbort(error);
  const reason = isInterrupted ? new UserError('INTERRUPTED', 'Interrupted.') : error;
  if (!(reason instanceof UserError)) return error;
  const { notBack, notRestarted, restarted } = progress;
  const lists = Object.entries({
    Restarted: restarted,
    'Not back yet': notBack,
    'Not restarted': notRestarted,
  })
    .filter(([, ids]) => ids.length > 0)
    .map(([label, ids]) => `${label}: ${ids.join(', ')}.`);
  const hasBegun = restarted.length + notBack.length > 0;
  // After Ctrl-C, a node that is not back yet has been launched, and needs only time.
  const left = isInterrupted ? notRestarted : [...notBack, ...notRestarted];
  const option = clusterOption(record);
  const next =
    left.length === 0
      ? `To see the state of the nodes: conclave status${option}`
      : `${reason.hint === null ? 'To continue' : 'Then continue'}: conclave node restart ${left.join()} --rolling${option}`;
  return new RollingStoppedError(
    reason.code,
    `${reason.message}\n${hasBegun ? lists.join(' ') : 'No node was restarted.'}`,
    hasBegun ? [reason.hint ?? [], next].flat().join('\n') : reason.hint,
    progress,
    reason instanceof NodesFailedError ? reason.failed : undefined,
  );
}
