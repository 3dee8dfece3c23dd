/** Finds out why a cluster did not carry out an operation, by looking at all its nodes. */

import { UserError } from '../../../base/errors/user-error.js';
import { durationText } from '../../../base/text/duration.js';
import { ClientError } from '../../api/client-error.js';
import { describeOutOfSight, isStopped, OUT_OF_SIGHT_HINT } from '../../api/status.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { shardGroups } from '../state/shard-status.js';
import { type ObservedNode, observeNodes, reportsOf } from '../state/status.js';
import {
  type Diagnosis,
  describeProblem,
  diagnose,
  diagnoseShards,
  groupTroubles,
} from '../state/trouble.js';

/** Errors that an unavailable node may have caused. All but the last guarantee that nothing was done. */
const EXPLAINABLE: readonly string[] = [
  'TIMEOUT',
  'UNREACHABLE',
  'NO_QUORUM',
  'WRONG_PASSWORD',
  'UNKNOWN_OUTCOME',
];

/**
 * `asked`: the nodes that the operation could use; null: any. `waitedMs`: null if earlier parts of the operation have
 * succeeded. Returns errors whose cause is clear unchanged.
 */
export async function explainRefusal(
  error: unknown,
  home: Home,
  record: ClusterRecord,
  asked: readonly string[] | null,
  waitedMs: number | null,
): Promise<unknown> {
  if (!(error instanceof ClientError) || !EXPLAINABLE.includes(error.code)) return error;
  const nodes = await observeNodes(home, record);
  if (error.code === 'UNKNOWN_OUTCOME') return explainUnknownOutcome(error, home, record, nodes);
  if (
    nodes.some(({ outOfSight }) => outOfSight) &&
    nodes.every(({ report, wantsPassword }) => !report && !wantsPassword)
  ) {
    // Scripts know nodes whose processes can be seen, but that do not answer, as a lack of quorum.
    const code = nodes.some(({ identity, outOfSight }) => outOfSight && identity)
      ? 'NO_QUORUM'
      : 'UNREACHABLE';
    return new UserError(code, describeOutOfSight(record.name), OUT_OF_SIGHT_HINT);
  }
  const obstacle = nodes[0]?.obstacle;
  // Scripts know an etcd that cannot be reached as a lack of quorum.
  if (obstacle)
    return new UserError(
      'NO_QUORUM',
      `The gateway of "${record.name}" ${obstacle}.`,
      obstacle.startsWith('cannot connect') ? 'It reads renewed certificates by itself.' : undefined,
    );
  const diagnosis = diagnoseFor(error, home, record, nodes);
  if (diagnosis !== null) {
    const isDown = nodes.every(({ process }) => process === 'stopped' || process === 'crashed');
    const effect = waitedMs === null ? '' : ` Nothing was done; gave up after ${durationText(waitedMs)}.`;
    const state = isStopped({ nodes }) ? 'is stopped' : `has no quorum: ${diagnosis.problem}`;
    const message = `${diagnosis.subject} ${state}.${effect}`;
    const code = error.code === 'WRONG_PASSWORD' ? error.code : isDown ? 'UNREACHABLE' : 'NO_QUORUM';
    return new UserError(code, message, diagnosis.hint);
  }
  const groups = groupTroubles(
    nodes,
    nodes.filter(({ member }) => asked?.includes(member.id) === true),
  );
  if (groups.length === 0) return error;
  const { problem, hint } = describeProblem(home, record, groups);
  return new UserError(error.code, `${problem}: ${error.message}.`, hint);
}

/** Null if the group that the operation needed has a quorum. Shards keep serving without a majority of all nodes. */
function diagnoseFor(
  { code, shard }: ClientError,
  home: Home,
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
): (Diagnosis & { readonly subject: string }) | null {
  const shards = reportsOf(nodes).length === 0 ? [] : shardGroups(record, nodes);
  if (shards.length === 0 || (shard === null && code === 'NO_QUORUM')) {
    const diagnosis = diagnose(home, record, nodes);
    return diagnosis && { ...diagnosis, subject: `"${record.name}"` };
  }
  // A command without a key that gets no answer may be waiting for any shard.
  const isNeeded = (id: number): boolean => (shard === null ? code === 'TIMEOUT' : id === shard);
  const stopped = shards.find(({ id, quorum }) => !quorum && isNeeded(id));
  if (stopped === undefined) return null;
  const diagnosis = diagnoseShards(home, record, [stopped]);
  const names = stopped.nodes.map(({ member }) => member.id).join(', ');
  return diagnosis && { ...diagnosis, subject: `Shard ${stopped.id} (${names}) of "${record.name}"` };
}

/** Checking whether the write happened takes a read, so the cluster has to be repaired first. */
function explainUnknownOutcome(
  error: ClientError,
  home: Home,
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
): ClientError {
  // Nodes without a replica of the command's shard have nothing to do with it.
  const shards = error.shard === null || reportsOf(nodes).length === 0 ? [] : shardGroups(record, nodes);
  const groups = groupTroubles(nodes, shards.find(({ id }) => id === error.shard)?.nodes);
  if (groups.length === 0) return error;
  const { problem, hint } = describeProblem(home, record, groups);
  return new ClientError(error.code, `${error.message}. ${problem}`, `${hint} ; then ${error.hint}`);
}
