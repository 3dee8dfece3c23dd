/** Plays the tests that have faults. It injects a fault, ends it, and demands that the cluster recovers. */

import { type FaultName, isFault, isOfSort, lackingKinds, type NameOf, TEST_NAMES } from '../catalog.js';
import { USUAL_DURATION_MS } from '../plan.js';
import { majorityOf } from '../reader/events.js';
import { Missed, type Scores } from '../scores.js';
import { asksSpentVoter, isFromLeader, type Scene, termOf } from './aiming.js';
import type { Driver } from './driver.js';
import { lateVotes, repeatedVotes, staleCandidate, twoCandidates } from './election-faults.js';
import { deposedLeader, lostElection, reElection, splitVote } from './election-progress.js';
import { followerCommit, lateSnapshot, longerFollower } from './follower-faults.js';
import { figure8, isolatedLeader, lateAcks, lateAppend, oldAcks, repeatedAcks } from './log-faults.js';
import { followerAway, hopelessCandidate, leaderAway, logRepair, rejoin } from './majority-progress.js';
import { randomFault } from './random-faults.js';
import { demandRecovery, endFaults, settle } from './recovery.js';
import {
  restartedCandidate,
  restartedLeader,
  restartedRepair,
  restartedTerm,
  restartedVoter,
  restarts,
} from './restart-faults.js';

/** They need not clean up. They throw `Missed` if the nodes do not do what they need. */
const AIMED: Readonly<Record<NameOf<'aimed'>, (driver: Driver, scene: Scene) => Promise<void>>> = {
  're-election': reElection,
  'deposed-leader': deposedLeader,
  'two-candidates': twoCandidates,
  'late-votes': lateVotes,
  'lost-election': lostElection,
  'split-vote': splitVote,
  'repeated-votes': repeatedVotes,
  'restarted-voter': restartedVoter,
  'restarted-candidate': restartedCandidate,
  'restarted-term': restartedTerm,
  'late-append': lateAppend,
  'late-acks': lateAcks,
  'repeated-acks': repeatedAcks,
  'stale-candidate': staleCandidate,
  'log-repair': logRepair,
  'longer-follower': longerFollower,
  'isolated-leader': isolatedLeader,
  'figure-8': figure8,
  'follower-commit': followerCommit,
  rejoin,
  'hopeless-candidate': hopelessCandidate,
  'late-snapshot': lateSnapshot,
  restarts,
  'restarted-repair': restartedRepair,
  'restarted-leader': restartedLeader,
  'old-acks': oldAcks,
};
const ABSENCES = { 'follower-away': followerAway, 'leader-away': leaderAway };

/** `mixed` always begins with these. Nodes then vote with logs of several terms, and lead for a second time. */
const OPENING: readonly FaultName[] = [
  'log-repair',
  'late-votes',
  'leader-away',
  'late-acks',
  'stale-candidate',
  'restarts',
];

/** The fault is given up after `limitMs`. Returns, or throws `Missed`, once the cluster has recovered. */
export async function strike(
  driver: Driver,
  name: FaultName | null,
  limitMs: number,
  scores: Scores,
): Promise<void> {
  driver.deadlineMs = driver.run.nowMs + limitMs;
  if (name !== null) scores.tallyOf(name).tried += 1;
  try {
    await inject(driver, name);
  } finally {
    driver.deadlineMs = Number.POSITIVE_INFINITY;
    await recover(driver);
  }
  if (name !== null) scores.tallyOf(name).completed += 1;
}

/** Injects one fault after another, for the bugs that need a history. The time that the run has left is used up, in an order from the seed. */
export async function mixedFaults(driver: Driver, limitMs: number, scores: Scores): Promise<void> {
  const { plan, random, run } = driver;
  let endMs = run.nowMs + limitMs;
  const allowed = TEST_NAMES.filter(isFault).filter(
    (name) =>
      lackingKinds(name, plan.faults).length === 0 && (run.pace.leader !== null || !isOfSort(name, 'aimed')),
  );
  let completed = 0;
  const play = async (names: readonly FaultName[]): Promise<void> => {
    // Without faults, the clients work undisturbed.
    for (const name of names.length === 0 ? [null] : names) {
      if (run.nowMs >= endMs) return;
      try {
        await strike(driver, name, endMs - run.nowMs, scores);
        completed += 1;
      } catch (error) {
        if (!(error instanceof Missed) || error.obstacle === 'busy') throw error;
      }
    }
  };
  await play(OPENING.filter((name) => allowed.includes(name)));
  if (run.nowMs >= endMs && allowed.length > 0) throw new Missed('time');
  if (completed === 0 && allowed.length > 0) throw new Missed();
  if (plan.durationMs === null) endMs = plan.only === undefined ? USUAL_DURATION_MS : 0;
  while (run.nowMs < endMs) await play(random.sample(allowed, allowed.length));
}

async function inject(driver: Driver, name: FaultName | null): Promise<void> {
  const { run } = driver;
  const isFirst = run.fault === null;
  if (name === null) return randomFault(driver, null, isFirst);
  run.fault = name;
  run.record({ type: 'fault', name });
  if (isOfSort(name, 'aimed')) return AIMED[name](driver, sceneOf(driver));
  return isOfSort(name, 'absence') ? ABSENCES[name](driver) : randomFault(driver, name, isFirst);
}

function sceneOf({ random, run }: Driver): Scene {
  const { leader } = run.pace;
  const [first, second, ...rest] = random
    .sample(run.nodes, run.nodes.length)
    .filter((node) => node !== leader?.node);
  if (leader === null || first === undefined || second === undefined) throw new Missed();
  return {
    leader: leader.node,
    term: leader.term,
    followers: [first, second, ...rest],
    majority: majorityOf(run.nodes),
  };
}

async function recover(driver: Driver): Promise<void> {
  const { run, signal } = driver;
  signal.throwIfAborted();
  await endFaults(driver);
  run.record({ type: 'fault', name: null });
  // A replaced leader, a split vote, or requests in the middle of an election would bring other bugs out by chance.
  if (driver.plan.faults.includes('drop'))
    run.network.route = (message) => {
      const isOutdated = isFromLeader(message) && termOf(message) < (run.pace.leader?.term ?? 0);
      return isOutdated || asksSpentVoter(driver, message) ? 'drop' : 'pass';
    };
  await settle(driver);
  run.heal();
  if (driver.hasServed) await demandRecovery(driver);
  else await driver.demandLeader('no-leader', -1);
  run.checkHistory();
  signal.throwIfAborted();
}
