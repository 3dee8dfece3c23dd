/** Continues with the data of one node after a majority of the voters was lost for good. */

import { isDeepStrictEqual } from 'node:util';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { MapReply, type Reply } from '../../../base/resp/reply.js';
import type { PastBeginning } from '../../../contracts/past/past.js';
import { revisionOffsetAt } from '../../../contracts/past/revision-offset.js';
import { hasOwnLog } from '../../../contracts/report/engines.js';
import { hasToStayDown, repairOf } from '../../../server/wal/damage-remedy.js';
import { DamagedLogError, DamagedSnapshotError } from '../../../server/wal/errors.js';
import { examineData } from '../../../server/wal/examine-data.js';
import { unanswered } from '../../api/client-error.js';
import { clusterChanged, clusterOption } from '../../api/clusters.js';
import type { Patience, Survivor } from '../../api/control.js';
import { operationOf } from '../../api/operation.js';
import { oneName, refuseMissingProxy } from '../../api/selectors.js';
import type { WantedCluster } from '../../api/settings.js';
import type { ClusterStatus } from '../../api/status.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { findLostShards } from '../members/lost-shards.js';
import { start } from '../nodes/start-actions.js';
import { withNodesInSight } from '../processes/out-of-sight.js';
import { processesBeforeStart, stopGraceMs, stopNodes } from '../processes/stop-nodes.js';
import { kindOf } from '../registry/cluster-kind.js';
import {
  type ClusterRecord,
  countedMembersOf,
  idsOf,
  neededMembersOf,
  nodeDataFolder,
  proxyOf,
  requireClusterRecord,
  roleIn,
  votingMembersOf,
  zonesOf,
} from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { intactMembers, isIntactMajority, lossHint, withoutRemovedVoters } from '../registry/intact-data.js';
import type { LockWait } from '../registry/operation-lock.js';
import { recoveredFrom } from '../registry/recovered-cluster.js';
import { saveClusterRecord } from '../registry/registry.js';
import { compareCopies, rankCopies } from '../state/best-copy.js';
import { withConnection } from '../state/node-probe.js';
import { observeNodes } from '../state/status.js';
import { canServe } from '../state/trouble.js';
import { forNodesOnly } from './project-edits.js';
import { startLocked } from './start-cluster.js';

/**
 * What the node still has; `id` null: the node with the newest data. Starts it if it is down. Throws if the cluster has a majority,
 * or could have one: then nothing has to be lost.
 */
export function examineSurvivor(
  home: Home,
  cluster: string,
  id: string | null,
  patience: Patience,
): Promise<Survivor> {
  return withNodesInSight(home, cluster, 'recover', patience, async () => {
    const record = requireClusterRecord(home, cluster);
    const survivor = await chooseSurvivor(home, record, id);
    if (survivor.isConfirmed || record.sharding !== undefined) return survivor;
    const processes = await processesBeforeStart(home, record, idsOf(record));
    await start({ home, record, processes, wait: patience }, [survivor.id]);
    return {
      ...survivor,
      lastWriteMs: hasOwnLog(kindOf(record)) ? await timeOfLastWrite(home, record, survivor.id) : null,
    };
  });
}

/** Examines the cluster again, since anything may have happened while the user was reading about `confirmed`. */
export function recover(
  home: Home,
  cluster: string,
  confirmed: Survivor,
  wait: LockWait,
  wanted?: WantedCluster,
): Promise<ClusterStatus> {
  return withNodesInSight(home, cluster, 'recover', wait, async () => {
    let record = requireClusterRecord(home, cluster);
    const { better, id, isConfirmed, merged, others, shards } = await chooseSurvivor(
      home,
      record,
      confirmed.id,
    );
    if (!isConfirmed) {
      const isAsConfirmed = isDeepStrictEqual(
        [better, merged, others, shards],
        [confirmed.better, confirmed.merged, confirmed.others, confirmed.shards],
      );
      if (!isAsConfirmed) throw clusterChanged(cluster);
      await stopNodes(home, cluster, idsOf(record), stopGraceMs(record));
      const pastBeginning = await beginningAfterRecovery(home, record, id);
      const revisionOffset = revisionOffsetAt(home.machine.wallMs());
      record = { ...recoveredFrom(record, id, { others, intact: merged }), pastBeginning, revisionOffset };
      saveClusterRecord(home, record);
    }
    const request = {
      ...forNodesOnly(wanted, record),
      name: cluster,
      purpose: 'recover',
      wait: true,
      rollback: false,
    } as const;
    return (await startLocked({ home }, request, { ...wait, isPatient: true })).status;
  });
}

