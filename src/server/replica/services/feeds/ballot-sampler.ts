/**
 * The ballots of a node for someone who watches. While a person could follow them, all are reported. Under load, the node reports one of
 * its own proposals in each period, with all answers to it. Every acceptor gets every request, so all nodes change over together.
 */
import type { Scheduler } from '../../../../base/host/scheduler.js';
import type { BallotFact, Phase } from '../../../../contracts/trace/ballots/ballot-fact.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Ballot } from '../../../../protocols/paxos/ballot.js';
import type { BallotFollower, Ballots } from '../../contract/ballots.js';

/** Periods begin at the same time on all nodes, so the picture stands still for that long. */
export const PERIOD_MS = 2000;
/** More requests than these in one period are a load. */
export const REQUESTS_MAX = 24;
/** A load is over after this time without a request. */
export const QUIET_MS = 500;
/** A sample has up to so many ballots of its key, so that it shows what follows a refusal. */
const BALLOTS_MAX = 3;
/** A sample begins with a prepare, unless none comes for so long. A key that only one node writes needs none. */
const PREPARE_WAIT_MS = 100;

interface WatchedNode extends Pick<BallotFollower, 'obstacleTo'> {
  readonly id: NodeId;
  readonly ballots: Ballots;
  readonly scheduler: Pick<Scheduler, 'after' | 'defer' | 'wallMs'>;
}

/** Begins with the key that was used last. Returns a function that ends it. */
export function sampleBallots(node: WatchedNode, send: (fact: BallotFact) => void): () => void {
  const sampler = new BallotSampler(node, send);
  const stop = node.ballots.follow(sampler);
  // The reply to the command has to come first.
  node.scheduler.defer(() => sampler.reportLastUsed());
  return () => {
    stop();
    sampler.close();
  };
}

class BallotSampler implements BallotFollower {
  private period = 0;
  private requests = 0;
  private requestMs = 0;
  /** Null unless the node is under load. */
  private cancelCheck: (() => void) | null = null;
  private sample: { readonly period: number; readonly key: string; readonly counters: number[] } | null =
    null;
  private isClosed = false;

  constructor(
    private readonly node: WatchedNode,
    private readonly send: (fact: BallotFact) => void,
  ) {}

  nowMs(): number {
    return this.node.scheduler.wallMs();
  }

  obstacleTo(node: NodeId): ReturnType<BallotFollower['obstacleTo']> {
    return this.node.obstacleTo(node);
  }

  onLoad(): void {
    this.requestMs = this.nowMs();
    const period = Math.floor(this.requestMs / PERIOD_MS);
    if (period !== this.period) {
      // A trickle of requests after a load leaves no pause, but is no load either.
      if (this.requests <= REQUESTS_MAX / 2) this.endLoad();
      this.period = period;
      this.requests = 0;
    }
    this.requests += 1;
    if (this.requests > REQUESTS_MAX && this.cancelCheck === null) this.checkSoon();
  }

  wants(key: string, { counter, nodeId }: Ballot, request: Phase | null): boolean {
    if (this.cancelCheck === null) return true;
    if (nodeId !== this.node.id) return false;
    if (request !== null && this.sample?.period !== this.period) {
      if (request === 'prepare' || this.requestMs % PERIOD_MS >= PREPARE_WAIT_MS)
        this.sample = { period: this.period, key, counters: [] };
    }
    if (this.sample?.key !== key) return false;
    const { counters } = this.sample;
    if (counters.includes(counter)) return true;
    if (request === null || counters.length >= BALLOTS_MAX) return false;
    counters.push(counter);
    return true;
  }

  onFact(fact: BallotFact): void {
    this.send(this.cancelCheck === null ? fact : { ...fact, isSample: true });
  }

  reportLastUsed(): void {
    const fact = this.isClosed ? null : this.node.ballots.lastUsed(this.nowMs());
    if (fact !== null) this.onFact(fact);
  }

  close(): void {
    this.isClosed = true;
    this.endLoad();
  }

  private checkSoon(): void {
    const check = (): void => {
      if (this.nowMs() - this.requestMs < QUIET_MS) {
        this.checkSoon();
        return;
      }
      this.endLoad();
      this.requests = 0;
      // The last sample is not the last use.
      this.reportLastUsed();
    };
    this.cancelCheck = this.node.scheduler.after(QUIET_MS, check, false);
  }

  private endLoad(): void {
    this.cancelCheck?.();
    this.cancelCheck = null;
  }
}
