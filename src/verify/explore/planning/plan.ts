/** Which faults are left to try, and which of them go into the next run. */
import { commandsOf, isCompound, isUnsafe } from '../requests.js';
import type { KnownTest } from './baseline.js';
import { Habits } from './habits.js';
import type { Step } from './steps.js';
import { familyOf, type Target } from './targets.js';

interface Waiting {
  readonly step: Step;
  /** Equal for steps with the same commands and effect, which are likely to show the same cause. */
  readonly group: string;
  /** Equal if their keys are alike too. */
  readonly family: string;
  /** How many steps of the family are enough. */
  readonly samples: number;
  readonly penalty: number;
}

/** A write that is safe to repeat gets its first fault when those that are not have had this many. */
const SAFE_PENALTY = 1.5;
/** A run has at most this many times the steps of a group that earlier runs had, so that one cause cannot hang all tests at once. */
const GROWTH = 4;
/** A plan with more steps is sampled: a family is left once enough of its steps have struck. */
const EXHAUSTIVE_STEPS_MAX = 300;
/** A plan with more steps leaves out what the habits of the client foretell. */
const SMALL_STEPS_MAX = 60;
const WINDOW_SAMPLES = 4;

export class Plan {
  /** How many steps were dropped because others had shown their result. */
  skipped = 0;
  private readonly waiting = new Map<KnownTest, Waiting[]>();
  /** By group. */
  private readonly taken = new Map<string, number>();
  /** How many steps of each family have struck. */
  private readonly struck = new Map<string, number>();
  /** How many steps of each group their tests have survived. */
  private readonly survived = new Map<string, number>();
  private readonly isSampled: boolean;
  /** Only an error shows whether a write comes from a background thread or a loop. So each test gets at least one failover. */
  private readonly probes: ReadonlySet<Target>;
  /** What `skipLike` has dropped also holds for steps that are put back later. */
  private readonly spared: ((one: Waiting) => boolean)[] = [];
  readonly isLarge: boolean;

  constructor(
    steps: readonly Step[],
    private readonly isExhaustive: boolean,
    readonly habits = new Habits(false),
  ) {
    const failovers = steps.filter(({ effect }) => effect.words[0] === 'failover');
    this.probes = new Set(new Map(failovers.reverse().map((step) => [step.test, step.target])).values());
    this.isLarge = !isExhaustive && steps.length > SMALL_STEPS_MAX;
    this.isSampled = !isExhaustive && steps.length > EXHAUSTIVE_STEPS_MAX;
    for (const step of steps) this.add(step);
  }

  get steps(): readonly Step[] {
    return [...this.waiting.values()].flat().map(({ step }) => step);
  }

  /** The steps that sampling will leave, after those that are under way. Findings may spare more. */
  expectedAfter(running: readonly Step[]): readonly Step[] {
    const [groups, counts] = [new Map(this.taken), new Map(this.struck)];
    for (const step of running) increment(counts, waitingOf(step).family);
    return [...this.waiting.values()].flat().flatMap((one) => {
      // Most clients turn out to have a habit, which leaves about one step of each group.
      const willBeForeseen =
        this.isLarge && this.habits.isNew(one.step) && groups.has(one.group) && !this.isProbe(one.step);
      if (willBeForeseen || this.hasSamples(one, counts, groups)) return [];
      increment(groups, one.group);
      increment(counts, one.family);
      return one.step;
    });
  }

  get isEmpty(): boolean {
    return [...this.waiting.values()].every(({ length }) => length === 0);
  }

  /** Call it for a step that was taken, but has no result yet. */
  putBack(step: Step): void {
    const { group } = waitingOf(step);
    this.taken.set(group, (this.taken.get(group) ?? 1) - 1);
    this.add(step);
  }

  private add(step: Step): void {
    const all = this.waiting.get(step.test) ?? [];
    all.push(waitingOf(step));
    this.waiting.set(step.test, all);
  }

  dropTest(test: KnownTest): void {
    this.waiting.delete(test);
  }

  /** Call it with the steps of a run that have struck their targets. */
  noteStruck(steps: readonly Step[], hasSurvived: (step: Step) => boolean): void {
    for (const step of steps.filter(hasSurvived)) increment(this.survived, waitingOf(step).group);
    for (const step of steps) increment(this.struck, waitingOf(step).family);
    this.skipped += this.drop(
      (one) => this.hasSamples(one, this.struck, this.taken) || this.spared.some((isLike) => isLike(one)),
    );
  }

