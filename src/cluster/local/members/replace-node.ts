/**
 * Replaces a node by a new one under a new name, as needed when its disk is lost: no one remembers what it promised, so its
 * name must not vote again. The old node leaves in the same step in which the new one gets its vote.
 */

import { UserError, usageError } from '../../../base/errors/user-error.js';
import type { MemberReport } from '../../../contracts/report/member-report.js';
import { clusterOption } from '../../api/clusters.js';
import type { NodeActionResult } from '../../api/control.js';
import type { MemberChange } from '../../api/operation.js';
import { checkSelector } from '../../api/selectors.js';
import type { ClusterContext } from '../processes/launch.js';
import { withOperationLock } from '../processes/operation-lock.js';
import { stopGraceMs, stopNodes } from '../processes/stop-nodes.js';
import { type ClusterRecord, requireClusterRecord } from '../registry/cluster-record.js';
import { endOperation } from '../registry/operations.js';
import { whileCatchingUp } from './catching-up.js';
import { areRemoved, areVoters, joinNodes } from './join-nodes.js';
import type { MemberOptions } from './member-options.js';
import { askForMembers, requestChange, requestContext } from './request-change.js';
import { earlierChange, forgetMembers, registerVoters, setNodeAside } from './save-members.js';

/** After a failure, the new node is removed again, unless it may have taken the place of the old one. */
export function replaceNode(
  context: ClusterContext,
  cluster: string,
  former: string,
  name: string | null,
  options: MemberOptions,
): Promise<readonly NodeActionResult[]> {
  const { home } = context;
  return withOperationLock(home, cluster, 'node replace', options, async () => {
    const record = requireClusterRecord(home, cluster);
    const members = record.members.map(({ id }) => id);
    const earlier = earlierChange(
      record,
      ({ kind, nodes }) => kind === 'node replace' && nodes.includes(former),
    );
    if (earlier === undefined && !members.includes(former)) {
      checkSelector(former, members);
      throw usageError('ONE_NODE_ONLY', `Name one node to replace, such as n2.`);
    }
    const asked = requestContext(home, record, options);
    const known = await askForMembers(asked);
    const change: MemberChange = earlier ?? {
      kind: 'node replace',
      command: `conclave node replace ${former}${clusterOption(cluster)}`,
      joining: [],
      nodes: [former],
      asLearners: roleOf(record, known, former) === 'learner',
    };
    const { asLearners } = change;
    const added = await joinNodes(context, asked, known, { count: 1, name, change }, async (scene, ids) => {
      const hasRole = (now: readonly MemberReport[]): boolean => asLearners || areVoters(now, ids);
      const isDone = (now: readonly MemberReport[]): boolean => hasRole(now) && areRemoved(now, [former]);
      const replacing = areRemoved(known, [former]) ? [] : ['REPLACING', former];
      const words = hasRole(known) ? ['REMOVE', former] : ['PROMOTE', ...ids, ...replacing];
      if (!isDone(known))
        await whileCatchingUp(scene, ids, options.onProgress, (watched) =>
          requestChange(watched, words, isDone),
        );
      registerVoters(home, scene.record, ids, !asLearners);
    });
    // A voter without its data would look like a loss.
    registerVoters(home, record, [former], false);
    await stopNodes(home, cluster, [former], stopGraceMs(record));
    const setAside = setNodeAside(home, record, former);
    endOperation(home, forgetMembers(home, record, [former]), change);
    return [
      ...added,
      { id: former, outcome: 'removed', pid: null, ...(setAside === null ? {} : { setAside }) },
    ];
  });
}

/** Throws if the node is not a member: then it has no place that another one could take. */
function roleOf(record: ClusterRecord, known: readonly MemberReport[], id: string): MemberReport['role'] {
  const role = known.find((one) => one.id === id)?.role;
  if (role !== undefined && role !== 'removed') return role;
  const option = clusterOption(record.name);
  const removal = `conclave node remove ${id}${option}`;
  throw role === 'removed'
    ? new UserError(
        'NOT_A_MEMBER',
        `${id} has already been removed from "${record.name}", so no other node can take its place.`,
        `To delete its files: ${removal} ; to see whether anything else is left to do: conclave doctor`,
      )
    : new UserError(
        'NOT_A_MEMBER',
        `${id} never became a member of "${record.name}", so no other node can take its place.`,
        `Remove it, and add a new one: ${removal} ; conclave node add${option}`,
      );
}
