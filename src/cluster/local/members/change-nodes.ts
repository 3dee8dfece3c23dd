/** Removes, promotes and demotes members of a running cluster. */

import { hasCode, UserError } from '../../../base/errors/user-error.js';
import type { MemberReport } from '../../../contracts/report/member-report.js';
import { clusterOption } from '../../api/clusters.js';
import type { MemberAction, NodeActionResult } from '../../api/control.js';
import type { MemberChange } from '../../api/operation.js';
import { resolveSelectors } from '../nodes/resolve-selectors.js';
import { withNodesInSight } from '../processes/out-of-sight.js';
import { stopGraceMs, stopNodes } from '../processes/stop-nodes.js';
import { type ClusterRecord, requireClusterRecord, roleIn } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { endOperation, saveOperation } from '../registry/operations.js';
import { whileCatchingUp } from './catching-up.js';
import { whileDrained } from './drain-members.js';
import { areLearners, areRemoved, areVoters } from './join-nodes.js';
import { awaitMoves, requireShardMajorities } from './moving-replicas.js';
import { relieveLeader } from './relieve-leader.js';
import {
  askForMembers,
  leftUnfinished,
  type MemberOptions,
  type RequestContext,
  requestChange,
  requestContext,
} from './request-change.js';
import { earlierChange, forgetMembers, registerVoters } from './save-members.js';

interface Procedure {
  readonly outcome: string;
  /** The outcome for a node that needed no change. */
  readonly already: string;
  /** Whether the change shows in the members. */
  isDone(members: readonly MemberReport[], ids: readonly string[]): boolean;
  /** What follows on this machine. */
  finish(home: Home, record: ClusterRecord, ids: readonly string[]): Promise<void> | void;
}

const PROCEDURES: Readonly<Record<MemberAction, Procedure>> = {
  remove: {
    outcome: 'removed',
    already: 'removed',
    isDone: areRemoved,
    finish: async (home, record, ids) => {
      // They learn of their removal and stop on their own; this waits for that.
      await stopNodes(home, record.name, ids, stopGraceMs(record));
      forgetMembers(home, record, ids);
    },
  },
  promote: {
    outcome: 'promoted',
    already: 'was already a voter',
    isDone: areVoters,
    finish: (home, record, ids) => void registerVoters(home, record, ids, true),
  },
  demote: {
    outcome: 'demoted',
    already: 'was already a learner',
    isDone: areLearners,
    finish: (home, record, ids) => void registerVoters(home, record, ids, false),
  },
};

/** Throws a `UserError` if the cluster refuses, or if no majority answers in time. */
export function changeNodes(
  home: Home,
  cluster: string,
  action: MemberAction,
  selector: string,
  options: MemberOptions,
): Promise<readonly NodeActionResult[]> {
  return withNodesInSight(home, cluster, `node ${action}`, options, async () => {
    const record = requireClusterRecord(home, cluster);
    const requests = requestContext(home, record, options);
    const known = await askForMembers(requests);
    const kind = `node ${action}` as const;
    const earlier = earlierChange(
      record,
      (one) => one.kind === kind && [one.selector, one.nodes.join()].includes(selector),
    );
    const chosen =
      earlier?.nodes ??
      (await resolveSelectors(home, withForeignMembers(record, known), [selector], options.timeoutMs));
    const ids = selector === 'all' ? chosen.filter((id) => roleIn(record, id) !== 'proxy') : chosen;
    if (action !== 'demote') requireNoProxy(record, ids, action);
    const command = `conclave ${kind} ${ids.join()}${clusterOption(home.named(cluster))}`;
    return applyChange(
      requests,
      known,
      action,
      { kind, command, joining: [], nodes: ids, selector },
      options,
    );
  });
}

