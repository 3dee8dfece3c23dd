/** Waits until a condition holds for a cluster. */

import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../../base/errors/user-error.js';
import type { Deadline } from '../../../base/system/poll.js';
import { durationText } from '../../../base/text/duration.js';
import { chooseShard } from '../../../contracts/shards/shard-choice.js';
import { clusterOption } from '../../api/clusters.js';
import { fillingOf, finishingAdvice } from '../../api/operation.js';
import { nameShards } from '../../api/sharding.js';
import { type ClusterStatus, describeApplyingNodes, describeEndpoint, isStopped } from '../../api/status.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { readLock } from '../registry/operation-lock.js';
import { presentRecord } from '../registry/present-record.js';
import { isFollowed, missingRound } from './confirm.js';
import { endpointStatus, withEndpoint } from './endpoint-status.js';
import { NodeProgress } from './node-progress.js';
import { leadershipOf, missingAnswers, type Requirement, requirementOf } from './requirements.js';
import { type ShardGroup, shardGroups, withDigests } from './shard-status.js';
import { type ObservedNode, observeNodes, settledAmong, summarize } from './status.js';
import { describeProblem, diagnose, diagnoseShards, groupTroubles } from './trouble.js';

export { leadershipOf, requirementOf };

/** The last comparison may begin just before the deadline. */
const DIGEST_MS_MIN = 500;
const STILL_COMPARING = 'the nodes have not finished comparing their data';

/** The groups that a requirement is about, as they were at one moment. */
interface WaitContext {
  readonly home: Home;
  readonly record: ClusterRecord;
  readonly nodes: readonly ObservedNode[];
  /** False if it is about a single shard. */
  readonly isOfAllNodes: boolean;
  readonly shards: readonly ShardGroup[];
}

/**
 * Resolves with the status in which the condition held. Throws `TIMEOUT` with what is missing. Unless `isStrict`, only the time
 * without progress counts.
 */
export async function waitFor(
  home: Home,
  opened: ClusterRecord,
  requirement: Requirement,
  timeoutMs: number,
  signal?: AbortSignal,
  isStrict = false,
): Promise<ClusterStatus> {
  const progress = new NodeProgress();
  return home.machine.poll({ signal, timeoutMs }, async (deadline) => {
    // Until `up` has finished, the cluster may still get an endpoint.
    const isStarting = requirement.needsEndpoint && isBeingStarted(home, opened.name);
    // A node that was removed meanwhile will never answer.
    const record = presentRecord(home, opened);
    const answerMs = Math.min(timeoutMs, answerTimeoutMs(record));
    const [nodes, endpoint] = await Promise.all([
      observeNodes(home, record, answerMs),
      requirement.needsEndpoint ? endpointStatus(home, record, answerMs) : null,
    ]);
    const ofEndpoint = endpoint?.reachable === false ? describeEndpoint(endpoint) : null;
    if (!isStrict) progress.extend(deadline, nodes);
    const context = contextOf(home, record, nodes, requirement);
    const filling = requirement.round === 'every node' ? fillingOf(record) : undefined;
    const missing =
      missingNow(context, requirement) ??
      ofEndpoint ??
      (filling === undefined ? null : `the ${filling.kind} is not finished`) ??
      (isStarting ? '"conclave up" has not finished' : null) ??
      (requirement.sameData ? await missingSameData(context, requirement, deadline, signal) : null) ??
      (await missingByRound(context, requirement));
    if (missing === null) return withEndpoint(record, summarize(record, nodes), endpoint);
    if (deadline.isOver) {
      const timedOut = `Timed out after ${durationText(timeoutMs)} waiting for "${requirement.name}"`;
      if (isStopped({ nodes }) && !home.machine.isThere(home.clusterFolder(record.name)))
        throw new UserError(
          'TIMEOUT',
          `${timedOut}: "${record.name}" was removed meanwhile.`,
          'If "conclave up" has failed, its output says why.',
        );
      const isSilent = missing === missingAnswers(settledAmong(nodes));
      const diagnosis = isSilent
        ? describeProblem(home, record, groupTroubles(nodes))
        : ((context.isOfAllNodes ? diagnose(home, record, nodes) : null) ??
          diagnoseShards(home, record, context.shards));
      // The diagnosis already names the nodes that do not answer.
      const reasons = [...(isSilent ? [] : [missing]), ...(diagnosis === null ? [] : [diagnosis.problem])];
      if (ofEndpoint !== null && ofEndpoint !== missing) reasons.push(ofEndpoint);
      throw new UserError(
        'TIMEOUT',
        `${timedOut}: ${isStopped({ nodes }) ? `"${record.name}" is stopped` : reasons.join('; ')}.`,
        diagnosis?.hint ??
          (ofEndpoint === null ? null : `Run: conclave up${clusterOption(record)}`) ??
          (filling === undefined ? generalHint(record, requirement) : finishingAdvice(filling)),
      );
    }
    return undefined;
  });
}

