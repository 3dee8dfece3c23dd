/**
 * Adds nodes to a running cluster. A new node first receives the data without a vote, so that the cluster never waits for
 * a node that has nothing yet (dissertation, section 4.2.1), and is promoted once it has caught up.
 */

import { UserError, usageError } from '../../../base/errors/user-error.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { clusterOption, NODES_MAX } from '../../api/clusters.js';
import type { AddRequest, NodeActionResult } from '../../api/control.js';
import { addCommand } from '../../api/operation-commands.js';
import type { ClusterContext } from '../processes/launch.js';
import { withOperationLock } from '../processes/operation-lock.js';
import { type ClusterRecord, requireClusterRecord } from '../registry/cluster-record.js';
import { awaitCaughtUp, whileCatchingUp } from './catching-up.js';
import { areVoters, joinNodes } from './join-nodes.js';
import type { MemberOptions } from './member-options.js';
import { askForMembers, requestChange, requestContext } from './request-change.js';
import { earlierChange, registerVoters } from './save-members.js';

/** Throws a `UserError` after it has removed the new nodes again. */
export function addNodes(
  context: ClusterContext,
  cluster: string,
  request: AddRequest,
  options: MemberOptions,
): Promise<readonly NodeActionResult[]> {
  const { home } = context;
  return withOperationLock(home, cluster, 'node add', options, async () => {
    const record = requireClusterRecord(home, cluster);
    if (request.asLearners) checkLearners(record);
    const command = addCommand(cluster, request);
    const earlier = earlierChange(record, (one) => one.command === command);
    if (earlier === undefined) checkSize(record, request.count);
    const change = earlier ?? { kind: 'node add', command, joining: [], nodes: [] };
    const asked = requestContext(home, record, options);
    const known = await askForMembers(asked);
    return joinNodes(context, asked, known, { ...request, change }, async (scene, ids) => {
      if (request.asLearners) await awaitCaughtUp(scene, ids, options.onProgress);
      else if (!areVoters(known, ids)) {
        await whileCatchingUp(scene, ids, options.onProgress, (watched) =>
          requestChange(watched, ['PROMOTE', ...ids], (members) => areVoters(members, ids)),
        );
      }
      registerVoters(home, scene.record, ids, !request.asLearners);
    });
  });
}

/** The nodes of a cluster share one machine. */
function checkSize(record: ClusterRecord, added: number): void {
  const count = record.members.length;
  if (count + added <= NODES_MAX) return;
  throw usageError(
    'TOO_MANY_NODES',
    `A cluster has at most ${NODES_MAX} nodes, and "${record.name}" has ${count}.`,
    `To put a new node in the place of another one: conclave node replace NODE${clusterOption(record.name)}`,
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
