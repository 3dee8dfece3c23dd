/**
 * Rebuilds a node whose data is lost or damaged from the other nodes, under its old name. The node does
 * not count toward a quorum until a leader with a quorum of the others has restored its log (see
 * raft/recovery.ts). This file makes sure that such a quorum exists before it changes anything.
 */

import { join } from 'node:path';
import { UserError, usageError, withFileErrors } from '../../../base/errors/user-error.js';
import { durationText } from '../../../base/text/duration.js';
import { hasOwnLog } from '../../../contracts/report/engines.js';
import { decodeLoss, encodeLoss, LOSS_FILE } from '../../../server/wal/loss.js';
import { NEW_REPLICA } from '../../../server/wal/shared/group-folders.js';
import { wipeLastBatch } from '../../../server/wal/wipe-last-batch.js';
import { clusterOption } from '../../api/clusters.js';
import type { NodeActionResult, OnRebuilding } from '../../api/control.js';
import { nodeList, refuseMissingProxy } from '../../api/selectors.js';
import { answerTimeoutMs, electionMsMax } from '../../api/timeouts.js';
import { start } from '../nodes/start-actions.js';
import { awaitWholeShards } from '../nodes/whole-shards.js';
import { awaitSockets } from '../processes/migrations/former-ports.js';
import { requireInSight, withNodesInSight } from '../processes/out-of-sight.js';
import { processesBeforeStart } from '../processes/stop-nodes.js';
import { kindOf } from '../registry/cluster-kind.js';
import {
  type ClusterRecord,
  idsOf,
  isMajority,
  nodeDataFolder,
  requireClusterRecord,
  votingMembersOf,
} from '../registry/cluster-record.js';
import { adoptDataFolder, refuseNewerNode } from '../registry/data-folders.js';
import type { Home } from '../registry/home.js';
import { lossHint, readGroupLosses, readNodeLoss } from '../registry/intact-data.js';
import type { LockWait } from '../registry/operation-lock.js';
import { setAside } from '../registry/registry.js';
import { writeWhole } from '../registry/write-whole.js';
import { CatchUpGoal } from '../state/catch-up-goal.js';
import { awaitNodes } from '../state/node-progress.js';
import { findLeader, hasQuorum, ledReportOf, type ObservedNode, observeNodes } from '../state/status.js';
import { diagnose } from '../state/trouble.js';
import { requireNoProxy } from './change-nodes.js';
import { renewEtcdMember } from './etcd-members.js';
import { requireShardMajorities } from './moving-replicas.js';
import { requestContext } from './request-change.js';

export interface RebuildOptions extends LockWait {
  readonly onProgress?: OnRebuilding;
}

/**
 * Resolves once the node has recovered. If a rebuild is already running, waits for it to finish. Throws a
 * `UserError`; a rejected request changes nothing.
 */
export function rebuildNode(
  home: Home,
  cluster: string,
  id: string,
  options: RebuildOptions,
): Promise<NodeActionResult> {
  requireClusterRecord(home, cluster);
  return withNodesInSight(home, cluster, 'node rebuild', options, async () => {
    await checkRebuild(home, cluster, id);
    let record = requireClusterRecord(home, cluster);
    const members = idsOf(record);
    const processes = await processesBeforeStart(home, record, members);
    const folder = nodeDataFolder(home, record, id);
    const aside = folderAside(folder);
    let pid = processes.get(id)?.[0]?.pid ?? null;
    if (pid === null) {
      await requireQuorumOfOthers(home, record, id, options);
      record = await awaitSockets(home, record, options);
      makeWay(home, cluster, id, folder);
      if (!kindOf(record).runsEtcd) startFromScratch(home, record, id, folder);
      else {
        await renewEtcdMember(home, record, id, options);
        adoptDataFolder(home, record, id);
      }
      const [result] = await start({ home, record, processes, wait: options }, [id]);
      pid = result?.pid ?? null;
    }
    await awaitRecovery(home, record, id, options);
    const place = setAside(home, cluster, aside, id);
    return { id, outcome: 'rebuilt', pid, ...(place === null ? {} : { setAside: place }) };
  });
}

