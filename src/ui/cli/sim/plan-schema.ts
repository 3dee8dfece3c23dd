/** What a valid plan is: a run with any other content might never end. */

import * as v from 'valibot';
import { fields } from '../../../base/input/schema.js';
import { LOCK_TTL_MS_MAX, LOCK_TTL_MS_MIN } from '../../../base/resp/lock-limits.js';
import { canShard, OWN_ENGINE_NAMES } from '../../../contracts/report/engines.js';
import { SHARDS_MAX } from '../../../contracts/shards/slots.js';
import { parseZoneDelay } from '../../../contracts/zones/zone-delay.js';
import { parseZones } from '../../../contracts/zones/zones.js';
import { OPERATION_NAMES } from '../../../verify/sim/connections/operations/operations.js';
import { PROGRAM_NAMES } from '../../../verify/sim/connections/programs/programs.js';
import { DRAWN_NAMES } from '../../../verify/sim/faults/variants.js';
import { HABITS, PLAN_NODES_MAX, type Plan } from '../../../verify/sim/plan.js';
import { OPERATION_KINDS } from '../../../verify/workload/workload.js';

const MS_MAX = 1e12;
const LASTING_MS_MAX = 60_000;
const COUNT_MAX = 1e9;
const ELEMENT_BYTES_MAX = 10_000;

const number = (least: number, most: number): v.GenericSchema<number> =>
  v.pipe(v.number(), v.minValue(least), v.maxValue(most));
const whole = (least: number, most: number): v.GenericSchema<number> =>
  v.pipe(number(least, most), v.integer());

const count = whole(1, COUNT_MAX);
const moment = number(0, MS_MAX);
const period = number(1, MS_MAX);
const names = v.array(v.pipe(v.string(), v.regex(/^[a-z0-9][\w-]{0,31}$/i, 'expected a node such as n1')));
const operation = v.picklist(OPERATION_KINDS);

const faultFields = {
  atMs: moment,
  untilMs: moment,
  target: v.union([v.picklist(['leader', 'new leader', 'moving replica']), names]),
  amount: number(-MS_MAX, MS_MAX),
};
const word = v.pipe(v.string(), v.regex(/^[!-~]+$/, 'expected a word of a schedule'));
const drawnFault = fields({ name: v.picklist(DRAWN_NAMES), ...faultFields });
const scheduledFault = fields({ name: word, ...faultFields, words: v.array(word) });

const few = <Item>(item: v.GenericSchema<unknown, Item>): v.GenericSchema<unknown, Item[]> =>
  v.pipe(v.array(item), v.maxLength(100));
const links = fields({
  bufferBytes: whole(1024, COUNT_MAX),
  splitChance: number(0, 1),
  stallChance: number(0, 1),
});
const peers = fields({
  floorNodes: names,
  resetsAtMs: few(moment),
  strangersAtMs: few(moment),
  links,
  queueBytesMax: count,
});
const connections = fields({
  peers: v.optional(peers),
  programs: v.optional(few(v.picklist(PROGRAM_NAMES))),
  operations: v.optional(few(fields({ name: v.picklist(OPERATION_NAMES), atMs: moment }))),
  applications: few(fields({ habit: v.picklist(HABITS), usesEndpoint: v.boolean() })),
  tools: few(fields({ clockAheadMs: number(-MS_MAX, MS_MAX), hasLongReplies: v.boolean() })),
  deafClients: whole(0, 1000),
  endpointStops: few(fields({ atMs: moment, isKill: v.boolean() })),
  handoverChance: v.optional(number(0, 1)),
  links,
  workMs: number(0, 10),
  pipelineDepthMax: count,
  memoryBytesMax: count,
  dataBytesMax: count,
});

