/** The status of a Raft node: `RAFT STATUS`, in the order of the reply. */

import { ROLES } from '../../protocols/consensus/events.js';
import { PROGRESS_STATES, type TermRun } from '../../protocols/consensus/types.js';
import {
  type Described,
  type Field,
  flag,
  inInfo,
  listOf,
  mapOf,
  named,
  number,
  oneOf,
  optional,
  optionalList,
  optionalText,
  text,
  textOrNull,
} from './fields.js';
import { PROCESS_FIELDS, type ProcessReport } from './process-report.js';
import { SHARDING_FIELDS } from './shard-report.js';

/** A follower's progress, as known to the leader. */
const FOLLOWER_FIELDS = {
  id: text,
  state: oneOf(PROGRESS_STATES),
  matchIndex: number,
  nextIndex: number,
  inflightMessages: named('inflight', number),
  recentlyActive: named('active', flag),
};

/** A snapshot on its way to a follower, and how much of it has arrived. */
const SNAPSHOT_FIELDS = { to: text, sentBytes: number, totalBytes: number };

export type { TermRun };
export type FollowerProgress = Described<typeof FOLLOWER_FIELDS>;

/** As alternating terms and first indexes. */
const termRuns: Field<readonly TermRun[]> = {
  write: (runs) => runs.flatMap(({ term, firstIndex }) => [term, firstIndex]),
  read: (reply) => {
    const numbers = listOf(number).read(reply);
    return numbers?.flatMap((term, at) => (at % 2 === 0 ? { term, firstIndex: numbers[at + 1] ?? 0 } : []));
  },
};

export const RAFT_FIELDS = {
  id: inInfo(text),
  engine: oneOf(['raft']),
  role: inInfo(oneOf(ROLES)),
  term: inInfo(number),
  votedFor: inInfo(textOrNull),
  leader: inInfo(textOrNull),
  commitIndex: inInfo(number),
  lastApplied: inInfo(number),
  lastLogIndex: inInfo(number),
  lastLogTerm: inInfo(number),
  snapshotIndex: inInfo(number),
  voters: inInfo(listOf(text)),
  learners: listOf(text),
  /** Not empty while a change of the voters is in progress: the voters before it. */
  votersOutgoing: optionalList(text),
  /**
   * Why this node may have lost acknowledged entries, and has no vote until it has recovered; null if it is
   * whole.
   */
  recovering: textOrNull,
  uncommittedBytes: inInfo(number),
  /** Every member supports read leases, as far as this node knows. */
  usesLeases: inInfo(flag),
  /** The first entry that the log in memory holds; if the log is empty, the next one. */
  firstLogIndex: number,
  /** The terms of the newest entries, oldest first. */
  termRuns,
  heartbeatMs: number,
  /** Every member has the adaptive heartbeat, as far as this node knows. */
  usesAdaptiveHeartbeat: flag,
  /** The longer interval that an idle leader has announced, while it lasts; otherwise 0. */
  idleHeartbeatMs: number,
  /** Since the last message of the leader; on a leader, since the last CheckQuorum. An announced interval does not count. */
  electionElapsedMs: number,
  electionTimeoutMs: number,
  /** Whether a candidate only asks for pre-votes. Null in other roles. */
  isPreCandidate: optional(flag),
  /** The votes in the current election. */
  votesGranted: listOf(text),
  votesRefused: listOf(text),
  /** Empty unless this node is the leader. */
  followers: listOf(mapOf(FOLLOWER_FIELDS)),
  /** The snapshots that this leader is sending. */
  snapshotsSent: optionalList(mapOf(SNAPSHOT_FIELDS)),
  /** Null in a cluster without shards. Otherwise the fields above are those of the metadata group. */
  sharding: optional(mapOf(SHARDING_FIELDS)),
  ...PROCESS_FIELDS,
  /**
   * Equal on every replica with the same `lastApplied`. Null unless requested, since the node has to read all
   * its keys.
   */
  digest: optionalText,
};

export type RaftReport = Described<typeof RAFT_FIELDS>;

/** The part that the engine provides. */
export type RaftStatus = Omit<RaftReport, keyof ProcessReport | 'digest'>;
