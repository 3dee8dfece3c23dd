/** All planted bugs, by name. */

import type { OwnEngineName } from '../../../contracts/report/engines.js';
import { DEFAULT_REPLICAS } from '../../../contracts/shards/slots.js';
import type { Sabotage } from '../engines/open-replica.js';
import type { PlanChoices } from '../plan.js';
import { acknowledgeBeforeFsync } from './acknowledge-before-fsync.js';
import { appendWithoutConsistencyCheck } from './append-without-consistency-check.js';
import { changeSkippedAtSnapshot } from './applications/change-skipped-at-snapshot.js';
import { cutOffNodeKeepsCaches } from './applications/cut-off-node-keeps-caches.js';
import { inheritedPopDropped } from './applications/inherited-pop-dropped.js';
import { scriptReadsOwnClock } from './applications/script-reads-own-clock.js';
import { batchAnsweredInPart } from './batch-answered-in-part.js';
import { commitBeyondVerified } from './commit-beyond-verified.js';
import { commitOldTerm } from './commit-old-term.js';
import { cutTailVotes } from './cut-tail-votes.js';
import { doubleApplyAfterRestart } from './double-apply-after-restart.js';
import { folderNotSynced } from './folder-not-synced.js';
import { forwardAgainUnseen } from './forward-again-unseen.js';
import { forwardsReordered } from './forwards-reordered.js';
import { lateVotesDropped } from './late-votes-dropped.js';
import { leaderCountsItselfBeforeFsync } from './leader-counts-itself-before-fsync.js';
import { leaseReadOnJumpingClock } from './lease-read-on-jumping-clock.js';
import { deposedLeaderRenews } from './locks/deposed-leader-renews.js';
import { tokenReusedAfterFailover } from './locks/token-reused-after-failover.js';
import { logNotSynced } from './log-not-synced.js';
import { majorityOfOthers } from './majority-of-others.js';
import { campaignWithAppliedConfiguration } from './members/campaign-with-applied-configuration.js';
import { configurationAtCommit } from './members/configuration-at-commit.js';
import { learnerCounted } from './members/learner-counted.js';
import { oldMajorityDecides } from './members/old-majority-decides.js';
import { removedLeaderCounts } from './members/removed-leader-counts.js';
import { noStepDownOnHigherTerm } from './no-step-down-on-higher-term.js';
import { oldTermVoteCounted } from './old-term-vote-counted.js';
import { paxosBugs } from './paxos/paxos-bugs.js';
import type { PlantedBug } from './planted-bug.js';
import { preVoteResetsVote } from './pre-vote-resets-vote.js';
import { readFromAnyNode } from './read-from-any-node.js';
import { readIndexBeforeFirstCommit } from './read-index-before-first-commit.js';
import { readWithoutReadIndex } from './read-without-read-index.js';
import { droppedBeforeCommit } from './shards/dropped-before-commit.js';
import { formerReplicaReads } from './shards/former-replica-reads.js';
import { oldPlacementFollowed } from './shards/old-placement-followed.js';
import { snapshotKeepsConflictingSuffix } from './snapshot-keeps-conflicting-suffix.js';
import { snapshotMovesBackwards } from './snapshot-moves-backwards.js';
import { termNotPersisted } from './term-not-persisted.js';
import { truncateOnStaleAppend } from './truncate-on-stale-append.js';
import { voteCountedTwice } from './vote-counted-twice.js';
import { voteNotPersisted } from './vote-not-persisted.js';
import { voteWithoutUpToDateCheck } from './vote-without-up-to-date-check.js';
import { wipedNodeVotes } from './wiped-node-votes.js';

const raftBugs: readonly PlantedBug[] = [
  acknowledgeBeforeFsync,
  appendWithoutConsistencyCheck,
  batchAnsweredInPart,
  campaignWithAppliedConfiguration,
  changeSkippedAtSnapshot,
  commitBeyondVerified,
  commitOldTerm,
  configurationAtCommit,
  cutOffNodeKeepsCaches,
  cutTailVotes,
  deposedLeaderRenews,
  doubleApplyAfterRestart,
  folderNotSynced,
  forwardAgainUnseen,
  forwardsReordered,
  inheritedPopDropped,
  lateVotesDropped,
  leaderCountsItselfBeforeFsync,
  learnerCounted,
  leaseReadOnJumpingClock,
  logNotSynced,
  majorityOfOthers,
  noStepDownOnHigherTerm,
  oldMajorityDecides,
  oldTermVoteCounted,
  preVoteResetsVote,
  readFromAnyNode,
  readIndexBeforeFirstCommit,
  readWithoutReadIndex,
  removedLeaderCounts,
  scriptReadsOwnClock,
  snapshotKeepsConflictingSuffix,
  snapshotMovesBackwards,
  termNotPersisted,
  tokenReusedAfterFailover,
  truncateOnStaleAppend,
  voteCountedTwice,
  voteNotPersisted,
  voteWithoutUpToDateCheck,
  wipedNodeVotes,
];

const shardBugs: readonly PlantedBug[] = [droppedBeforeCommit, formerReplicaReads, oldPlacementFollowed];
const SHARDING_OF_BUGS = { shards: 4, replicas: DEFAULT_REPLICAS };

export const plantedBugs: ReadonlyMap<string, PlantedBug> = new Map(
  [...raftBugs, ...paxosBugs, ...shardBugs].map((bug) => [bug.name, bug]),
);

/** What the planted bug of this name changes; nothing if null. */
export function sabotageOf(name: string | null): Sabotage {
  if (name === null) return {};
  const bug = plantedBugs.get(name);
  if (bug === undefined) throw new Error(`unknown planted bug ${name}`);
  return bug;
}

/** The engine that has the bug; null if it is in the disk, which both engines share. */
export function engineOf(bug: PlantedBug): OwnEngineName | null {
  if (bug.makePaxosCore !== undefined) return 'paxos';
  return bug.wrapDisk === undefined ? 'raft' : null;
}

/** What a run needs to show the bug, unless the user chooses. */
export function choicesOf({ shardRules, workload = 'strings' }: PlantedBug): PlanChoices {
  return { workload, ...(shardRules && { sharding: SHARDING_OF_BUGS }) };
}