/** `known`: the present and former members. The caller holds the operation lock. */
export async function applyChange(
  requests: RequestContext,
  known: readonly MemberReport[],
  action: MemberAction,
  change: MemberChange,
  options: MemberOptions,
): Promise<readonly NodeActionResult[]> {
  const { home, record } = requests;
  const ids = change.nodes;
  const earlier = earlierChange(record, (one) => one.command === change.command);
  const { already, finish, isDone, outcome } = PROCEDURES[action];
  const due = ids.filter((id) => !isDone(known, [id]));
  saveOperation(home, record, change);
  try {
    if (action !== 'promote') requireVoterLeft(record, known, due);
    if (record.sharding === undefined) await request(requests, action, due, options);
    else await changeWithShards(requests, action, known, ids, options);
  } catch (error) {
    const isRefused = hasCode(error, 'CHANGE_REFUSED');
    if (requests.sent.size > 0 || (earlier !== undefined && !isRefused)) throw leftUnfinished(error, change);
    endOperation(home, record, change);
    throw error;
  }
  await finish(home, record, ids);
  // Finishing an earlier change of these nodes would undo this one.
  const overruled = (record.operations ?? []).filter(
    (one) => 'joining' in one && one.joining.length === 0 && one.nodes.every((id) => ids.includes(id)),
  );
  for (const ended of [...overruled, change]) endOperation(home, record, ended);
  return ids.map((id) => ({ id, outcome: due.includes(id) ? outcome : already, pid: null }));
}

/** The proxy comes and goes with its setting. */
export function requireNoProxy(record: ClusterRecord, ids: readonly string[], verb: string): void {
  const proxy = ids.find((id) => roleIn(record, id) === 'proxy');
  if (proxy === undefined) return;
  const up = `conclave up${clusterOption(record)}`;
  throw new UserError(
    'CHANGE_REFUSED',
    `You cannot ${verb} ${proxy}, because it is the proxy that keeps the connections of the endpoint.`,
    `To repair it: ${up}\nTo remove it: ${up} --no-keep-connections`,
  );
}

async function request(
  requests: RequestContext,
  action: MemberAction,
  due: readonly string[],
  { onProgress }: MemberOptions,
): Promise<void> {
  if (due.length === 0) return;
  const { isDone } = PROCEDURES[action];
  if (action !== 'promote') await relieveLeader(requests, due);
  const change = (): Promise<void> =>
    whileCatchingUp(requests, action === 'promote' ? due : [], onProgress, (watched) =>
      requestChange(watched, [action.toUpperCase(), ...due], (members) => isDone(members, due)),
    );
  await (action === 'remove' ? whileDrained(requests, due, change) : change());
}

/** Replicas follow the votes. So a node loses its vote first, and is removed once they have left it. */
async function changeWithShards(
  requests: RequestContext,
  action: MemberAction,
  known: readonly MemberReport[],
  ids: readonly string[],
  options: MemberOptions,
): Promise<void> {
  const members = action === 'remove' ? ids.filter((id) => !areRemoved(known, [id])) : ids;
  if (members.length === 0) return;
  const before = await requireShardMajorities(requests);
  const vote = action === 'promote' ? 'promote' : 'demote';
  const due = members.filter((id) => !PROCEDURES[vote].isDone(known, [id]));
  await request(requests, vote, due, options);
  registerVoters(requests.home, requests.record, members, vote === 'promote');
  const hasReplicas = before.some(({ replicas }) => replicas.some((id) => members.includes(id)));
  // A node without replicas can leave although others are stuck.
  if (action !== 'remove' || due.length > 0 || hasReplicas)
    await awaitMoves(requests, before, members, options.onProgress);
  if (action === 'remove') await request(requests, action, members, options);
}

/** A client may have added members that have no process here. They can be changed like all others. */
function withForeignMembers(record: ClusterRecord, known: readonly MemberReport[]): ClusterRecord {
  const foreign = known
    .filter(({ id, role }) => role !== 'removed' && record.members.every((member) => member.id !== id))
    .map(({ host, id, peerPort, port }) => ({
      id,
      host: host ?? '',
      clientPort: port ?? 0,
      peerPort: peerPort ?? 0,
      role: 'voter' as const,
    }));
  return { ...record, members: [...record.members, ...foreign] };
}

/** `leaving`: the nodes that lose their vote. */
function requireVoterLeft(
  record: ClusterRecord,
  known: readonly MemberReport[],
  leaving: readonly string[],
): void {
  const { name } = record;
  const voters = known.filter(({ role }) => role === 'voter').map(({ id }) => id);
  if (leaving.length === 0 || voters.some((id) => !leaving.includes(id))) return;
  const option = clusterOption(record);
  throw new UserError(
    'CHANGE_REFUSED',
    `"${name}" needs at least one voter, and would have none without ${voters.join(', ')}.`,
    `To delete the whole cluster: conclave down --wipe${option} ; to keep it, add a node first: conclave node add${option}`,
  );
}