/** Throws if the node cannot be rebuilt, whatever the others do. Changes nothing. */
export async function checkRebuild(home: Home, cluster: string, id: string): Promise<void> {
  const record = requireClusterRecord(home, cluster);
  const members = idsOf(record);
  checkRequest(record, members, id);
  await requireInSight(home, cluster);
  refuseNewerNode(home, record, id);
  const processes = await processesBeforeStart(home, record, [id]);
  const isRunning = (processes.get(id) ?? []).length > 0;
  const isBeingRebuilt =
    [readNodeLoss(home, record, id), ...readGroupLosses(home, record, id).values()].some(
      (loss) => loss?.of === 'disk' && loss.reason !== NEW_REPLICA.reason,
    ) || home.machine.isThere(folderAside(nodeDataFolder(home, record, id)));
  if (isRunning && !isBeingRebuilt) throw stillRunning(record, id);
  const hint = isRunning ? null : lossHint(home, record);
  if (hint === null) return;
  const message = `${id} cannot be rebuilt: most of the nodes have lost their data. Nothing was done.`;
  throw new UserError('NO_QUORUM', message, hint);
}

/** Where the old data of a node is kept until the node has recovered. */
export function folderAside(dataFolder: string): string {
  return `${dataFolder}-before-rebuild`;
}

function checkRequest(record: ClusterRecord, members: readonly string[], id: string): void {
  if (!members.includes(id)) {
    refuseMissingProxy(id, members);
    throw usageError('UNKNOWN_NODE', `There is no node "${id}". Nodes: ${nodeList(members)}.`);
  }
  if (!hasOwnLog(kindOf(record))) requireNoProxy(record, [id], 'rebuild');
  if (kindOf(record).hasSharedLog) return;
  throw new UserError(
    'NOT_SUPPORTED',
    `${id} cannot be rebuilt: under Paxos, no node knows what another one promised.`,
    `To put a new node in its place: conclave node replace ${id}${clusterOption(record)}`,
  );
}

function stillRunning(record: ClusterRecord, id: string): UserError {
  return new UserError(
    'NODE_RUNNING',
    `${id} is running.`,
    `To rebuild it, stop it first: conclave node stop ${id}${clusterOption(record)}`,
  );
}

/** Nodes that have just started may still be electing a leader, so it waits for that. */
async function requireQuorumOfOthers(
  home: Home,
  record: ClusterRecord,
  id: string,
  { timeoutMs, signal }: RebuildOptions,
): Promise<void> {
  const electionMs = Math.min(timeoutMs, answerTimeoutMs(record) + electionMsMax(record));
  await home.machine.poll({ signal, timeoutMs: electionMs }, async (deadline) => {
    const nodes = await observeNodes(home, record);
    const error = missingQuorumOfOthers(record, nodes, id);
    if (error === null) return true;
    const running = nodes.flatMap(({ member, process }) =>
      member.id !== id && process === 'running' ? member.id : [],
    );
    if (!isMajority(record, running) || deadline.isOver) throw error;
    return undefined;
  });
  await requireShardMajorities(requestContext(home, record, { timeoutMs, signal }), id);
}

/** The other nodes that follow one leader and have lost nothing must be a majority of all nodes. */
function missingQuorumOfOthers(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  id: string,
): UserError | null {
  const leader = findLeader(nodes.filter(({ member }) => member.id !== id));
  const leaderId = leader?.member.id ?? null;
  const sound = nodes.filter(({ member, report }) => {
    const led = ledReportOf(report);
    return member.id !== id && leaderId !== null && led?.leader === leaderId && led.recovering === null;
  });
  if (hasQuorum(nodes, sound)) return null;
  const voters = votingMembersOf(record);
  const needed = Math.floor(voters.length / 2) + 1;
  const have =
    leaderId === null
      ? 'there is no leader'
      : `only ${sound.map(({ member }) => member.id).join(', ')} ${sound.length === 1 ? 'does' : 'do'}`;
  const others = voters.filter((voter) => voter !== id).length;
  return new UserError(
    'NO_QUORUM',
    others < needed
      ? `${id} cannot be rebuilt: the ${others === 1 ? 'other node is' : 'other nodes are'} not a majority without it. Nothing was done.`
      : `${id} cannot be rebuilt: ${needed} of the other nodes must follow one leader, but ${have}. Nothing was done.`,
    others < needed
      ? 'Restore the data folder as the node left it.'
      : `Start the others: conclave up${clusterOption(record)}; or restore the data folder as the node left it.`,
  );
}