function isBeingStarted(home: Home, name: string): boolean {
  const lock = readLock(home, name);
  return (
    lock?.stale === false &&
    lock.owner?.operation === 'up' &&
    lock.owner.process.pid !== home.machine.ownIdentity().pid
  );
}

function contextOf(
  home: Home,
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  { coversShards, shard }: Requirement,
): WaitContext {
  const chosen = shard === undefined ? null : chooseShard(shard, record.sharding?.shards ?? 1);
  const shards = shardGroups(record, nodes).filter(({ id }) =>
    chosen === null ? coversShards : id === chosen,
  );
  return { home, record, nodes, shards, isOfAllNodes: chosen === null || record.sharding === undefined };
}

function missingNow(
  { isOfAllNodes, nodes, record, shards }: WaitContext,
  requirement: Requirement,
): string | null {
  const ofAllNodes = isOfAllNodes ? missingInGroup(record, nodes, requirement) : null;
  if (ofAllNodes !== null) return ofAllNodes;
  for (const shard of shards) {
    const isMoving = requirement.sameData === true && !shard.isSettled;
    const missing =
      missingInGroup(record, shard.nodes, requirement) ?? (isMoving ? 'replicas are moving' : null);
    if (missing !== null) return inShard(shard, missing);
  }
  return null;
}

function missingInGroup(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  { missing, round }: Requirement,
): string | null {
  const found = missing(settledAmong(nodes), summarize({ ...record, sharding: undefined }, nodes));
  if (found !== null || record.sharding === undefined || round === undefined) return found;
  return isFollowed(nodes) ? null : 'no majority follows the leader';
}

function inShard(shard: ShardGroup, missing: string): string {
  return `in ${nameShards([shard])}, ${missing}`;
}

function generalHint(record: ClusterRecord, { hint }: Requirement): string {
  const status = `See: conclave status${clusterOption(record)}`;
  return hint === undefined ? status : `${hint} ${status}`;
}

/** Gives the nodes until the deadline: a digest of gigabytes takes many seconds. One group at a time reads its keys. */
async function missingSameData(
  { home, isOfAllNodes, record, shards }: WaitContext,
  requirement: Requirement,
  deadline: Deadline,
  signal?: AbortSignal,
): Promise<string | null> {
  const compare = async (
    observe: (timeoutMs: number) => Promise<readonly ObservedNode[]>,
  ): Promise<string | null> => {
    const timeoutMs = Math.max(DIGEST_MS_MIN, deadline.remainingMs);
    const done = new AbortController();
    const either = signal === undefined ? done.signal : AbortSignal.any([signal, done.signal]);
    const late = sleep(2 * timeoutMs, [], { signal: either, ref: false });
    const nodes = await Promise.race([observe(timeoutMs), late]).finally(() => done.abort());
    return missingAnswers(settledAmong(nodes)) === null
      ? missingInGroup(record, nodes, requirement)
      : STILL_COMPARING;
  };
  const ofAllNodes = isOfAllNodes
    ? await compare((ms) => observeNodes(home, record, ms, 'with digest'))
    : null;
  if (ofAllNodes !== null) return ofAllNodes;
  for (const shard of shards) {
    const missing = await compare((ms) => withDigests(home, record, shard, ms));
    if (missing !== null) return inShard(shard, missing);
  }
  return null;
}

async function missingByRound(
  { home, isOfAllNodes, nodes, record, shards }: WaitContext,
  { round }: Requirement,
): Promise<string | null> {
  if (round === undefined) return null;
  const asked = isOfAllNodes ? settledAmong(nodes) : shards.flatMap((shard) => shard.nodes);
  const missing = await missingRound(
    home,
    record,
    asked,
    round,
    record.sharding === undefined ? null : shards,
  );
  const applying = missing === null ? [] : describeApplyingNodes(summarize(record, nodes));
  return applying.length > 0 ? applying.join(', ') : missing;
}
