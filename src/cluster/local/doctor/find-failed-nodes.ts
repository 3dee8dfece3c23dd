/** Finds nodes that are down and would fail to start, or would not count toward a majority. */

import { UserError } from '../../../base/errors/user-error.js';
import { listed } from '../../../base/text/count.js';
import { recoverCommand } from '../../api/operation-commands.js';
import { findLostShards } from '../members/lost-shards.js';
import { settledProcessesOf } from '../processes/stop-nodes.js';
import {
  type ClusterRecord,
  countedMembersOf,
  isBeingChanged,
  readableRecords,
  settledMembersOf,
} from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { adviseOnLoss, intactMembers, isIntactMajority, type LossAdvice } from '../registry/intact-data.js';
import { rankCopies } from '../state/best-copy.js';
import { type Examination, type Problem, problemOfError } from './findings.js';
import { faultOf, faultOfRunning, type NodeFault } from './node-faults.js';

export async function findFailedNodes(home: Home, { onProgress }: Examination): Promise<readonly Problem[]> {
  const problems: Problem[] = [];
  for (const record of readableRecords(home)) {
    const down = await downNodes(home, record);
    if (down === null) continue;
    const ofCluster: FailedNodeProblem[] = [];
    // A proxy that cannot start is replaced, whatever the cause.
    for (const { id } of countedMembersOf(record)) {
      const running = record.members
        .map((member) => member.id)
        .filter((one) => one !== id && !down.includes(one));
      const node = { home, record, id, running };
      const problem = await problemOf(record, () =>
        down.includes(id) ? faultOf({ ...node, onProgress }) : faultOfRunning(node),
      );
      if (problem !== null) ofCluster.push({ ...problem, failedNodes: [id] });
    }
    problems.push(...(await withPossibleCures(home, record, ofCluster)));
  }
  return problems;
}

interface FailedNodeProblem extends Problem {
  readonly lossAdvice?: string | undefined;
}

/** Nodes cannot be rebuilt from others that have lost their data, too. */
async function withPossibleCures(
  home: Home,
  record: ClusterRecord,
  problems: readonly FailedNodeProblem[],
): Promise<readonly Problem[]> {
  const lost = problems.flatMap(({ failedNodes = [], lossAdvice }) =>
    lossAdvice === undefined ? [] : failedNodes,
  );
  const intact = intactMembers(home, record).filter((id) => !lost.includes(id));
  const isLost = lost.length > 0 && !isIntactMajority(home, record, intact);
  const best = isLost ? (await rankCopies(home, record, intact)).slice(0, 1).map(({ id }) => id) : null;
  const advice =
    best !== null
      ? adviseOnLoss(record, best)
      : lost.length > 0
        ? await adviseOnShards(home, record, intact)
        : null;
  // A node that is about to leave needs no repair.
  const open = problems.filter(
    ({ failedNodes = [] }) => isLost || !failedNodes.some((id) => isBeingChanged(record, id)),
  );
  return open.map((problem) => {
    const { finding, lossAdvice } = problem;
    if (lossAdvice === undefined) return problem;
    const { command, message } = advice ?? { message: lossAdvice, command: finding.command };
    return {
      ...problem,
      finding: { ...finding, message: `${finding.message} ${message}`.trimEnd(), command },
    };
  });
}

/** A shard may have lost a majority although most nodes are intact. Null if none has. */
async function adviseOnShards(
  home: Home,
  record: ClusterRecord,
  intact: readonly string[],
): Promise<LossAdvice | null> {
  if (record.sharding === undefined) return null;
  const { empty, withoutMajority } = await findLostShards(home, record, record.sharding, intact);
  const shards = [...empty, ...withoutMajority].sort((one, other) => one - other).map(String);
  if (shards.length === 0) return null;
  return {
    message: `Too few replicas of ${shards.length === 1 ? 'shard' : 'shards'} ${listed(shards)} are intact to restore the others from them. Restore the lost data folders as the nodes left them, or continue with what the other nodes have.`,
    command: recoverCommand(record, null),
  };
}

/** Null if the processes cannot be listed; another search reports that. */
async function downNodes(home: Home, record: ClusterRecord): Promise<readonly string[] | null> {
  const ids = settledMembersOf(record).map(({ id }) => id);
  try {
    const processes = await settledProcessesOf(home, record.name, ids);
    return ids.filter((id) => (processes.get(id) ?? []).length === 0);
  } catch (error) {
    if (error instanceof UserError) return null;
    throw error;
  }
}

async function problemOf(
  { name: cluster }: ClusterRecord,
  examine: () => NodeFault | null | Promise<NodeFault | null>,
): Promise<FailedNodeProblem | null> {
  try {
    const fault = await examine();
    if (fault === null) return null;
    const { kind, message, command, lossAdvice } = fault;
    return { finding: { kind, cluster, message, remedy: null, command }, repair: null, lossAdvice };
  } catch (error) {
    return problemOfError(error, cluster);
  }
}