/** Keeps the old data, even if the rebuild is started several times. */
function makeWay(home: Home, cluster: string, id: string, folder: string): void {
  const aside = folderAside(folder);
  if (!home.machine.isThere(folder)) return;
  if (home.machine.isThere(aside) && isUnfinished(home, folder)) home.machine.remove(folder);
  else {
    setAside(home, cluster, aside, id);
    home.machine.move(folder, aside);
  }
}

/** The folder holds only what an interrupted rebuild wrote. */
function isUnfinished(home: Home, folder: string): boolean {
  const names = home.machine.listFolder(folder);
  if (!names.includes(LOSS_FILE)) return names.length === 0;
  return decodeLoss(home.machine.readText(join(folder, LOSS_FILE)) ?? '')?.of === 'disk';
}

/**
 * Writes the note before the owner file: without the note, the empty folder must not pass for the node's
 * data.
 */
function startFromScratch(home: Home, record: ClusterRecord, id: string, folder: string): void {
  const note = encodeLoss({ of: 'disk', reason: 'its data was lost, and it is being rebuilt' });
  writeWhole(home, join(folder, LOSS_FILE), note);
  adoptDataFolder(home, record, id);
}

function exitedEarly(record: ClusterRecord, id: string): UserError {
  const option = clusterOption(record);
  return new UserError(
    'NODE_ENDED',
    `${id} exited before it had recovered.`,
    `To see why: conclave logs ${id}${option} ; to rebuild it again: conclave node rebuild ${id}${option}`,
  );
}

async function awaitRecovery(
  home: Home,
  record: ClusterRecord,
  id: string,
  options: RebuildOptions,
): Promise<void> {
  const goal = new CatchUpGoal();
  await awaitNodes(home, record, options, (nodes, deadline) => {
    goal.update(nodes);
    const node = nodes.find(({ member }) => member.id === id);
    const own = ledReportOf(node?.report ?? null);
    if (own !== null && goal.lackOf(own) === null) return true;
    if (node?.process === 'crashed' || node?.process === 'stopped') throw exitedEarly(record, id);
    const all = ledReportOf(findLeader(nodes)?.report ?? null)?.lastLogIndex ?? 0;
    options.onProgress?.(own?.lastLogIndex ?? 0, all, 'entries');
    if (deadline.isOver) {
      const diagnosis = diagnose(home, record, nodes);
      throw new UserError(
        'TIMEOUT',
        `${id} has not recovered after ${durationText(options.timeoutMs)}. ${
          diagnosis === null
            ? 'It is running, and the others continue to rebuild it.'
            : `It needs a majority of the others: ${diagnosis.problem}.`
        }`,
        diagnosis?.hint ?? `See: conclave status${clusterOption(record)}`,
      );
    }
    return undefined;
  });
  await awaitWholeShards(home, record, [id], options, (whole, all) =>
    options.onProgress?.(whole, all, 'shards'),
  );
}

/** Of the last batch. */
const KEPT_SHARE = 0.5;

/** Does no damage unless the node could also be rebuilt. The lock keeps other losses away until it has recovered. */
export function damageTail(home: Home, cluster: string, id: string, wait: LockWait): Promise<void> {
  return withNodesInSight(home, cluster, 'node rebuild', wait, async () => {
    await checkRebuild(home, cluster, id);
    const record = requireClusterRecord(home, cluster);
    const members = idsOf(record);
    const processes = await processesBeforeStart(home, record, members);
    if ((processes.get(id) ?? []).length > 0) throw new UserError('NODE_RUNNING', `${id} is running.`);
    await requireQuorumOfOthers(home, record, id, wait);
    const folder = join(nodeDataFolder(home, record, id), 'log');
    if (!withFileErrors(home.folder, () => wipeLastBatch(folder, KEPT_SHARE))) return;
    await start({ home, record, processes, wait }, [id]);
    await awaitRecovery(home, record, id, wait);
  });
}
