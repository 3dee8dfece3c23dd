/**
 * The plan of a run: size and settings of the cluster, behaviour of the clients, and the schedule of faults.
 * It is plain data, so that it can be displayed, shrunk and replayed.
 */

import { findKind } from '../../contracts/faults/catalogue.js';
import type { StepPlan } from '../../contracts/faults/plan-fault.js';
import type { OwnEngineName } from '../../contracts/report/engines.js';
import type { Sharding } from '../../contracts/shards/slots.js';
import {
  delayBetween,
  longestDelayMs,
  MESSAGES_PER_TIMEOUT,
  type ZoneSettings,
} from '../../contracts/zones/zone-delay.js';
import {
  type NodeZones,
  type ZoneMembers,
  zoneMembers,
  zonesOfFounders,
} from '../../contracts/zones/zones.js';
import type { NodeId } from '../../protocols/consensus/types.js';
import type { PaxosReplicaSettings } from '../../server/replica/engines/paxos/paxos-parts.js';
import { WORKLOAD_NAMES, type Workload } from '../workload/workload.js';

/** `locks`: strings, and clients that compete for locks. `watch`: all types, and clients that watch keys. `cache`: strings, and clients with caches. `order`: strings, and clients that do not wait for replies. `expiry`: strings, and hash fields that expire. `proxy`: like `expiry`, with a proxy that faults strike. `failover`: all types, and clients that ask another node about a lost write. `connections`: the real front end, endpoint and own client, over simulated links. */
export const SIMULATED_WORKLOADS = [
  ...WORKLOAD_NAMES,
  'locks',
  'watch',
  'cache',
  'order',
  'expiry',
  'proxy',
  'failover',
  'connections',
] as const;
export type SimulatedWorkload = (typeof SIMULATED_WORKLOADS)[number];

export type PlannedSharding = Pick<Sharding, 'replicas' | 'shards'>;

export type PaxosPlan = Omit<PaxosReplicaSettings['paxos'], 'requestTicks'>;

export interface Plan extends ZoneSettings {
  readonly seed: number;
  /** Each node, the network and each kind of client has a single random stream. */
  readonly sharesStreams?: true | undefined;
  readonly engine: OwnEngineName;
  readonly sharding?: PlannedSharding | undefined;
  /** How long faults and clients are active. After that, the cluster is left undisturbed. */
  readonly durationMs: number;
  /** Every node of the run. */
  readonly nodes: readonly NodeId[];
  /** The number of nodes that found the cluster, which are the first ones. The others may join later. */
  readonly founders: number;
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  /** A follower starts an election after [this, twice this) ticks without a leader. */
  readonly electionTimeoutTicks: number;
  /** How long a read lease lasts; only for Raft. Default: no leases. */
  readonly leaseMs?: number | undefined;
  /** With leases: the nodes get proof that a leader's process has ended, each after up to this long, and sometimes never. Default: no proofs. */
  readonly proofMsMax?: number | undefined;
  /** Turns the adaptive heartbeat on; only for Raft. Default: a fixed interval. */
  readonly idleHeartbeatMs?: number | undefined;
  /** Nodes acknowledge writes before they sync them, and lose power together; only for Raft. */
  readonly syncsInBackground?: true | undefined;
  /** Nodes sleep over the ticks that have no work, as real ones do. Default: they wake for every tick. */
  readonly sleeps?: true | undefined;
  /** The last of `nodes`, which joins without a vote and holds the connections of the endpoint, if there are any. */
  readonly proxy?: NodeId | undefined;
  /** The times in which the sessions of the workload send nothing, in their order. */
  readonly quietTimes?: readonly Period[] | undefined;
  /** After this time, a node gives up on a request. */
  readonly requestTimeoutMs: number;
  readonly snapshotLogBytes: number;
  readonly messageBytesMax: number;
  readonly inflightMessagesMax: number;
  readonly snapshotChunkBytesMax: number;
  /** Settings of the Paxos engine only; it ignores the settings above that do not apply to it. */
  readonly paxos: PaxosPlan;
  readonly latency: Latency;
  readonly workload: Workload;
  readonly locks?: LockPlan | undefined;
  /** The number of clients that watch keys. */
  readonly watchers?: number | undefined;
  /** The number of clients of each node that cache keys. */
  readonly caches?: number | undefined;
  /** The number of clients that let hash fields expire. */
  readonly expiryClients?: number | undefined;
  /** The number of clients that give their writes ids, as conclave's own client does. */
  readonly inquirers?: number | undefined;
  /** The faults strike one node at a time, and the timeouts are those of real nodes. So no request may fail at the other nodes. */
  readonly keepsMajority?: true | undefined;
  /** The most writes that a pipelining client of each node sends in a row. */
  readonly burstMax?: number | undefined;
  /** Without it, clients call the engines directly. */
  readonly connections?: ConnectionPlan | undefined;
  readonly faults: readonly PlannedFault[];
  /** Only for Raft: faults that begin after all other checks, and never end. */
  readonly lasting?: LastingFaults | undefined;
}

