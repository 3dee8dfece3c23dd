/**
 * Replaces a node by a new one under a new name, as needed when its disk is lost: no one remembers what it promised, so its
 * name must not vote again. The old node leaves in the same step in which the new one gets its vote.
 */

import { UserError, usageError } from '../../../base/errors/user-error.js';
import type { MemberReport } from '../../../contracts/report/member-report.js';
import type { ShardState } from '../../../contracts/report/shard-state.js';
import { clusterOption } from '../../api/clusters.js';
import type { NodeActionResult } from '../../api/control.js';
import type { MemberChange } from '../../api/operation.js';
import { checkSelector } from '../../api/selectors.js';
import { withNodesInSight } from '../processes/out-of-sight.js';
import { stopGraceMs, stopNodes } from '../processes/stop-nodes.js';
import { type ClusterRecord, idsOf, requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { endOperation } from '../registry/operations.js';
import { awaitCaughtUp, whileCatchingUp } from './catching-up.js';
import { requireNoProxy } from './change-nodes.js';
import { whileDrained } from './drain-members.js';
import { areLearners, areRemoved, areVoters, joinNodes } from './join-nodes.js';
import { awaitMoves, requireShardMajorities } from './moving-replicas.js';
import { relieveLeader } from './relieve-leader.js';
import {
  askForMembers,
  type MemberOptions,
  type RequestContext,
  requestChange,
  requestContext,
} from './request-change.js';
import { earlierChange, forgetMembers, registerVoters, setNodeAside } from './save-members.js';

/** After a failure, the new node is removed again, unless it may have taken the place of the old one. */
export function replaceNode(
  home: Home,
  cluster: string,
  former: string,
  name: string | null,
  options: MemberOptions,
): Promise<readonly NodeActionResult[]> {
  return withNodesInSight(home, cluster, 'node replace', options, async () => {
    const record = requireClusterRecord(home, cluster);
    const members = idsOf(record);
    const earlier = earlierChange(
      record,
      ({ kind, nodes }) => kind === 'node replace' && nodes.includes(former),
    );
    if (earlier === undefined && !members.includes(former)) {
      checkSelector(former, members);
      throw usageError('ONE_NODE_ONLY', `Name one node to replace, such as n2.`);
    }
    requireNoProxy(record, [former], 'replace');
    const asked = requestContext(home, record, options);
    const known = await askForMembers(asked);
    const change: MemberChange = earlier ?? {
      kind: 'node replace',
      command: `conclave node replace ${former}${clusterOption(home.named(cluster))}`,
      joining: [],
      nodes: [former],
      asLearners: roleOf(record, known, former) === 'learner',
    };
    const { asLearners = false } = change;
    const before = await requireShardMajorities(asked);
    const weight = known.find(({ id }) => id === former)?.weight ?? undefined;
    const zone = record.members.find(({ id }) => id === former)?.zone;
    const added = await joinNodes(asked, known, { count: 1, name, weight, zone, change }, (requests, ids) => {
      const exchange = { former, ids, known, asLearners };
      return record.sharding === undefined || asLearners
        ? exchangeAtOnce(requests, exchange, options)
        : exchangeReplicas(requests, exchange, before, options);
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

interface Exchange {
  readonly former: string;
  /** The new node, which is a member already. */
  readonly ids: readonly string[];
  /** The members when this command began. */
  readonly known: readonly MemberReport[];
  readonly asLearners: boolean;
}

async function exchangeAtOnce(
  requests: RequestContext,
  { asLearners, former, ids, known }: Exchange,
  { onProgress }: MemberOptions,
): Promise<void> {
  const hasRole = (now: readonly MemberReport[]): boolean => asLearners || areVoters(now, ids);
  const isDone = (now: readonly MemberReport[]): boolean => hasRole(now) && areRemoved(now, [former]);
  const replacing = areRemoved(known, [former]) ? [] : ['REPLACING', former];
  const words = hasRole(known) ? ['REMOVE', former] : ['PROMOTE', ...ids, ...replacing];
  if (!isDone(known)) {
    // The old node keeps its clients for as long as it can. Under Paxos, the copying is a part of the change.
    if (requests.record.engine === 'raft' && !hasRole(known)) await awaitCaughtUp(requests, ids, onProgress);
    await relieveLeader(requests, [former]);
    await whileDrained(requests, [former], () =>
      whileCatchingUp(requests, ids, onProgress, (watched) => requestChange(watched, words, isDone)),
    );
  }
  registerVoters(requests.home, requests.record, ids, !asLearners);
}

/** Both votes change in one step, so the replicas move only once. The old node can be removed when they have left it. */
async function exchangeReplicas(
  requests: RequestContext,
  { former, ids, known }: Exchange,
  before: readonly ShardState[],
  { onProgress }: MemberOptions,
): Promise<void> {
  const isGone = (now: readonly MemberReport[]): boolean => areRemoved(now, [former]);
  const hasNoVote = (now: readonly MemberReport[]): boolean => isGone(now) || areLearners(now, [former]);
  const isDone = (now: readonly MemberReport[]): boolean => areVoters(now, ids) && hasNoVote(now);
  const demoting = hasNoVote(known) ? [] : ['DEMOTING', former];
  const words = areVoters(known, ids) ? ['DEMOTE', former] : ['PROMOTE', ...ids, ...demoting];
  if (!isDone(known)) {
    await relieveLeader(requests, [former]);
    await whileCatchingUp(requests, ids, onProgress, (watched) => requestChange(watched, words, isDone));
  }
  registerVoters(requests.home, requests.record, ids, true);
  registerVoters(requests.home, requests.record, [former], false);
  await awaitMoves(requests, before, ids, onProgress);
  if (!isGone(known))
    await whileDrained(requests, [former], () => requestChange(requests, ['REMOVE', former], isGone));
}

/** Throws if the node is not a member: then it has no place that another one could take. */
function roleOf(record: ClusterRecord, known: readonly MemberReport[], id: string): MemberReport['role'] {
  const role = known.find((one) => one.id === id)?.role;
  if (role !== undefined && role !== 'removed') return role;
  const option = clusterOption(record);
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
