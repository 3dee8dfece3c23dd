/** What `conclave/raft` offers: everything below is public, everything else in this module is not. */
export { carryOut, type EffectPorts, type SharedPorts } from '../consensus/drive.js';
export type {
  Effects,
  Persist,
  ReadReady,
  ReadRefused,
  RefusalReason,
  SharedEffects,
  SnapshotPiece,
} from '../consensus/effects.js';
export type { RaftEvent, Role } from '../consensus/events.js';
export { InvariantError } from '../consensus/invariant.js';
export type { MemberChange } from '../consensus/member-change.js';
export {
  type Configuration,
  EntryKind,
  type GroupId,
  type HardState,
  LogEntry,
  type LogIndex,
  type MemberAddress,
  type NodeId,
  type SnapshotMetadata,
  type Term,
  type TermRun,
} from '../consensus/types.js';
export { RaftCore } from './core.js';
export { createRaftCore, type RaftCoreSettings } from './create-core.js';
export type { ChangeRefused } from './membership/changing.js';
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
} from './messages.js';
export type { LeaseOptions, RaftOptions, RecoveredState, SnapshotChunk } from './options.js';
export type { FollowerProgress } from './replication/progress.js';
export type { Proposed } from './replication/proposals.js';