/** In virtual milliseconds since the start. */
export interface Period {
  readonly atMs: number;
  readonly untilMs: number;
}

export interface Latency {
  readonly minMs: number;
  readonly maxMs: number;
}

/**
 * The nodes that a fault strikes. `leader` is the node that leads when the fault begins. `new leader` delays
 * the fault until shortly after the next election, without changing its length. `moving replica` delays it in the same way until a
 * node takes a step in the move of a shard, after letting as many steps pass as the fault's amount says.
 */
export type FaultTarget = 'leader' | 'new leader' | 'moving replica' | readonly NodeId[];

/** The part of a fault that its kind draws. */
export interface DrawnFault {
  readonly target: FaultTarget;
  /** The strength of the fault; its meaning depends on the kind. */
  readonly amount: number;
}

/** A fault with its times, in virtual milliseconds since the start. */
export interface PlannedFault extends DrawnFault {
  readonly name: string;
  readonly atMs: number;
  readonly untilMs: number;
  /** As in a schedule. They take the place of the target and the amount. */
  readonly words?: readonly string[];
  /** Only in the steps of a run: why the fault was not possible. */
  readonly refusal?: string;
}

/** How much longer every message and every operation of a disk takes. */
export interface LastingFaults {
  readonly delayMs: number;
  readonly diskMs: number;
}

/** The settings that a user can choose; the others are drawn from the seed. `drawPlan` takes a missing switch as off: see `driver/draw-settings.ts`. */
export interface PlanChoices extends ZoneSettings {
  /** Default: Raft. */
  readonly engine?: OwnEngineName;
  /** Only for Raft. */
  readonly sharding?: PlannedSharding;
  /** Only for Raft. */
  readonly leaseReads?: boolean;
  /** Only for Raft. */
  readonly adaptiveHeartbeat?: boolean;
  /** Only for Raft. */
  readonly noSync?: boolean;
  /** It implies the workload `connections`. */
  readonly keepsConnections?: boolean;
  /** A fault that few runs have, and that `faults` cannot name. Default: drawn from the seed. */
  readonly rareFault?: 'recover' | 'bit-rot' | 'none';
  /** Only for Paxos: proposers do not take turns as those of real nodes do, so their rounds overlap more often. */
  readonly hasDuels?: boolean;
  readonly durationMs?: number;
  /** The number of founders. */
  readonly nodeCount?: number;
  readonly workload?: SimulatedWorkload;
  /** Names of the kinds of faults to draw from. */
  readonly faults?: readonly string[];
  /** Replaces the drawn faults and nodes. */
  readonly schedule?: PlannedSchedule;
}

export interface PlannedSchedule {
  readonly founders: readonly NodeId[];
  readonly steps: ReadonlyArray<{ readonly atMs: number; readonly plan: StepPlan }>;
}

/** With those that join later. */
export const PLAN_NODES_MAX = 99;

/** As in a new cluster. */
export const PROXY_NAME = 'p1';

export const DEFAULT_DURATION_MS = 20_000;

/** The members at the start, all of them voters. */
export function foundersOf({ nodes, founders }: Plan): readonly NodeId[] {
  return nodes.slice(0, founders);
}

type ZonedPlan = Pick<Plan, 'nodes' | 'proxy' | 'zoneDelay' | 'zones'>;

/** The nodes that join later take the zones in turn like the founders, and the proxy has none. Undefined without zones. */
export function nodeZonesOf({ nodes, proxy, zones }: ZonedPlan): NodeZones | undefined {
  return zonesOfFounders(
    nodes.filter((id) => id !== proxy),
    zones,
  );
}

export function zonesOf(plan: ZonedPlan, members: readonly NodeId[]): ZoneMembers {
  const zones = nodeZonesOf(plan);
  return zoneMembers(
    plan.zones,
    members.map((id) => ({ id, zone: zones?.[id] })),
  );
}

