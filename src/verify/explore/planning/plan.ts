/**
 * Holds the faults that are left to try, and deals them out in rounds. A round is finished before the next one is chosen, so a run that
 * ends early or a fault that misses cannot change what is tried.
 */
import { commandsOf, groupBy, isUnsafe } from '../requests.js';
import type { KnownTest } from './baseline.js';
import { Counter, type Reaction, Sample } from './sample.js';
import type { Step } from './steps.js';
import { familyOf } from './targets.js';

interface Waiting {
  readonly step: Step;
  /** Equal for steps with the same commands and effect, which are likely to show the same cause. */
  readonly group: string;
  /** Equal if their keys are alike too. */
  readonly family: string;
  readonly penalty: number;
}

/** A write that is safe to repeat gets its first fault when those that are not have had this many. */
const SAFE_PENALTY = 1.5;
/** A run has at most this many times the steps of a group that earlier runs had, so that one cause cannot hang all tests at once. */
const GROWTH = 4;
/** A plan with more steps is sampled. */
const SMALL_STEPS_MAX = 60;

export class Plan {
  readonly isLarge: boolean;
  private waiting: readonly Waiting[];
  /** The pilot decides which of these are tried. */
  private deferred: readonly Waiting[];
  /** These steps of the current round have no result yet. */
  private unfinished: Step[] = [];
  /** These steps are not in the sample. */
  private unsampled: readonly Waiting[] = [];
  /** How many steps findings have made needless. */
  private spared = 0;
  /** By group. */
  private readonly taken = new Counter();
  private readonly sample: Sample | null;

  constructor(
    steps: readonly Step[],
    private readonly isExhaustive: boolean,
  ) {
    this.isLarge = !isExhaustive && steps.length > SMALL_STEPS_MAX;
    this.sample = this.isLarge ? new Sample(steps) : null;
    const first = this.sample?.pilot() ?? new Set(steps);
    this.waiting = steps.filter((step) => first.has(step)).map(waitingOf);
    this.deferred = steps.filter((step) => !first.has(step)).map(waitingOf);
  }

  /** How many steps were left out because others show their result. */
  get skipped(): number {
    return this.spared + this.unsampled.length;
  }

  get steps(): readonly Step[] {
    return [...this.expected, ...this.deferred.map(({ step }) => step)];
  }

  /** The steps that will be tried unless a finding spares them. More may follow the pilot. */
  get expected(): readonly Step[] {
    return [...this.unfinished, ...this.waiting.map(({ step }) => step)];
  }

  get isEmpty(): boolean {
    return this.unfinished.length + this.waiting.length === 0;
  }

  note(step: Step, reaction: Reaction): void {
    this.sample?.note(step, reaction);
  }

  /** Call it after each `take`, with the steps that still have no result, and with the tests that turned out to be unusable. */
  finish(unfinished: Iterable<Step> = [], unusable: readonly KnownTest[] = []): void {
    this.unfinished = [...this.unfinished, ...unfinished].filter(({ test }) => !unusable.includes(test));
    this.drop(({ step }) => unusable.includes(step.test));
    const isPilotOver = this.expected.every(({ effect }) => effect.isOncePerClient);
    if (this.sample === null || this.deferred.length === 0 || !isPilotOver) return;
    const rest = this.sample.rest();
    const chosen = this.deferred.filter(({ step }) => rest.has(step));
    this.unsampled = this.deferred.filter(({ step }) => !rest.has(step));
    this.waiting = [...chosen, ...this.waiting];
    this.deferred = [];
  }

  /** Call it for a step whose fault has missed for good. In a sample, another test then gets that fault. */
  replace(missed: Step): void {
    const reserve = new Set([...this.deferred, ...this.unsampled].map(({ step }) => step));
    const substitute = this.sample?.substitutesFor(missed).find((step) => reserve.has(step));
    if (substitute === undefined) return;
    this.drop(({ step }) => step === substitute);
    this.waiting = [...this.waiting, waitingOf(substitute)];
  }

  /** Call it for a step whose finding others with its effect would only repeat: those of its kind, of its family, or all. */
  skipLike(step: Step, scope: 'kind' | 'family' | 'effect'): void {
    if (this.isExhaustive) return;
    const { family } = waitingOf(step);
    this.spared += this.drop((one) =>
      scope === 'effect'
        ? one.step.effect === step.effect && one.step.target.request.client === step.target.request.client
        : one.family === family && (scope === 'family' || one.step.target.kind === step.target.kind),
    );
  }

  /** Takes at most one step of each test: the one whose group has been tried least. */
  take(countMax: number): readonly Step[] {
    if (this.unfinished.length > 0) return this.unfinished.splice(0, countMax);
    const groups = new Counter(this.taken);
    const rankOf = ({ group, penalty }: Waiting): number => groups.of(group) + penalty;
    const hasRoom = ({ group }: Waiting): boolean => groups.of(group) <= GROWTH * this.taken.of(group);
    const ranked = [...groupBy(this.waiting, ({ step }) => step.test).values()].flatMap((all) => {
      const [best] = all.filter(hasRoom).sort((one, other) => rankOf(one) - rankOf(other));
      if (best === undefined) return [];
      groups.next(best.group);
      return { best, rank: rankOf(best) };
    });
    const sorted = ranked.sort((one, other) => one.rank - other.rank).map(({ best }) => best);
    const count = sorted[0]?.step.effect.isOncePerClient ? 1 : countMax;
    const shared = sorted.filter((one, at) => at === 0 || !one.step.effect.isOncePerClient);
    // The scripts beside the runners get their fault in a run without tests.
    const isScript = (one: Waiting | undefined): boolean => one?.step.test.id === null;
    const chosen = new Set(shared.filter((one) => isScript(one) === isScript(sorted[0])).slice(0, count));
    for (const { group } of chosen) this.taken.next(group);
    this.drop((one) => chosen.has(one));
    return [...chosen].map(({ step }) => step);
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

function waitingOf(step: Step): Waiting {
  const { request } = step.target;
  const group = `${commandsOf(request)} ${step.effect.words}`;
  return { step, group, family: `${group} ${familyOf(request, step.test.shaper)}`, penalty: penaltyOf(step) };
}

function penaltyOf({ effect, target, window }: Step): number {
  if (effect.isOncePerClient) return Number.MAX_SAFE_INTEGER;
  return window !== undefined ? -1 : isUnsafe(target.request) ? 0 : SAFE_PENALTY;
}