  /** Call it for a step whose finding others with its effect would only repeat: those of its kind, of its family, or all. */
  skipLike(step: Step, scope: 'kind' | 'family' | 'effect'): void {
    if (this.isExhaustive) return;
    const { family } = waitingOf(step);
    const isAlike = (one: Waiting): boolean =>
      one.family === family && (scope === 'family' || one.step.target.kind === step.target.kind);
    const isSpared = (one: Waiting): boolean =>
      scope === 'effect'
        ? one.step.effect === step.effect && one.step.target.request.client === step.target.request.client
        : isAlike(one);
    this.spared.push(isSpared);
    this.skipped += this.drop(isSpared);
  }

  /** Takes at most one step of each test: the one whose group has been tried least. */
  take(countMax: number): readonly Step[] {
    const [groups, families] = [new Map(this.taken), new Map(this.struck)];
    const rankOf = ({ group, penalty }: Waiting): number => (groups.get(group) ?? 0) + penalty;
    const hasRoom = (one: Waiting): boolean =>
      (groups.get(one.group) ?? 0) <= GROWTH * (this.taken.get(one.group) ?? 0) &&
      !this.hasSamples(one, families, groups);
    const ranked = [...this.waiting.values()].flatMap((all) => {
      const [best] = all.filter(hasRoom).sort((one, other) => rankOf(one) - rankOf(other));
      if (best === undefined) return [];
      increment(groups, best.group);
      increment(families, best.family);
      return { best, rank: rankOf(best) };
    });
    const sorted = ranked.sort((one, other) => one.rank - other.rank).map(({ best }) => best);
    const count = sorted[0]?.step.effect.isOncePerClient ? 1 : countMax;
    const shared = sorted.filter((one, at) => at === 0 || !one.step.effect.isOncePerClient);
    // The scripts beside the runners get their fault in a run without tests.
    const isScript = (one: Waiting | undefined): boolean => one?.step.test.id === null;
    const chosen = new Set(shared.filter((one) => isScript(one) === isScript(sorted[0])).slice(0, count));
    for (const { group } of chosen) increment(this.taken, group);
    this.drop((one) => chosen.has(one));
    return [...chosen].map(({ step }) => step);
  }

  /** A client that retries by itself hides a fault whatever the key, and may wait for a second each time. */
  private hasSamples(
    { family, group, samples, step }: Waiting,
    counts: ReadonlyMap<string, number>,
    groups: ReadonlyMap<string, number>,
  ): boolean {
    if (!this.isLarge || this.isProbe(step) || step.isRetry) return false;
    const tries = { group: groups.get(group) ?? 0, family: counts.get(family) ?? 0 };
    if (step.window !== undefined) return tries.family >= WINDOW_SAMPLES;
    if (this.habits.foresees(step, tries)) return true;
    const isHidden = !isLikelyHarmful(step) && (this.survived.get(group) ?? 0) >= samples;
    return this.isSampled && (isHidden || tries.family >= samples);
  }

  private isProbe({ effect, target }: Step): boolean {
    return effect.words[0] === 'failover' && this.probes.has(target);
  }

  /** Returns how many it has dropped. */
  private drop(isDropped: (one: Waiting) => boolean): number {
    let count = 0;
    for (const [test, all] of this.waiting) {
      const left = all.filter((one) => !isDropped(one));
      count += all.length - left.length;
      this.waiting.set(test, left);
    }
    return count;
  }
}

function waitingOf(step: Step): Waiting {
  const { request } = step.target;
  const group = `${commandsOf(request)} ${step.effect.words}`;
  const family = `${group} ${familyOf(request, step.test.shaper)}`;
  return { step, group, family, samples: samplesOf(step), penalty: penaltyOf(step) };
}

function penaltyOf({ effect, target, window }: Step): number {
  if (effect.isOncePerClient) return Number.MAX_SAFE_INTEGER;
  return window !== undefined ? -1 : isUnsafe(target.request) ? 0 : SAFE_PENALTY;
}

function isLikelyHarmful({ effect, target }: Step): boolean {
  return effect.strikesReply && isUnsafe(target.request);
}

function samplesOf(step: Step): number {
  if (isCompound(step.target.request)) return isLikelyHarmful(step) ? 4 : 1;
  return isLikelyHarmful(step) ? Number.POSITIVE_INFINITY : 2;
}

function increment(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}
