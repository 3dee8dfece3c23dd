/**
 * Changes of the members by joint consensus (dissertation, section 4.3). A change of the voters takes two entries: a
 * joint configuration, in which every decision needs a majority of the old and of the new voters, and then the new one.
 * Each is in force as soon as it is in the log, committed or not (section 4.1).
 */
import { encodeConfiguration } from '../../consensus/configuration.js';
import {
  enterChange,
  isJoint,
  leaveJoint,
  type MemberChange,
  reasonAgainst,
} from '../../consensus/member-change.js';
import { isQuorum, membersOf } from '../../consensus/quorum.js';
import { type Configuration, EntryKind, type NodeId } from '../../consensus/types.js';
import { appendOwnEntry, type Proposed } from '../replication/proposals.js';
import type { RaftState } from '../state.js';

/** Why a change did not begin; nothing was changed. */
export interface ChangeRefused {
  /** Completes an error message. */
  readonly refused: string;
  /** Whether the same change may be possible a little later. */
  readonly isTemporary: boolean;
}

/**
 * Begins a change of the members. Only a leader can, which is up to the caller to check. The event
 * `configurationCommitted` reports its end, with a configuration that is not joint.
 */
export function changeMembers(state: RaftState, change: MemberChange): Proposed | ChangeRefused {
  const { configuration } = state;
  const obstacle = reasonToWait(state);
  if (obstacle !== null) return { refused: obstacle, isTemporary: true };
  const reason = reasonAgainst(configuration, change);
  if (reason !== null) return { refused: reason, isTemporary: false };
  const late = change.promote.find((id) => !isReadyToVote(state, id));
  if (late !== undefined)
    return { refused: `${late} has not caught up with the leader yet`, isTemporary: true };
  const next = enterChange(configuration, change);
  const silent = silentVoters(state, next);
  if (silent.length === 0) return appendConfiguration(state, next);
  const refused = `the remaining voters would have no majority, because ${silent.join(', ')} would have to answer`;
  return { refused, isTemporary: true };
}

/**
 * A leader leaves a joint configuration by itself once that is committed, also if an earlier leader entered it. Without
 * an entry of its own term it cannot know that (section 3.6.2). During a transfer of leadership, the next leader does it:
 * another entry now would make the target's log outdated.
 */
export function completeChange(state: RaftState): void {
  const { configuration, configurations, commitIndex, committedInTerm, transfer } = state;
  if (!isJoint(configuration) || configurations.currentIndex > commitIndex) return;
  if (committedInTerm && transfer === null) appendConfiguration(state, leaveJoint(configuration));
}

/** One change at a time (section 4.1), and only after the leader has committed in its term (erratum). */
function reasonToWait(state: RaftState): string | null {
  const { committedInTerm, configuration, configurations, commitIndex, transfer } = state;
  if (transfer !== null) return `leadership is being transferred to ${transfer.target}`;
  if (!committedInTerm) return 'the leader was elected just now and has not committed anything yet';
  if (!isJoint(configuration) && configurations.currentIndex <= commitIndex) return null;
  return `another change is in progress: ${describeChange(configurations.at(commitIndex), configuration)}`;
}

/** What a change in progress does, for people. `before` may already be the joint configuration. */
function describeChange(before: Configuration, current: Configuration): string {
  const old = isJoint(current) ? current.votersOutgoing : before.voters;
  const parts = [
    ['joining', current.voters.filter((id) => !old.includes(id))],
    ['leaving', old.filter((id) => !current.voters.includes(id))],
    ['learning', current.learners.filter((id) => !membersOf(before).includes(id))],
  ] as const;
  const named = parts.filter(([, ids]) => ids.length > 0).map(([verb, ids]) => `${ids.join(', ')} ${verb}`);
  return named.length === 0 ? 'its last step is not committed yet' : named.join(', ');
}

function isReadyToVote({ options, progress }: RaftState, id: NodeId): boolean {
  return progress.get(id)?.catchingUp.isDoneWithin(options.electionTimeoutTicksMin) === true;
}

/**
 * The voters that do not answer, if `configuration` could not commit anything without them; otherwise none. The answers
 * of a recovering node do not count, and it could not recover either: that takes a commit without it (`recovery.ts`).
 */
function silentVoters({ id, progress }: RaftState, configuration: Configuration): readonly NodeId[] {
  const answers = (voter: NodeId): boolean => {
    const each = progress.get(voter);
    return voter === id || (each?.isActive === true && each.countsInQuorum);
  };
  if (isQuorum(configuration, answers)) return [];
  return configuration.voters.filter((voter) => !answers(voter));
}

function appendConfiguration(state: RaftState, configuration: Configuration): Proposed {
  return appendOwnEntry(state, EntryKind.Configuration, encodeConfiguration(configuration));
}
