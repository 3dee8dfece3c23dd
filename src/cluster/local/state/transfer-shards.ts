/** Gives shards to the leaders that a user has chosen, all at once. */

import type { ShardId } from '../../../contracts/shards/slots.js';
import { ClientError } from '../../api/client-error.js';
import type { OnTransferring, Patience } from '../../api/control.js';
import type { ShardTransfer } from '../../api/status.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { troublesOf } from './best-successor.js';
import { withConnection } from './node-probe.js';
import { type ShardGroup, shardGroups } from './shard-status.js';
import { observeNodes } from './status.js';
import { describeProblem } from './trouble.js';

interface Request extends Patience {
  /** Null: each shard goes to any of its followers. */
  readonly candidates: readonly string[] | null;
  /** Left out: all. */
  readonly shard?: ShardId;
  readonly onProgress?: OnTransferring | undefined;
}

/**
 * Each round asks the present leader of each shard to hand over. A shard is done once the chosen node is asked itself, since it may lead
 * only until the preferred one is back. Later rounds also repeat a transfer that was lost, or that met one of the cluster's own.
 */
export async function transferShards(
  home: Home,
  record: ClusterRecord,
  request: Request,
): Promise<readonly ShardTransfer[]> {
  const { candidates, onProgress, shard, signal, timeoutMs } = request;
  const observe = async (): Promise<readonly ShardGroup[]> =>
    shardGroups(record, await observeNodes(home, record)).filter(({ id }) => id === (shard ?? id));
  const before = await observe();
  const targets = spreadLeaders(before.map((group) => ({ ...group, able: ableOf(group, candidates) })));
  const ended = new Map<ShardId, ShardTransfer>();
  const end = ({ id, leader, term }: ShardGroup, reason?: string): void => {
    const isSame = before.some((group) => group.id === id && group.leader === leader);
    const outcome = reason !== undefined ? 'failed' : isSame ? 'unchanged' : 'moved';
    ended.set(id, { shard: id, leader, term, outcome, ...(reason !== undefined && { reason }) });
    onProgress?.(ended.size, before.length);
  };
  onProgress?.(0, before.length);
  for (const group of before)
    if (!targets.has(group.id)) end(group, obstacleOf(home, record, group, candidates));
  return home.machine.poll({ signal, timeoutMs }, async (deadline) => {
    const open = (await observe()).filter(({ id }) => !ended.has(id));
    await Promise.all(
      open.map(async (group) => {
        const target = targets.get(group.id) ?? '';
        const refusal = await askLeader(home, record, group, target, request);
        if (refusal === null && group.leader === target) end(group);
        else if (deadline.isOver && refusal === null) end({ ...group, leader: target, term: null });
        else if (deadline.isOver && refusal !== null) end(group, refusal);
      }),
    );
    if (ended.size < before.length) return undefined;
    return [...ended.values()].sort((one, other) => one.shard - other.shard);
  });
}

/** A shard keeps a leader that is among the `able` ones. Otherwise it gets the one with the fewest shards, those with little choice first. */
export function spreadLeaders(
  shards: readonly (Pick<ShardGroup, 'id' | 'leader'> & { readonly able: readonly string[] })[],
): ReadonlyMap<ShardId, string> {
  const choices = shards
    .map(({ able, id, leader }) => ({
      id,
      nodes: leader !== null && able.includes(leader) ? [leader] : able,
    }))
    .sort((one, other) => one.nodes.length - other.nodes.length);
  const targets = new Map<ShardId, string>();
  const countOf = (node: string): number => [...targets.values()].filter((one) => one === node).length;
  for (const { id, nodes } of choices) {
    const [target] = nodes.toSorted((one, other) => countOf(one) - countOf(other));
    if (target !== undefined) targets.set(id, target);
  }
  return targets;
}

/** A replica that is about to move away would hand over at once. */
function holdersOf(group: ShardGroup, candidates: Request['candidates']): readonly string[] {
  const { leader, planned, replicas } = group;
  return replicas.filter((id) => planned.includes(id) && (candidates?.includes(id) ?? id !== leader));
}

function ableOf(group: ShardGroup, candidates: Request['candidates']): readonly string[] {
  return holdersOf(group, candidates).filter((id) => troublesOf(group.nodes, id).length === 0);
}

function obstacleOf(
  home: Home,
  record: ClusterRecord,
  group: ShardGroup,
  candidates: Request['candidates'],
): string {
  const troubles = holdersOf(group, candidates).flatMap((id) => troublesOf(group.nodes, id));
  if (troubles.length > 0) return describeProblem(home, record, troubles).problem;
  return `there is no replica on ${candidates?.join(' or ') ?? 'another node'}`;
}

/** Null once `target` leads, and otherwise why it does not. */
async function askLeader(
  home: Home,
  record: ClusterRecord,
  { id, leader, quorum }: ShardGroup,
  target: string,
  { signal, timeoutMs }: Patience,
): Promise<string | null> {
  const member = record.members.find((one) => one.id === leader);
  if (member === undefined || !quorum) return 'no majority follows a leader';
  try {
    await withConnection(home, record, member, { shard: id, signal }, (connection) =>
      connection.call(['RAFT', 'TRANSFER', target], timeoutMs),
    );
    return null;
  } catch (error) {
    signal?.throwIfAborted();
    if (!(error instanceof ClientError)) throw error;
    return error.message.replace(/\.$/, '');
  }
}