const anyPlan: v.GenericSchema<unknown, Plan> = fields({
  engine: v.picklist(OWN_ENGINE_NAMES),
  sharding: v.optional(fields({ shards: whole(1, SHARDS_MAX), replicas: whole(1, PLAN_NODES_MAX) })),
  zones: v.optional(v.pipe(v.string(), v.transform(parseZones))),
  zoneDelay: v.optional(v.pipe(v.string(), v.transform(parseZoneDelay))),
  paxos: fields({
    resendTicks: count,
    roundsMax: count,
    backoffTicksMax: count,
    waitingPerKeyMax: count,
    requestsMax: count,
    preparesAhead: v.boolean(),
    takesTurns: v.optional(v.boolean()),
    countersReserved: count,
    collectAfterTicks: count,
    collectedAtOnceMax: count,
  }),
  seed: whole(0, Number.MAX_SAFE_INTEGER),
  sharesStreams: v.optional(v.literal(true)),
  durationMs: period,
  nodes: v.pipe(
    names,
    v.minLength(1),
    v.maxLength(PLAN_NODES_MAX),
    v.check((nodes) => new Set(nodes).size === nodes.length, 'a node is listed twice'),
  ),
  founders: whole(1, PLAN_NODES_MAX),
  tickMs: period,
  leaseMs: v.optional(period),
  proofMsMax: v.optional(moment),
  idleHeartbeatMs: v.optional(period),
  syncsInBackground: v.optional(v.literal(true)),
  sleeps: v.optional(v.literal(true)),
  proxy: v.optional(v.string()),
  quietTimes: v.optional(v.array(fields({ atMs: moment, untilMs: moment }))),
  requestTimeoutMs: period,
  heartbeatTicks: count,
  electionTimeoutTicks: count,
  snapshotLogBytes: count,
  messageBytesMax: count,
  inflightMessagesMax: count,
  snapshotChunkBytesMax: count,
  latency: fields({ minMs: moment, maxMs: moment }),
  workload: fields({
    sessions: whole(1, 1000),
    readers: whole(0, 1000),
    keys: count,
    readerPatienceMs: period,
    pauseMsMax: period,
    weights: v.array(v.strictTuple([operation, number(0, COUNT_MAX)])),
    elementBytes: v.optional(whole(0, ELEMENT_BYTES_MAX)),
    pipelineMax: v.optional(whole(1, 100)),
  }),
  locks: v.optional(
    fields({
      contenders: whole(1, 1000),
      locks: whole(1, 1000),
      ttlMs: whole(LOCK_TTL_MS_MIN, LOCK_TTL_MS_MAX),
    }),
  ),
  watchers: v.optional(whole(1, 1000)),
  burstMax: v.optional(whole(1, 1000)),
  expiryClients: v.optional(whole(1, 1000)),
  inquirers: v.optional(whole(1, 1000)),
  keepsMajority: v.optional(v.literal(true)),
  connections: v.optional(connections),
  caches: v.optional(whole(1, 1000)),
  faults: v.array(v.lazy((fault) => ('words' in Object(fault) ? scheduledFault : drawnFault))),
  lasting: v.optional(fields({ delayMs: number(0, LASTING_MS_MAX), diskMs: number(0, LASTING_MS_MAX) })),
});

export const planSchema: v.GenericSchema<unknown, Plan> = v.pipe(
  anyPlan,
  v.check(({ engine, sharding }) => canShard(engine) || sharding === undefined, 'only Raft can have shards'),
  v.check(
    ({ engine, leaseMs }) => leaseMs === undefined || engine === 'raft',
    'only Raft can have read leases',
  ),
  v.check(
    ({ engine, idleHeartbeatMs }) => idleHeartbeatMs === undefined || engine === 'raft',
    'only Raft can have an adaptive heartbeat',
  ),
  v.check(
    ({ engine, syncsInBackground }) => !syncsInBackground || engine === 'raft',
    'only Raft can sync in the background',
  ),
  v.check(
    ({ founders, nodes, proxy }) => proxy === undefined || nodes.indexOf(proxy) >= founders,
    'a proxy must be one of the nodes that join later',
  ),
  v.check(
    ({ engine, lasting }) => engine === 'raft' || lasting === undefined,
    'only Raft can have lasting faults',
  ),
);
