/** The status of one Raft group, as this node sees it. */
import type { RaftStatus } from '../../../../contracts/report/raft-report.js';
import type { LogIndex, NodeId } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';

/** More terms than fit on a screen of entries. */
const TERM_RUNS_MAX = 64;

export interface StatusSettings {
  readonly tickMs: number;
  readonly heartbeatMs: number;
  /** What this node may have lost before it started (see `server/wal/loss.ts`); null if nothing. */
  readonly lossReason: string | null;
}

export function raftStatus(core: RaftCore, lastApplied: LogIndex, settings: StatusSettings): RaftStatus {
  const { heartbeatMs, lossReason, tickMs } = settings;
  const votersWho = (granted: boolean): readonly NodeId[] =>
    core.votes().flatMap((vote) => (vote.granted === granted ? vote.voter : []));
  return {
    engine: 'raft',
    id: core.id,
    role: core.role,
    term: core.term,
    votedFor: core.votedFor,
    leader: core.leader,
    commitIndex: core.commitIndex,
    lastApplied,
    lastLogIndex: core.lastLogIndex,
    lastLogTerm: core.lastLogTerm,
    snapshotIndex: core.snapshotIndex,
    voters: core.configuration.voters,
    learners: core.configuration.learners,
    votersOutgoing: core.configuration.votersOutgoing,
    recovering: core.lost === null ? null : lossReason,
    uncommittedBytes: core.uncommittedBytes,
    usesLeases: core.usesLeases,
    firstLogIndex: core.firstLogIndex,
    termRuns: core.termRuns(TERM_RUNS_MAX),
    heartbeatMs,
    usesAdaptiveHeartbeat: core.usesAdaptiveHeartbeat,
    idleHeartbeatMs: core.idleTicks * tickMs,
    electionElapsedMs: core.electionElapsedTicks * tickMs,
    electionTimeoutMs: core.electionTimeoutTicks * tickMs,
    isPreCandidate: core.role === 'candidate' ? core.isPreCandidate : null,
    votesGranted: votersWho(true),
    votesRefused: votersWho(false),
    followers: core.followers(),
    snapshotsSent: core.snapshotsSent(),
    sharding: null,
  };
}
