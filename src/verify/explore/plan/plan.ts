/**
 * Holds the faults that are left to try, and deals them out in rounds. A round is finished before the next one is chosen, so a run that
 * ends early or a fault that misses cannot change what is tried.
 */

import type { BaselineTest } from '../record/baseline.js';
import { commandsOf, groupBy, isUnsafe } from '../requests.js';
import type { Fault } from './faults.js';
import { familyOf } from './filters.js';
import { Counter, type Reaction, Sample } from './sample.js';

interface Waiting {
  readonly fault: Fault;
  /** Equal for faults with the same commands and effect, which are likely to show the same cause. */
  readonly group: string;
  /** Equal if their keys are alike too. */
  readonly family: string;
  readonly penalty: number;
}

/** A write that is safe to repeat gets its first fault when those that are not have had this many. */
const SAFE_PENALTY = 1.5;
/** A run has at most this many times the faults of a group that earlier runs had, so that one cause cannot hang all tests at once. */
const GROWTH = 4;
/** A plan with more faults is sampled. */
const SMALL_FAULTS_MAX = 60;

/** Findings are confirmed between runs, so the first runs are short. */
const FIRST_ROUND_FAULTS = 10;

/** Returns the most faults that a round takes once so many have a result. */
export function roundSizeAfter(done: number): number {
  return FIRST_ROUND_FAULTS + done;
}

export class Plan {
  readonly isLarge: boolean;
  private waiting: readonly Waiting[];
  /** The pilot decides which of these are tried. */
  private deferred: readonly Waiting[];
  /** These faults of the current round have no result yet. */
  private unfinished: Fault[] = [];
  /** These faults are not in the sample. */
  private unsampled: readonly Waiting[] = [];
  /** How many faults findings have made needless. */
  private spared = 0;
  /** By group. */
  private readonly taken = new Counter();
  private readonly sample: Sample | null;

  constructor(
    faults: readonly Fault[],
    private readonly isExhaustive: boolean,
  ) {
    this.isLarge = !isExhaustive && faults.length > SMALL_FAULTS_MAX;
    this.sample = this.isLarge ? new Sample(faults) : null;
    const first = this.sample?.pilot() ?? new Set(faults);
    this.waiting = faults.filter((fault) => first.has(fault)).map(waitingOf);
    this.deferred = faults.filter((fault) => !first.has(fault)).map(waitingOf);
  }

  /** How many faults were left out because others show their result. */
  get skipped(): number {
    return this.spared + this.unsampled.length;
  }

  get faults(): readonly Fault[] {
    return [...this.expected, ...this.deferred.map(({ fault }) => fault)];
  }

  /** The faults that will be tried unless a finding spares them. More may follow the pilot. */
  get expected(): readonly Fault[] {
    return [...this.unfinished, ...this.waiting.map(({ fault }) => fault)];
  }

  get isInPilot(): boolean {
    return this.deferred.length > 0;
  }

  get isEmpty(): boolean {
    return this.unfinished.length + this.waiting.length === 0;
  }

  note(fault: Fault, reaction: Reaction): void {
    this.sample?.note(fault, reaction);
  }

  /** Call it after each `take`, with the faults that still have no result, and with the tests that turned out to be unusable. */
  finish(unfinished: Iterable<Fault> = [], unusable: readonly BaselineTest[] = []): void {
    this.unfinished = [...this.unfinished, ...unfinished].filter(({ test }) => !unusable.includes(test));
    this.drop(({ fault }) => unusable.includes(fault.test));
    const isPilotOver = this.expected.every(({ effect }) => effect.isOncePerClient);
    if (this.sample === null || this.deferred.length === 0 || !isPilotOver) return;
    const rest = this.sample.rest();
    const chosen = this.deferred.filter(({ fault }) => rest.has(fault));
    this.unsampled = this.deferred.filter(({ fault }) => !rest.has(fault));
    this.waiting = [...chosen, ...this.waiting];
    this.deferred = [];
  }

  /** Call it for a fault whose fault has missed for good. In a sample, another test then gets that fault. */
  replace(missed: Fault): void {
    const reserve = new Set([...this.deferred, ...this.unsampled].map(({ fault }) => fault));
    const substitute = this.sample?.substitutesFor(missed).find((fault) => reserve.has(fault));
    if (substitute === undefined) return;
    this.drop(({ fault }) => fault === substitute);
    this.waiting = [...this.waiting, waitingOf(substitute)];
  }

  /** Call it for a fault whose finding others with its effect would only repeat: those of its kind, of its family, or all. */
  skipLike(fault: Fault, scope: 'kind' | 'family' | 'effect'): void {
    if (this.isExhaustive) return;
    const { family } = waitingOf(fault);
    this.spared += this.drop((one) =>
      scope === 'effect'
        ? one.fault.effect === fault.effect && one.fault.target.request.client === fault.target.request.client
        : one.family === family && (scope === 'family' || one.fault.target.kind === fault.target.kind),
    );
  }

  /** Takes at most one fault of each test: the one whose group has been tried least. */
  take(countMax: number): readonly Fault[] {
    if (this.unfinished.length > 0) return this.unfinished.splice(0, countMax);
    const groups = new Counter(this.taken);
    const rankOf = ({ group, penalty }: Waiting): number => groups.of(group) + penalty;
    const hasRoom = ({ group }: Waiting): boolean => groups.of(group) <= GROWTH * this.taken.of(group);
    const ranked = [...groupBy(this.waiting, ({ fault }) => fault.test).values()].flatMap((all) => {
      const [best] = all.filter(hasRoom).sort((one, other) => rankOf(one) - rankOf(other));
      if (best === undefined) return [];
      groups.next(best.group);
      return { best, rank: rankOf(best) };
    });
    const sorted = ranked.sort((one, other) => one.rank - other.rank).map(({ best }) => best);
    const count = sorted[0]?.fault.effect.isOncePerClient ? 1 : countMax;
    const shared = sorted.filter((one, at) => at === 0 || !one.fault.effect.isOncePerClient);
    // The scripts beside the runners get their fault in a run without tests.
    const isScript = (one: Waiting | undefined): boolean => one?.fault.test.id === null;
    const chosen = new Set(shared.filter((one) => isScript(one) === isScript(sorted[0])).slice(0, count));
    for (const { group } of chosen) this.taken.next(group);
    this.drop((one) => chosen.has(one));
    return [...chosen].map(({ fault }) => fault);
  }

  /** Returns how many it has dropped. */
  private drop(isDropped: (one: Waiting) => boolean): number {
    let count = 0;
    for (const list of ['waiting', 'deferred', 'unsampled'] as const) {
      const left = this[list].filter((one) => !isDropped(one));
      count += this[list].length - left.length;
      this[list] = left;
    }
    return count;
  }
}

function waitingOf(fault: Fault): Waiting {
  const { request } = fault.target;
  const group = `${commandsOf(request)} ${fault.effect.words}`;
  return {
    fault,
    group,
    family: `${group} ${familyOf(request, fault.test.shaper)}`,
    penalty: penaltyOf(fault),
  };
}

function penaltyOf({ effect, target, window }: Fault): number {
  if (effect.isOncePerClient) return Number.MAX_SAFE_INTEGER;
  return window !== undefined ? -1 : isUnsafe(target.request) ? 0 : SAFE_PENALTY;
}
