/** All planted bugs, by name. */

import type { OwnEngineName } from '../../../contracts/report/engines.js';
import { DEFAULT_REPLICAS } from '../../../contracts/shards/slots.js';
import type { PlanChoices } from '../plan.js';
import type { Sabotage } from '../world/replicas.js';
import { changeSkippedAtSnapshot } from './applications/change-skipped-at-snapshot.js';
import { cutOffNodeKeepsCaches } from './applications/cut-off-node-keeps-caches.js';
import { deposedLeaderRenews } from './applications/deposed-leader-renews.js';
import { inheritedPopDropped } from './applications/inherited-pop-dropped.js';
import { scriptReadsOwnClock } from './applications/script-reads-own-clock.js';
import { tokenReusedAfterFailover } from './applications/token-reused-after-failover.js';
import { acknowledgeBeforeFsync } from './durability/acknowledge-before-fsync.js';
import { cutTailVotes } from './durability/cut-tail-votes.js';
import { doubleApplyAfterRestart } from './durability/double-apply-after-restart.js';
import { folderNotSynced } from './durability/folder-not-synced.js';
import { leaderCountsItselfBeforeFsync } from './durability/leader-counts-itself-before-fsync.js';
import { logNotSynced } from './durability/log-not-synced.js';
import { termNotPersisted } from './durability/term-not-persisted.js';
import { voteNotPersisted } from './durability/vote-not-persisted.js';
import { wipedNodeVotes } from './durability/wiped-node-votes.js';
import { lateVotesDropped } from './elections/late-votes-dropped.js';
import { majorityOfOthers } from './elections/majority-of-others.js';
import { noStepDownOnHigherTerm } from './elections/no-step-down-on-higher-term.js';
import { oldTermVoteCounted } from './elections/old-term-vote-counted.js';
import { preVoteResetsVote } from './elections/pre-vote-resets-vote.js';
import { voteCountedTwice } from './elections/vote-counted-twice.js';
import { voteWithoutUpToDateCheck } from './elections/vote-without-up-to-date-check.js';
import { campaignWithAppliedConfiguration } from './members/campaign-with-applied-configuration.js';
import { configurationAtCommit } from './members/configuration-at-commit.js';
import { learnerCounted } from './members/learner-counted.js';
import { oldMajorityDecides } from './members/old-majority-decides.js';
import { removedLeaderCounts } from './members/removed-leader-counts.js';
import { ageIgnored } from './paxos/age-ignored.js';
import { ballotReusedAfterTimeout } from './paxos/ballot-reused-after-timeout.js';
import { ballotsReusedAfterRestart } from './paxos/ballots-reused-after-restart.js';
import { changeAppliedTwice } from './paxos/change-applied-twice.js';
import { cutTailAnswers } from './paxos/cut-tail-answers.js';
import { highestBallotIgnored } from './paxos/highest-ballot-ignored.js';
import { newVotersLackValues } from './paxos/new-voters-lack-values.js';
import { oldMajorityChooses } from './paxos/old-majority-chooses.js';
import { promiseNotKept } from './paxos/promise-not-kept.js';
import { promiseNotPersisted } from './paxos/promise-not-persisted.js';
import { quorumOfOthers } from './paxos/quorum-of-others.js';
import { readSkipsAccept } from './paxos/read-skips-accept.js';
import { stalePromiseCounted } from './paxos/stale-promise-counted.js';
import { tombstoneDroppedEarly } from './paxos/tombstone-dropped-early.js';
import type { PlantedBug } from './planted-bug.js';
import { appendWithoutConsistencyCheck } from './replication/append-without-consistency-check.js';
import { batchAnsweredInPart } from './replication/batch-answered-in-part.js';
import { commitBeyondVerified } from './replication/commit-beyond-verified.js';
import { commitOldTerm } from './replication/commit-old-term.js';
import { snapshotKeepsConflictingSuffix } from './replication/snapshot-keeps-conflicting-suffix.js';
import { snapshotMovesBackwards } from './replication/snapshot-moves-backwards.js';
import { truncateOnStaleAppend } from './replication/truncate-on-stale-append.js';
import { closedConnectionEndsLease } from './requests/closed-connection-ends-lease.js';
import {
  commitWithoutProxy,
  newLeaderIgnoresProxy,
  proxyLeaseBeforeCatchingUp,
  proxyLeaseFromArrival,
  proxyMissesExpiry,
  proxyReadsPastUndecided,
} from './requests/faulty-proxy-leases.js';
import {
  expiredReceiptMeansNotDone,
  receiptsNotInSnapshot,
  writeAfterInquiry,
} from './requests/faulty-receipts.js';
import { forwardAgainUnseen } from './requests/forward-again-unseen.js';
import { forwardsReordered } from './requests/forwards-reordered.js';
import { leaseAfterFailedTransfer } from './requests/lease-after-failed-transfer.js';
import { leasePromiseForgotten } from './requests/lease-promise-forgotten.js';
import { leaseReadOnJumpingClock } from './requests/lease-read-on-jumping-clock.js';
import { leaseUntilStepDown } from './requests/lease-until-step-down.js';
import { lostForwardUnnoticed } from './requests/lost-forward-unnoticed.js';
import { readFromAnyNode } from './requests/read-from-any-node.js';
import { readIndexBeforeFirstCommit } from './requests/read-index-before-first-commit.js';
import { readWithoutReadIndex } from './requests/read-without-read-index.js';
import { droppedBeforeCommit } from './shards/dropped-before-commit.js';
import { messageOvertakesScript, messagesDieWithLeader } from './shards/faulty-messages.js';
import { formerReplicaReads } from './shards/former-replica-reads.js';
import { leaseKeptAfterMove } from './shards/lease-kept-after-move.js';
import { longestCopyRecovered } from './shards/longest-copy-recovered.js';
import { moveIgnoresZones } from './shards/move-ignores-zones.js';
import { moveNotSynced } from './shards/move-not-synced.js';
import { oldPlacementFollowed } from './shards/old-placement-followed.js';

