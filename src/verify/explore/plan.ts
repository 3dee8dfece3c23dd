/** Which faults are left to try, and which of them go into the next run. */
import { toPrintable } from '../../base/text/printable.js';
import type { CommandMatch } from '../../contracts/faults/command-rule.js';
import { type RecordedRequest, SCRIPT_PREFIX } from '../../contracts/recording/recording.js';
import type { KnownTest } from './baseline.js';
import type { Effect, ExploreChoices, Subject } from './exploration.js';
import { commandsOf, describeRequest, isCompound, isUnsafe, wasCarriedOut } from './requests.js';
import { type Aim, familyOf, type Target } from './targets.js';

/** One fault for one test. */
export interface Step {
  readonly test: KnownTest;
  readonly target: Target;
  readonly effect: Effect;
  /** Without it, the aim follows from the first run. */
  readonly aim?: Aim;
  /** It has missed once, and gets no third try. */
  readonly isRetry?: boolean;
}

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

export function stepsOf(tests: readonly KnownTest[], effects: readonly Effect[]): readonly Step[] {
  return tests.flatMap((test) =>
    test.targets.flatMap((target) =>
      effects
        .filter((effect) => canStrike(effect, target.request))
        .map((effect) => ({ test, target, effect })),
    ),
  );
}

function canStrike(effect: Effect, request: RecordedRequest): boolean {
  if (effect.needsWrite && (!request.isWrite || request.wasWaiting)) return false;
  return effect.strikesReply ? wasCarriedOut(request) : !request.wasWaiting;
}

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

  constructor(
    steps: readonly Step[],
    private readonly isExhaustive: boolean,
  ) {
    this.isSampled = !isExhaustive && steps.length > EXHAUSTIVE_STEPS_MAX;
    for (const step of steps) this.add(step);
  }

  get steps(): readonly Step[] {
    return [...this.waiting.values()].flat().map(({ step }) => step);
  }

  /** The steps that sampling will leave, after those that are under way. Findings may spare more. */
  expectedAfter(running: readonly Step[]): readonly Step[] {
    const counts = new Map(this.struck);
    for (const step of running) increment(counts, waitingOf(step).family);
    return [...this.waiting.values()].flat().flatMap((one) => {
      if (this.hasSamples(one, counts)) return [];
      increment(counts, one.family);
      return one.step;
    });
  }

  get isEmpty(): boolean {
    return [...this.waiting.values()].every(({ length }) => length === 0);
  }

  add(step: Step): void {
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
    this.skipped += this.drop((one) => this.hasSamples(one, this.struck));
  }

  /** Call it for a step whose finding others with its effect would only repeat: those of its kind, of its family, or all. */
  skipLike(step: Step, scope: 'kind' | 'family' | 'effect'): void {
    if (this.isExhaustive) return;
    const { family } = waitingOf(step);
    const isAlike = (one: Waiting): boolean =>
      one.family === family && (scope === 'family' || one.step.target.kind === step.target.kind);
    this.skipped += this.drop((one) => (scope === 'effect' ? one.step.effect === step.effect : isAlike(one)));
  }

  /** Takes at most one step of each test: the one whose group has been tried least. */
  take(countMax: number): readonly Step[] {
    const [groups, families] = [new Map(this.taken), new Map(this.struck)];
    const rankOf = ({ group, penalty }: Waiting): number => (groups.get(group) ?? 0) + penalty;
    const hasRoom = (one: Waiting): boolean =>
      (groups.get(one.group) ?? 0) <= GROWTH * (this.taken.get(one.group) ?? 0) &&
      !this.hasSamples(one, families);
    const ranked = [...this.waiting.values()].flatMap((all) => {
      const [best] = all.filter(hasRoom).sort((one, other) => rankOf(one) - rankOf(other));
      if (best === undefined) return [];
      increment(groups, best.group);
      increment(families, best.family);
      return { best, rank: rankOf(best) };
    });
    const sorted = ranked.sort((one, other) => one.rank - other.rank).map(({ best }) => best);
    // The scripts beside the runners get their fault in a run without tests.
    const isScript = (one: Waiting | undefined): boolean => one?.step.test.id === null;
    const chosen = new Set(sorted.filter((one) => isScript(one) === isScript(sorted[0])).slice(0, countMax));
    for (const { group } of chosen) increment(this.taken, group);
    this.drop((one) => chosen.has(one));
    return [...chosen].map(({ step }) => step);
  }

  /** A client that retries by itself hides a fault whatever the key, and may wait for a second each time. */
  private hasSamples(
    { family, group, samples, step }: Waiting,
    counts: ReadonlyMap<string, number>,
  ): boolean {
    const isHidden = !isLikelyHarmful(step) && (this.survived.get(group) ?? 0) >= samples;
    return this.isSampled && (isHidden || (counts.get(family) ?? 0) >= samples);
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
  return { step, group, family, samples: samplesOf(step), penalty: isUnsafe(request) ? 0 : SAFE_PENALTY };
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

export function subjectOf({ effect, target, test }: Step, request = target.request): Subject {
  const title = request.commands.map(({ name }) => test.titles.get(name)).find(Boolean);
  return {
    test: test.named,
    request: describeRequest(request, test.shaper),
    title: title === undefined ? null : toPrintable(title),
    isWrite: request.isWrite,
    effect: effect.words.join(' '),
  };
}

export function isChosen({ commands, reads }: ExploreChoices, { request }: Target): boolean {
  if (commands === null) return request.isWrite || reads;
  return (reads && !request.isWrite) || commands.some((match) => isMatch(match, request));
}

function isMatch(match: CommandMatch, { commands, isTransaction, isWrite }: RecordedRequest): boolean {
  const has = (start: string): boolean => commands.some(({ name }) => name.startsWith(start));
  if (match.type === 'script') return has(SCRIPT_PREFIX + match.sha);
  if (match.name === '@script' || match.name.startsWith('EVAL')) return has(SCRIPT_PREFIX);
  if (match.type === 'class') return isWrite === (match.name === '@write');
  if (match.name === 'EXEC' || match.name === 'MULTI') return isTransaction;
  return has(`${match.name}|`) || commands.some(({ name }) => name === match.name);
}