/** What the distance between their zones adds to the way of a message. */
export function distanceMsOf(plan: ZonedPlan, from: NodeId, to: NodeId): number {
  const zones = nodeZonesOf(plan);
  return delayBetween(plan.zoneDelay, zones?.[from], zones?.[to]);
}

const REAL_ELECTION_TIMEOUT_MS = 300;

/** By which factor the distance between zones slows the failover of real nodes. Bounds that depend on a failover grow by it. */
export function slowdownOf(plan: ZoneSettings): number {
  return Math.max(1, (MESSAGES_PER_TIMEOUT * longestDelayMs(plan)) / REAL_ELECTION_TIMEOUT_MS);
}

export function clientCountOf({ connections, workload }: Plan): number {
  const { applications = [], deafClients = 0, tools = [] } = connections ?? {};
  return workload.sessions + applications.length + tools.length + deafClients;
}

export function numberedNodes(count: number): readonly NodeId[] {
  return Array.from({ length: count }, (_, place) => `n${place + 1}`);
}

/** The clients of a run that compete for locks. */
export interface LockPlan {
  readonly contenders: number;
  readonly locks: number;
  readonly ttlMs: number;
}

/** How an application uses its connection: see `connections/clients/applications.ts`. */
export const HABITS = [
  'pipelines',
  'streams',
  'computes',
  'writes first',
  'half-closes',
  'leaves',
  'waits',
  'pauses',
] as const;
export type Habit = (typeof HABITS)[number];

export interface ApplicationPlan {
  readonly habit: Habit;
  readonly usesEndpoint: boolean;
}

/** A program with conclave's own client. */
export interface ToolPlan {
  /** How wrong its wall clock is. */
  readonly clockAheadMs: number;
  /** Whether it leaves large receipts behind. */
  readonly hasLongReplies: boolean;
}

export interface LinkPlan {
  /** How much the system holds in each direction. */
  readonly bufferBytes: number;
  /** The chances that a write arrives in two parts, and that it is held up. */
  readonly splitChance: number;
  readonly stallChance: number;
}

/** The connections between the nodes. */
export interface PeerPlan {
  /** The nodes that offer their peers only what `FLOOR` has, until their first restart. */
  readonly floorNodes: readonly NodeId[];
  /** At each of these times, a connection between two nodes is reset. */
  readonly resetsAtMs: readonly number[];
  /** At each of these times, a program that is no member connects to the peer port of a node. */
  readonly strangersAtMs: readonly number[];
  readonly links: LinkPlan;
  /** How much may wait for one peer. */
  readonly queueBytesMax: number;
}

/** What an operator does to the data of a running cluster: see `connections/operations/operations.ts`. */
export interface PlannedOperation {
  readonly name: string;
  readonly atMs: number;
}

export interface ConnectionPlan {
  /** Without it, the messages between the nodes are not encoded. */
  readonly peers?: PeerPlan | undefined;
  /** What further programs do, by the names in `connections/programs/programs.ts`. */
  readonly programs?: readonly string[] | undefined;
  readonly operations?: readonly PlannedOperation[] | undefined;
  readonly applications: readonly ApplicationPlan[];
  readonly tools: readonly ToolPlan[];
  /** The number of clients that ask for long replies and read nothing. */
  readonly deafClients: number;
  /** A new endpoint starts once the old one has ended. */
  readonly endpointStops: readonly { readonly atMs: number; readonly isKill: boolean }[];
  /** The chance that the endpoint can hand sockets to a process of a node. Without it, the endpoint always relays. */
  readonly handoverChance?: number | undefined;
  readonly links: LinkPlan;
  /** The time that passes whenever a node looks at how much of its turn is left. */
  readonly workMs: number;
  /** The limits of each node. The memory is that for requests, and again that for replies. */
  readonly pipelineDepthMax: number;
  readonly memoryBytesMax: number;
  readonly dataBytesMax: number;
}

export function hasWrongClocks({ faults }: Plan): boolean {
  return faults.some(({ name }) => findKind(name)?.name === 'clock');
}

/** Whether a fault may lose acknowledged writes: see `checkers/outages.ts`. */
export function hasOutages({ faults, syncsInBackground }: Plan): boolean {
  return syncsInBackground === true || faults.some(({ name }) => name === 'recover');
}
