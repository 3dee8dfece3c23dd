/**
 * Adds nodes to a running cluster. A new node first receives the data without a vote, so that the cluster never waits for
 * a node that has nothing yet (dissertation, section 4.2.1), and is promoted once it has caught up.
 */

import { UserError, usageError } from '../../../base/errors/user-error.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import type { ShardState } from '../../../contracts/report/shard-state.js';
import { NODES_MAX } from '../../../contracts/settings/cluster-settings.js';
import { reasonAgainstWeight } from '../../../contracts/shards/placement.js';
import { requireZone, zoneNames } from '../../../contracts/zones/zones.js';
import { clusterOption } from '../../api/clusters.js';
import type { AddRequest, NodeActionResult } from '../../api/control.js';
import type { MemberChange } from '../../api/operation.js';
import { addCommand } from '../../api/operation-commands.js';
import { withNodesInSight } from '../processes/out-of-sight.js';
import { type ClusterRecord, isNode, requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { endOperation, saveOperation } from '../registry/operations.js';
import { presentRecord } from '../registry/present-record.js';
import { awaitCaughtUp, whileCatchingUp } from './catching-up.js';
import { areVoters, joinNodes } from './join-nodes.js';
import { awaitMoves, requireShardMajorities } from './moving-replicas.js';
import {
  askForMembers,
  leftUnfinished,
  type MemberOptions,
  type RequestContext,
  requestChange,
  requestContext,
} from './request-change.js';
import { earlierChange, registerVoters } from './save-members.js';
import { startJoining } from './start-new-nodes.js';

/** Throws a `UserError` after it has removed the new nodes again, unless replicas of shards may be moving to them. */
export function addNodes(
  home: Home,
  cluster: string,
  request: AddRequest,
  options: MemberOptions,
): Promise<readonly NodeActionResult[]> {
  return withNodesInSight(home, cluster, 'node add', options, async () => {
    const record = requireClusterRecord(home, cluster);
    if (request.asLearners) checkLearners(record);
    checkWeight(record, request);
    const zone = request.zone === undefined ? undefined : requireZone(request.zone, zoneNames(record.zones));
    const command = addCommand(home.named(cluster), { ...request, zone });
    const earlier = earlierChange(record, (one) => one.command === command);
    if (earlier === undefined) checkSize(record, request.count);
    const change = earlier ?? { kind: 'node add', command, joining: [], nodes: [] };
    const asked = requestContext(home, record, options);
    if (change.nodes.length > 0) return continueMoves(asked, change, options);
    const known = await askForMembers(asked);
    const before = request.asLearners ? [] : await requireShardMajorities(asked);
    const movesReplicas = before.length > 0;
    const added = await joinNodes(asked, known, { ...request, zone, change }, async (requests, ids) => {
      if (request.asLearners) await awaitCaughtUp(requests, ids, options.onProgress);
      else if (!areVoters(known, ids)) {
        await whileCatchingUp(requests, ids, options.onProgress, (watched) =>
          requestChange(watched, ['PROMOTE', ...ids], (members) => areVoters(members, ids)),
        );
      }
      if (movesReplicas) saveOperation(home, requests.record, { ...change, joining: [], nodes: ids });
      registerVoters(home, requests.record, ids, !request.asLearners);
    });
    if (movesReplicas)
      await finishMoves(asked, { ...change, nodes: added.map(({ id }) => id) }, before, options);
    return added;
  });
}

/** An earlier command has given the new nodes their vote. Some may have been removed or demoted since. */
async function continueMoves(
  asked: RequestContext,
  change: MemberChange,
  options: MemberOptions,
): Promise<readonly NodeActionResult[]> {
  const { home, record } = asked;
  const ids = change.nodes.filter((id) => record.members.some((member) => member.id === id));
  const started = ids.length === 0 ? [] : await startJoining(asked, ids);
  const known = await askForMembers(asked);
  registerVoters(
    home,
    record,
    ids.filter((id) => areVoters(known, [id])),
    true,
  );
  await finishMoves(asked, change, await requireShardMajorities(asked), options);
  return started.map((node) => ({ ...node, outcome: 'added' }));
}

async function finishMoves(
  asked: RequestContext,
  change: MemberChange,
  before: readonly ShardState[],
  { onProgress }: MemberOptions,
): Promise<void> {
  const record = presentRecord(asked.home, asked.record);
  try {
    await awaitMoves({ ...asked, record }, before, change.nodes, onProgress);
  } catch (error) {
    throw leftUnfinished(error, change);
  }
  endOperation(asked.home, record, change);
}

function checkWeight({ name, sharding }: ClusterRecord, { weight }: AddRequest): void {
  if (weight === undefined) return;
  if (sharding === undefined) {
    const message = `A weight needs shards: every node of "${name}" has every key.`;
    throw usageError('BAD_WEIGHT', message, 'Leave out --weight.');
  }
  const reason = reasonAgainstWeight(weight);
  if (reason !== null) throw usageError('BAD_WEIGHT', `Cannot add a node: ${reason}.`, 'Example: --weight 2');
}

/** The nodes of a cluster share one machine. */
function checkSize(record: ClusterRecord, added: number): void {
  const count = record.members.filter(isNode).length;
  if (count + added <= NODES_MAX) return;
  throw usageError(
    'TOO_MANY_NODES',
    `A cluster has at most ${NODES_MAX} nodes, and "${record.name}" has ${count}.`,
    `To put a new node in the place of another one: conclave node replace NODE${clusterOption(record)}`,
  );
}

function checkLearners({ engine }: ClusterRecord): void {
  if (ENGINES[engine].hasSharedLog) return;
  throw new UserError(
    'NOT_SUPPORTED',
    'Under Paxos, a node without a vote stores nothing.',
    'Leave out --learner: the cluster needs only a majority of the nodes.',
  );
}
