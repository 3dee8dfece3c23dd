/** Runs the tests that inject faults, in rounds. Each round injects one fault, ends it, and demands that the cluster recovers. */
import { type FaultName, isOfSort, type NameOf, TESTS } from '../catalog.js';
import { EXTENDED_MS_MAX, USUAL_DURATION_MS } from '../plan.js';
import { majorityOf } from '../reader/events.js';
import { Missed, type Scores } from '../scores.js';
import type { Scene } from './aiming.js';
import type { Driver } from './driver.js';
import {
  lateVotes,
  repeatedVotes,
  restartedVoter,
  staleCandidate,
  twoCandidates,
} from './election-faults.js';
import { deposedLeader, lostElection, reElection, splitVote } from './election-progress.js';
import {
  figure8,
  isolatedLeader,
  lateAcks,
  lateAppend,
  oldAcks,
  repeatedAcks,
  restarts,
} from './log-faults.js';
import { followerAway, hopelessCandidate, leaderAway, logRepair, rejoin } from './majority-progress.js';
import { randomFault } from './random-faults.js';
import { demandRecovery, endFaults, settle } from './recovery.js';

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
  'late-append': lateAppend,
  'late-acks': lateAcks,
  'repeated-acks': repeatedAcks,
  'stale-candidate': staleCandidate,
  'log-repair': logRepair,
  'isolated-leader': isolatedLeader,
  'figure-8': figure8,
  rejoin,
  'hopeless-candidate': hopelessCandidate,
  restarts,
  'old-acks': oldAcks,
};
const ABSENCES = { 'follower-away': followerAway, 'leader-away': leaderAway };

/** Relative to the time limit, how long elections may take before the first request. The last stage tries those that are left. */
const ELECTIONS_SHARE = 1 / 3;
/** How often a test is tried if it does not get to its end, or if `--only` names it. */
const TRIES = 3;

export class Nemesis {
  private spentMs = 0;

  constructor(
    private readonly driver: Driver,
    private readonly scores: Scores,
  ) {}

  /** Sends no requests. Like `strike`, it returns once the cluster has recovered, and throws if the driver's signal is aborted. */
  async strikeElections(): Promise<void> {
    const { plan, run } = this.driver;
    if (run.pace.leader !== null)
      await this.driver.until(() => run.pace.heartbeatMs !== null, this.driver.electionMs);
    const names = this.playable().filter((name) => TESTS[name].stage === 'elects');
    const isLast = plan.only?.every((name) => TESTS[name].stage !== 'survives');
    if (isLast) return this.repeat(names);
    const limitMs = ELECTIONS_SHARE * this.mostMs;
    for (const name of names) if (this.spentMs < limitMs) await this.round(name, limitMs);
  }

  async strike(): Promise<void> {
    const { driver } = this;
    const names = this.playable();
    for (const name of names) if (isOfSort(name, 'absence')) await this.round(name, Number.POSITIVE_INFINITY);
    // A time that the user has set is all for the faults that follow.
    if (driver.plan.durationMs !== null) this.spentMs = 0;
    const isLater = (name: FaultName): boolean => TESTS[name].stage === 'elects' || isOfSort(name, 'random');
    await this.repeat([...names.filter((name) => !isLater(name)), ...names.filter(isLater)]);
    // Without faults, the clients work undisturbed.
    while (driver.plan.only === undefined && this.spentMs < this.leastMs)
      await this.round(null, this.leastMs);
  }

  private get leastMs(): number {
    const { durationMs, only } = this.driver.plan;
    return durationMs ?? (only === undefined ? USUAL_DURATION_MS : 0);
  }

  private get mostMs(): number {
    return this.driver.plan.durationMs ?? EXTENDED_MS_MAX;
  }

  private playable(): FaultName[] {
    const names = this.scores.faults.map(({ name }) => name);
    if (this.driver.run.pace.leader !== null) return names;
    for (const name of names) if (isOfSort(name, 'aimed')) this.scores.of(name).obstacle = 'not-raft';
    return names.filter((name) => !isOfSort(name, 'aimed'));
  }

  /** Gives each test its tries, in order. In the time that is left, the seed shuffles them. */
  private async repeat(names: readonly FaultName[]): Promise<void> {
    const { plan, random } = this.driver;
    for (let tries = 1; tries <= TRIES; tries += 1) {
      for (const name of names) {
        const { completed, obstacle, tried } = this.scores.of(name);
        const isDue =
          tried < tries && obstacle !== 'not-raft' && (completed === 0 || plan.only !== undefined);
        if (isDue && this.spentMs < this.mostMs) await this.round(name, this.mostMs);
      }
    }
    while (names.length > 0 && this.spentMs < this.leastMs) {
      for (const name of random.sample(names, names.length))
        if (this.spentMs < this.leastMs) await this.round(name, this.leastMs);
    }
  }

  /** The fault is given up once all rounds together have taken `limitMs`. */
  private async round(name: FaultName | null, limitMs: number): Promise<void> {
    const { driver } = this;
    const { run } = driver;
    const startMs = run.nowMs;
    await this.scores.attempt(name ?? 'first-requests', async () => {
      driver.deadlineMs = startMs + limitMs - this.spentMs;
      try {
        await this.inject(name);
      } finally {
        driver.deadlineMs = Number.POSITIVE_INFINITY;
        await this.recover();
      }
    });
    this.spentMs += run.nowMs - startMs;
  }

  private async inject(name: FaultName | null): Promise<void> {
    const { driver } = this;
    if (name === null) return randomFault(driver, null);
    driver.run.record({ type: 'fault', name });
    if (isOfSort(name, 'aimed')) return AIMED[name](driver, this.scene());
    return isOfSort(name, 'absence') ? ABSENCES[name](driver) : randomFault(driver, name);
  }

  private scene(): Scene {
    const { random, run } = this.driver;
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

  private async recover(): Promise<void> {
    const { driver } = this;
    const { run, signal } = driver;
    signal.throwIfAborted();
    await endFaults(driver);
    run.record({ type: 'fault', name: null });
    if (driver.hasServed) await demandRecovery(driver);
    if (run.pace.leader !== null) await settle(driver);
    if (!driver.hasServed) await driver.demandLeader('no-leader', -1);
    run.checkHistory();
    signal.throwIfAborted();
  }
}