const raftBugs: readonly PlantedBug[] = [
  acknowledgeBeforeFsync,
  appendWithoutConsistencyCheck,
  batchAnsweredInPart,
  campaignWithAppliedConfiguration,
  changeSkippedAtSnapshot,
  closedConnectionEndsLease,
  commitBeyondVerified,
  commitOldTerm,
  commitWithoutProxy,
  configurationAtCommit,
  cutOffNodeKeepsCaches,
  cutTailVotes,
  deposedLeaderRenews,
  doubleApplyAfterRestart,
  expiredReceiptMeansNotDone,
  folderNotSynced,
  forwardAgainUnseen,
  forwardsReordered,
  inheritedPopDropped,
  lateVotesDropped,
  leaderCountsItselfBeforeFsync,
  learnerCounted,
  leaseAfterFailedTransfer,
  leasePromiseForgotten,
  leaseReadOnJumpingClock,
  leaseUntilStepDown,
  logNotSynced,
  lostForwardUnnoticed,
  majorityOfOthers,
  newLeaderIgnoresProxy,
  noStepDownOnHigherTerm,
  oldMajorityDecides,
  oldTermVoteCounted,
  preVoteResetsVote,
  proxyLeaseBeforeCatchingUp,
  proxyLeaseFromArrival,
  proxyMissesExpiry,
  proxyReadsPastUndecided,
  readFromAnyNode,
  readIndexBeforeFirstCommit,
  readWithoutReadIndex,
  receiptsNotInSnapshot,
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
  writeAfterInquiry,
];

const paxosBugs: readonly PlantedBug[] = [
  ageIgnored,
  ballotReusedAfterTimeout,
  ballotsReusedAfterRestart,
  changeAppliedTwice,
  cutTailAnswers,
  highestBallotIgnored,
  newVotersLackValues,
  oldMajorityChooses,
  promiseNotKept,
  promiseNotPersisted,
  quorumOfOthers,
  readSkipsAccept,
  stalePromiseCounted,
  tombstoneDroppedEarly,
];

const shardBugs: readonly PlantedBug[] = [
  droppedBeforeCommit,
  formerReplicaReads,
  leaseKeptAfterMove,
  longestCopyRecovered,
  messageOvertakesScript,
  messagesDieWithLeader,
  moveIgnoresZones,
  moveNotSynced,
  oldPlacementFollowed,
];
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
export function choicesOf(bug: PlantedBug): PlanChoices {
  const { makePaxosCore, needs, workload = 'strings' } = bug;
  return {
    workload,
    // A seed that shows a bug keeps its plan.
    rareFault: 'none',
    ...(makePaxosCore && { hasDuels: true }),
    ...needs,
    ...(shardBugs.includes(bug) && { sharding: SHARDING_OF_BUGS }),
  };
}
