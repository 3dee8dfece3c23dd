/**
 * The status of a gateway to etcd: `ETCD STATUS`, in the order of the reply. The gateway has no log of its own: roles, terms
 * and indexes are those of the etcd member it prefers, as that member reported them last. All members are in
 * `etcdMembers`.
 */
import { ROLES } from '../../protocols/consensus/events.js';
import {
  type Described,
  flag,
  inInfo,
  listOf,
  mapOf,
  number,
  oneOf,
  optional,
  optionalList,
  text,
  textOrNull,
} from './fields.js';
import { PROCESS_FIELDS, type ProcessReport } from './process-report.js';

const HEALTHS = ['healthy', 'failing', 'unknown'] as const;
const QUORUM_STATES = ['confirmed', 'lost', 'unknown'] as const;

export type Health = (typeof HEALTHS)[number];
export type QuorumState = (typeof QUORUM_STATES)[number];

/** A member of etcd. The figures of one that does not answer are those of its last answer, or 0. */
const ETCD_MEMBER_FIELDS = {
  /** Hexadecimal, as `etcdctl` shows it. */
  id: text,
  /** Empty until the member has started for the first time. */
  name: text,
  /** The URL at which the gateway calls it; empty if it has none. */
  endpoint: text,
  reachable: flag,
  /** Whether it serves calls that need a majority. It is unknown for learners and hidden members. */
  health: oneOf(HEALTHS),
  /** The name of the leader, as this member knows it. */
  leader: textOrNull,
  term: number,
  /** The commit index of its log. */
  raftIndex: number,
  raftAppliedIndex: number,
  dbSizeBytes: number,
  isLearner: flag,
  version: text,
  /** `NOSPACE` or `CORRUPT`. */
  alarms: listOf(text),
  /** False if etcd does not tell the gateway its alarms. */
  alarmsKnown: flag,
  /** 0 if it is unknown. */
  quotaBytes: number,
};

export type EtcdMemberReport = Described<typeof ETCD_MEMBER_FIELDS>;

/** A gateway of the same prefix, as it describes itself. */
const GATEWAY_FIELDS = {
  /** The name of its machine. */
  host: text,
  port: number,
  pid: number,
  /** Its version of conclave. */
  release: text,
  /** The newest versions that it reads of the formats in etcd. */
  reads: mapOf({ keys: number, values: number, leases: number }),
};

export type GatewayReport = Described<typeof GATEWAY_FIELDS>;

export const ETCD_FIELDS = {
  id: inInfo(text),
  engine: oneOf(['etcd']),
  role: inInfo(oneOf(ROLES)),
  term: inInfo(number),
  /** The name of the member that leads; null if there is none, or if the gateway cannot see it. */
  leader: inInfo(textOrNull),
  commitIndex: inInfo(number),
  lastApplied: inInfo(number),
  /** The same as `commitIndex`, because etcd does not report entries that are not committed. */
  lastLogIndex: number,
  /** Names of members. */
  voters: inInfo(listOf(text)),
  learners: inInfo(listOf(text)),
  /** Always empty: etcd changes one voter at a time. */
  votersOutgoing: optionalList(text),
  /** Always null: a gateway has no data to recover. */
  recovering: textOrNull,
  /** Keys of the gateway start with it. */
  prefix: inInfo(text),
  /** The gateways of the prefix, with this one; null if they are unknown. */
  gateways: optional(listOf(mapOf(GATEWAY_FIELDS))),
  /** The URL of the member that the gateway currently calls; null if none answers. */
  endpoint: inInfo(textOrNull),
  /** Whether etcd rejected the user of the gateway, or its password. */
  rejected: inInfo(flag),
  /** Whether the gateway has just started, and still waits for the first answer of some members. */
  connecting: flag,
  /** Endpoints at which a different etcd cluster answers. They are not used. */
  unrelated: optionalList(text),
  /** The URLs of members that the gateway has found by itself. */
  learned: optionalList(text),
  /** Why certificates or a proxy keep it from every member, so that the state of etcd is unknown. It continues "The gateway". */
  obstacle: textOrNull,
  /** Whole sentences on what the operator should fix. */
  warnings: inInfo(optionalList(text)),
  dbSizeBytes: inInfo(number),
  version: inInfo(text),
  alarms: inInfo(listOf(text)),
  /** Since the gateway started: calls to etcd for commands of clients, and the commands in them. */
  calls: inInfo(number),
  commands: inInfo(number),
  /** Commands that ran again because another client had changed their keys first. */
  conflicts: inInfo(number),
  /** It is `confirmed` while a member serves calls that need a majority, and `lost` while all connected members fail them. */
  quorum: inInfo(oneOf(QUORUM_STATES)),
  /** Whether etcd's gRPC proxy hides the members. `etcdMembers` then describes the endpoints. */
  proxied: flag,
  etcdMembers: listOf(mapOf(ETCD_MEMBER_FIELDS)),
  ...PROCESS_FIELDS,
};

export type EtcdReport = Described<typeof ETCD_FIELDS>;

/** The part that the engine provides. */
export type EtcdStatus = Omit<EtcdReport, keyof ProcessReport>;

/** Whether etcd can decide. Calls show that better than the name of a leader, which may be hidden or out of date. */
export function isServing({ leader, quorum }: Pick<EtcdStatus, 'leader' | 'quorum'>): boolean {
  return quorum === 'unknown' ? leader !== null : quorum === 'confirmed';
}
