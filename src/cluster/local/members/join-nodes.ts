/** Starts new nodes and makes them members without a vote. What fails later takes them out again. */

import { UserError } from '../../../base/errors/user-error.js';
import { PROXY_LETTER } from '../../../contracts/members/proxy-name.js';
import type { MemberReport } from '../../../contracts/report/member-report.js';
import { clusterOption } from '../../api/clusters.js';
import type { AddRequest, NodeActionResult } from '../../api/control.js';
import type { MemberChange } from '../../api/operation.js';
import { ROLLBACK_GRACE_MS, stopNodes } from '../processes/stop-nodes.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { leftUnfinished, type RequestContext, requestChange, requestContext } from './request-change.js';
import { forgetMembers } from './save-members.js';
import { chooseNames, startJoining, startNewNodes } from './start-new-nodes.js';

const ROLLBACK_MS_MAX = 3000;

/** `change` has new nodes already if an earlier command began it. */
interface Join extends Pick<AddRequest, 'count' | 'name' | 'weight' | 'zone'> {
  readonly change: MemberChange;
}

/**
 * `known`: the present and former members. `complete`: what remains to be done with the new ones, which count as being added
 * until it ends. The caller holds the operation lock.
 */
export async function joinNodes(
  asked: RequestContext,
  known: readonly MemberReport[],
  { change, count, name, weight, zone }: Join,
  complete: (requests: RequestContext, ids: readonly string[]) => Promise<void>,
): Promise<readonly NodeActionResult[]> {
  const { home, sent } = asked;
  // The earlier command may have been interrupted while it was taking its nodes out again.
  const isUndone = change.joining.every((id) => known.some((one) => one.id === id && one.role === 'removed'));
  const isContinued = change.joining.length > 0 && !isUndone;
  if (change.joining.length > 0 && isUndone) await discard(asked, change.joining);
  const names = isContinued
    ? change.joining
    : chooseNames(asked.record, known, count, name, change.isOfProxy ? PROXY_LETTER : 'n');
  const fresh = isContinued ? null : await startNewNodes(asked, { ...change, joining: names }, zone);
  const record = fresh?.record ?? asked.record;
  const requests: RequestContext = { ...asked, record };
  try {
    const started = fresh?.started ?? (await startJoining(requests, names));
    const added = record.members.filter(({ id }) => names.includes(id) && !areMembers(known, [id]));
    const zones = added.flatMap((one) => one.zone ?? []);
    const words = [
      ...added.flatMap((one) => [one.id, one.host, `${one.clientPort}`, `${one.peerPort}`]),
      ...(weight === undefined ? [] : ['WEIGHT', `${weight}`]),
      ...(zones.length === 0 ? [] : ['ZONES', zones.join()]),
    ];
    if (added.length > 0)
      await requestChange(requests, ['ADD', ...words], (members) => areMembers(members, names));
    await complete(requests, names);
    return started.map((node) => ({ ...node, outcome: 'added' }));
  } catch (error) {
    // Once the replaced node may have left, taking out the new one would shrink the cluster.
    const mayHaveLeft = (id: string): boolean =>
      sent.has('PROMOTE') ||
      sent.has('REMOVE') ||
      !known.some((one) => one.id === id && (one.role === 'voter' || one.role === 'learner'));
    // Replicas begin to move with the vote, and moving them back may take as long.
    const mayHaveReplicas =
      record.sharding !== undefined && (sent.has('PROMOTE') || names.some((id) => areVoters(known, [id])));
    if (mayHaveReplicas || change.nodes.some(mayHaveLeft)) throw leftUnfinished(error, change);
    // Nodes that may have their vote keep running: the cluster may need them.
    if (!(await leaveCluster(home, record, names))) throw stillListed(error, record, names, change);
    await discard(requests, names);
    throw error;
  }
}

async function discard({ home, record }: RequestContext, ids: readonly string[]): Promise<void> {
  await stopNodes(home, record.name, ids, ROLLBACK_GRACE_MS);
  forgetMembers(home, record, ids);
}

function areMembers(members: readonly MemberReport[], ids: readonly string[]): boolean {
  return ids.every((id) => members.some((one) => one.id === id && one.role !== 'removed'));
}

export function areVoters(members: readonly MemberReport[], ids: readonly string[]): boolean {
  return ids.every((id) => members.some((one) => one.id === id && one.role === 'voter'));
}

export function areLearners(members: readonly MemberReport[], ids: readonly string[]): boolean {
  return ids.every((id) => members.some((one) => one.id === id && one.role === 'learner'));
}

export function areRemoved(members: readonly MemberReport[], ids: readonly string[]): boolean {
  return ids.every((id) => members.every((one) => one.id !== id || one.role === 'removed'));
}

/** Whether a majority confirmed that `ids` are no members. */
async function leaveCluster(home: Home, record: ClusterRecord, ids: readonly string[]): Promise<boolean> {
  const requests = requestContext(home, record, { timeoutMs: ROLLBACK_MS_MAX });
  try {
    await requestChange(requests, ['REMOVE', ...ids], (members) => areRemoved(members, ids));
    return true;
  } catch {
    return false;
  }
}

/** The nodes stay registered until the cluster can remove them. */
function stillListed(
  error: unknown,
  record: ClusterRecord,
  ids: readonly string[],
  { command }: MemberChange,
): unknown {
  if (!(error instanceof UserError)) return error;
  const names = ids.join(',');
  const option = clusterOption(record);
  return new UserError(
    error.code,
    `${error.message} ${names} could not be removed again, and the cluster may need a vote from there.`,
    `Start what is down, and remove it then: conclave up${option} ; conclave node remove ${names}${option} ; or finish the change: ${command}`,
  );
}
