/** What `conclave/raft` offers: everything below is public, everything else in this module is not. */
export { carryOut, type EffectPorts, type SharedPorts } from '../../protocols/consensus/drive.js';
export type {
  Effects,
  Persist,
  ReadReady,
  ReadRefused,
  RefusalReason,
  SharedEffects,
  SnapshotPiece,
} from '../../protocols/consensus/effects.js';
export type { RaftEvent, Role } from '../../protocols/consensus/events.js';
export { InvariantError } from '../../protocols/consensus/invariant.js';
export type { MemberChange } from '../../protocols/consensus/member-change.js';
export {
  type Configuration,
  EntryKind,
  type GroupId,
  type HardState,
  type LogIndex,
  type MemberAddress,
  type NodeId,
  type SnapshotMetadata,
  type Term,
  type TermRun,
} from '../../protocols/consensus/types.js';
export type { RaftCoreSettings } from '../../protocols/raft/defaults.js';
export type { ChangeRefused } from '../../protocols/raft/membership/changing.js';
export type {
  AppendEntries,
  AppendEntriesResponse,
  InstallSnapshot,
  InstallSnapshotResponse,
  RaftMessage,
  ReadIndex,
  ReadIndexResponse,
  RequestVote,
  RequestVoteResponse,
  TimeoutNow,
} from '../../protocols/raft/messages.js';
export type {
  LeaseOptions,
  RaftOptions,
  RecoveredState,
  SnapshotChunk,
} from '../../protocols/raft/options.js';
export type { FollowerProgress } from '../../protocols/raft/replication/progress.js';
export type { Proposed } from '../../protocols/raft/replication/proposals.js';
export { createRaftCore, RaftCore } from './core.js';
export { decodeEntries, decodeMessage, encodeEntries, encodeMessage } from './encoding.js';
export { LogEntry } from './entries.js';
export { EncodingError, MissingOptionError } from './errors.js';
