/**
 * The shards of a cluster as its nodes show them. Each is also presented as a cluster of its own, so that the same
 * rules find its leader, its quorum and its troubles.
 */

import { canShard } from '../../../contracts/report/engines.js';
import { canExchange } from '../../../contracts/report/links.js';
import { type Electorates, isProxyIn } from '../../../contracts/report/membership.js';
import type { NodeReport } from '../../../contracts/report/node-report.js';
import { placementOf, type ShardState, shardStates } from '../../../contracts/report/shard-state.js';
import { type Sharding, slotsOf } from '../../../contracts/shards/slots.js';
import { describeZones } from '../../../contracts/zones/zone-loss.js';
import type { ClusterStatus, ShardStatus } from '../../api/status.js';
import { outlookWithout } from '../../api/zone-outlook.js';
import { type ClusterRecord, roleIn, votingMembersOf, zonesOf } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { queryNode } from './node-probe.js';
import { asSeen, type ObservedNode, reportsOf } from './observed-node.js';

/** Empty for a cluster without shards. If no node answers, the shards are where the record of the cluster places them. */
export function observeShards(record: ClusterRecord, nodes: readonly ObservedNode[]): readonly ShardState[] {
  if (record.sharding === undefined) return [];
  const states = shardStates(nodes.map(asSeen));
  return states.length === 0 ? unseenShards(record, record.sharding) : states;
}

/** `group`: the status of the metadata group, which is the only shard of a Raft cluster without shards. */
export function describeShards(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  group: Pick<ClusterStatus, 'commitIndex' | 'leader' | 'nodes' | 'quorum' | 'term'>,
): readonly ShardStatus[] {
  if (!canShard(record.engine)) return [];
  if (record.sharding !== undefined)
    return observeShards(record, nodes).map(
      ({ candidates: _candidates, electorates: _electorates, reports: _reports, ...shard }) => shard,
    );
  const { commitIndex, leader, quorum, term } = group;
  const replicas = votingMembersOf(record);
  const others = group.nodes.filter(
    ({ id, membership }) => membership !== 'none' && roleIn(record, id) === 'learner',
  );
  const learners = others.map(({ id }) => id);
  const isSettled = others.every(({ membership }) => membership === undefined);
  const slots = slotsOf(0, 1);
  return [
    { id: 0, slots, leader, term, commitIndex, replicas, learners, planned: replicas, quorum, isSettled },
  ];
}

/** A partition can leave the endpoint on one side, and the majority of the cluster or of a shard on the other. */
export function cutOffOfEndpoint(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  shards: readonly ShardStatus[],
): Pick<ClusterStatus, 'endpointCutOff' | 'shardsCutOff'> {
  const reports = reportsOf(nodes);
  const proxy = reports.find((report) => isProxyIn(report, report.id));
  const isFar = (id: string | null): boolean =>
    reports.some((report) => proxy && report.id === id && !canExchange(proxy, report));
  if (record.sharding === undefined) {
    const voters = votingMembersOf(record);
    return 2 * voters.filter(isFar).length < voters.length ? {} : { endpointCutOff: true };
  }
  const far = shards.filter(({ leader }) => isFar(leader));
  return far.length === 0 ? {} : { shardsCutOff: far.map(({ id }) => id) };
}

/** Empty for a cluster without zones. */
export function zoneStatus(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  electorates: Electorates,
): Pick<ClusterStatus, 'zoneDelay' | 'zones'> {
  if (record.zones === undefined) return {};
  const [seen, shards] = [nodes.map(asSeen), observeShards(record, nodes)];
  const placement = shards.map(({ replicas }) => replicas);
  const zones = describeZones(zonesOf(record), votingMembersOf(record), placement);
  return {
    zones: zones.map((zone) => ({ ...zone, now: outlookWithout(zone.nodes, seen, electorates, shards) })),
    ...(record.zoneDelay && { zoneDelay: record.zoneDelay }),
  };
}

function unseenShards(record: ClusterRecord, sharding: Sharding): readonly ShardState[] {
  const holders = votingMembersOf(record).map((name) => ({
    name,
    weight: 1,
    zone: record.members.find(({ id }) => id === name)?.zone,
  }));
  const placementAlgorithm = record.firstPlacementAlgorithm ?? 1;
  return placementOf({ ...sharding, holders, placementAlgorithm }).map((planned, id) => ({
    id,
    slots: slotsOf(id, sharding.shards),
    leader: null,
    term: null,
    commitIndex: null,
    replicas: planned,
    learners: [],
    planned,
    candidates: holders.map(({ name }) => name),
    electorates: [planned],
    quorum: false,
    isSettled: false,
    reports: new Map(),
  }));
}

export interface ShardGroup extends ShardState {
  /** Its voters, each with the report of its replica in place of that of the metadata group. */
  readonly nodes: readonly ObservedNode[];
}

const NO_REPLICA = {
  role: 'learner',
  term: 0,
  leader: null,
  commitIndex: 0,
  lastApplied: 0,
  lastLogIndex: 0,
  lastLogTerm: 0,
  isRecovering: true,
} as const;

/** In order; empty for a cluster without shards. `nodes`: all nodes. */
export function shardGroups(record: ClusterRecord, nodes: readonly ObservedNode[]): readonly ShardGroup[] {
  return observeShards(record, nodes).map((state) => ({
    ...state,
    nodes: nodes
      .filter(({ member }) => state.replicas.includes(member.id))
      .map(({ membership: _membership, ...node }) => ({
        ...node,
        report: replicaReport(node.report, state),
      })),
  }));
}

function replicaReport(report: NodeReport | null, state: ShardState): NodeReport | null {
  if (report?.engine !== 'raft') return null;
  const { isRecovering, ...position } = state.reports.get(report.id) ?? NO_REPLICA;
  const [voters, votersOutgoing = []] = state.electorates;
  const recovering = isRecovering ? `its replica of shard ${state.id} may lack acknowledged writes` : null;
  return {
    ...report,
    ...position,
    voters,
    votersOutgoing,
    learners: [],
    recovering,
    followers: [],
    sharding: null,
  };
}

/** The replicas of the shard with new reports, which have the digests of their keys. */
export function withDigests(
  home: Home,
  record: ClusterRecord,
  { id, nodes }: ShardGroup,
  timeoutMs: number,
): Promise<readonly ObservedNode[]> {
  return Promise.all(
    nodes.map(async (node) => {
      const report = await queryNode(home, record, node.member, {
        timeoutMs,
        detail: 'with digest',
        shard: id,
      });
      return { ...node, report: report === 'wrong password' ? null : report };
    }),
  );
}