/** The stopped survivor will append one entry, which commits all before it. Known in advance, this holds whichever command finishes the recovery. */
async function beginningAfterRecovery(
  home: Home,
  record: ClusterRecord,
  id: string,
): Promise<PastBeginning | undefined> {
  if (!kindOf(record).canReplay) return undefined;
  const [copy] = await rankCopies(home, record, [id]);
  return copy?.last ? { revision: copy.last.index + 1, after: 'recover' } : undefined;
}

async function chooseSurvivor(home: Home, record: ClusterRecord, typed: string | null): Promise<Survivor> {
  const ids = neededMembersOf(record);
  const wanted = typed === null ? null : oneName(typed, ids, proxyOf(record), zonesOf(record));
  if (wanted !== null && !ids.includes(wanted)) {
    refuseMissingProxy(wanted, ids);
    throw usageError(
      'UNKNOWN_NODE',
      `There is no node "${wanted}" to continue with.`,
      `Nodes: ${ids.join(', ')}.`,
    );
  }
  const begun = operationOf(record, 'recover');
  const [only = ''] = ids;
  if (begun !== undefined && ids.length === 1) {
    return {
      id: only,
      others: begun.others,
      merged: begun.intact,
      last: null,
      lastWriteMs: null,
      better: null,
      isConfirmed: true,
    };
  }
  const intact = await readIntact(home, record);
  const copies = await rankCopies(home, record, intact);
  const [best] = copies;
  const own = wanted === null ? best : copies.find(({ id }) => id === wanted);
  if (own === undefined || best === undefined) {
    throw new UserError(
      'DATA_LOST',
      `The data of ${wanted ?? 'the last node'} is lost, too, so "${record.name}" cannot continue with it.`,
      lossHint(home, record, intact) ?? `The other nodes are a majority. Run: conclave doctor`,
    );
  }
  const shards = record.sharding && (await findLostShards(home, record, record.sharding, intact));
  if (shards === undefined || shards.empty.length + shards.withoutMajority.length === 0)
    await requireLostMajority(home, record, intact);
  const isOther = (id: string): boolean => id !== own.id;
  // Under Paxos, a node without a vote may still have keys that were deleted long ago.
  const voters = votingMembersOf(withoutRemovedVoters(home, record)).filter((id) => intact.includes(id));
  return {
    ...own,
    others: countedMembersOf(record)
      .map(({ id }) => id)
      .filter(isOther),
    merged: kindOf(record).hasOneLog ? [] : (shards === undefined ? voters : intact).filter(isOther),
    ...(shards && { shards }),
    lastWriteMs: null,
    better: compareCopies(record, best, own) > 0 ? best.id : null,
    isConfirmed: false,
  };
}

/** Reads the data of nodes that are down: it may be damaged without anyone knowing. */
async function readIntact(home: Home, record: ClusterRecord): Promise<readonly string[]> {
  const intact: string[] = [];
  for (const id of intactMembers(home, record)) {
    const fault = await examineData(nodeDataFolder(home, record, id));
    const isDamaged = fault instanceof DamagedLogError || fault instanceof DamagedSnapshotError;
    const isLost =
      fault !== null && 'of' in fault && hasToStayDown(record.engine, votingMembersOf(record).length, fault);
    if (!isDamaged && !isLost) intact.push(id);
  }
  return intact;
}

async function requireLostMajority(
  home: Home,
  record: ClusterRecord,
  intact: readonly string[],
): Promise<void> {
  const option = clusterOption(record);
  if (canServe(await observeNodes(home, record))) {
    const repair = repairOf(record.engine, votingMembersOf(record).length) ?? 'replace';
    throw new UserError(
      'HAS_MAJORITY',
      `"${record.name}" has a majority, so it needs no recovery.`,
      `To restore a lost node: conclave node ${repair} NODE${option}`,
    );
  }
  if (!isIntactMajority(home, record, intact)) return;
  throw new UserError(
    'HAS_MAJORITY',
    `The data of ${intact.filter((id) => roleIn(record, id) !== 'proxy').join(', ')} is intact, which is a majority: nothing has to be lost.`,
    `Run: conclave up${option} ; if that does not help: conclave doctor`,
  );
}

/** Milliseconds since the epoch, from the newest entries of the node's log; null if they hold no time or it does not answer. */
async function timeOfLastWrite(home: Home, record: ClusterRecord, id: string): Promise<number | null> {
  const member = record.members.find((one) => one.id === id);
  if (member === undefined) return null;
  const entries = await withConnection(home, record, member, {}, (connection) =>
    connection.call(['RAFT', 'LOG'], answerTimeoutMs(record)),
  ).catch(unanswered);
  return Math.max(...(Array.isArray(entries) ? entries : []).map(timeOf), 0) || null;
}

function timeOf(entry: Reply): number {
  if (!(entry instanceof MapReply)) return 0;
  const time = entry.entries.find(([name]) => name === 'time')?.[1];
  return typeof time === 'number' ? time : 0;
}
