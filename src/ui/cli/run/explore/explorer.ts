/** `run --explore`: one run without faults, then one for each distinct request and each effect. */
import { join } from 'node:path';
import { UserError } from '../../../../base/errors/user-error.js';
import { ProgramError } from '../../../../base/process/run-program.js';
import { isAbort } from '../../../../base/system/interruption.js';
import { formatCount, listed } from '../../../../base/text/count.js';
import { shellWord } from '../../../../base/text/shell-word.js';
import type { CommandMatch } from '../../../../contracts/faults/command-rule.js';
import {
  kindOfRequest,
  type RecordedRequest,
  SCRIPT_PREFIX,
} from '../../../../contracts/recording/recording.js';
import { repeatingCommand, type TrialSetup } from '../trial.js';
import { appliedTwice, usualCount } from './applied-twice.js';
import {
  type Attempt,
  type Exploration,
  hasFailed,
  type RunSummary,
  type Subject,
  type Untried,
} from './exploration.js';
import { describeRequest, firstRunLine, progressLine, titleOf } from './exploration-text.js';
import { type Effect, type ExplorePlan, TIME_LIMIT } from './explore-flags.js';
import { KeyShaper } from './key-shaper.js';
import { type Resends, resendsIn, wasCarriedOut } from './resends.js';
import type { ReusedCluster, Run } from './reused-cluster.js';
import { faultWords, struckIn, type Target, targetsOf } from './targets.js';

interface Step {
  readonly target: Target;
  readonly effect: Effect;
}

/** An attempt, with what it takes to judge whether its write was applied twice. */
interface Tried extends Step, Pick<Run, 'repeats'> {
  readonly attempt: Omit<Attempt, 'appliedTwice'>;
  readonly struck: RecordedRequest | undefined;
  readonly resends: Resends;
}

type SavedRun = Run & { readonly summary: RunSummary };

export class Explorer {
  private first: SavedRun | null = null;
  private control: SavedRun | null = null;
  private shaper = new KeyShaper([]);
  private targets: readonly Target[] = [];
  private readonly tried: Tried[] = [];
  private readonly overheadsMs: number[] = [];
  private readonly warnings: string[] = [];
  private stop: Untried['reason'] = 'budget';
  private runs = 0;

  constructor(
    private readonly setup: TrialSetup,
    private readonly plan: ExplorePlan,
    private readonly cluster: Pick<ReusedCluster, 'run'>,
    private readonly folder: string,
    private readonly say: (line: string) => void,
  ) {}

  /** After an interruption or an error of the cluster, it still resolves with what is known. */
  async explore(): Promise<Exploration> {
    try {
      await this.runAll();
    } catch (error) {
      if (isAbort(error)) this.stop = 'interrupted';
      else if (error instanceof UserError && !(error instanceof ProgramError) && this.tried.length > 0) {
        this.stop = 'error';
        this.warnings.push(`An error ended the exploration: ${error.message}`);
      } else throw error;
    }
    return this.report();
  }

  private async runAll(): Promise<void> {
    const startedMs = performance.now();
    const { budget } = this.plan;
    this.say('Running the command without faults.');
    const first = await this.run(null, this.plan.timeLimitMs);
    this.first = first;
    if (first.exitCode !== 0) return;
    this.shaper = new KeyShaper(first.recording.requests);
    this.targets = targetsOf(first.recording.requests, this.shaper.shape);
    this.say(firstRunLine(first.summary, this.counts()));
    for (let [step] = this.stepsLeft(); step !== undefined; [step] = this.stepsLeft()) {
      const isSpent =
        budget !== null &&
        ('runs' in budget ? this.tried.length >= budget.runs : performance.now() - startedMs >= budget.ms);
      if (isSpent) break;
      const tried = await this.confirmed(await this.attempt(step));
      this.tried.push(tried);
      const all = Math.min(
        this.tried.length + this.stepsLeft().length,
        budget !== null && 'runs' in budget ? budget.runs : Number.POSITIVE_INFINITY,
      );
      this.say(progressLine(this.judged(tried), this.tried.length, all));
    }
    // A command that leaves something behind, such as a file, may fail in every later run, whatever the fault.
    const last = this.tried.at(-1)?.attempt;
    const isInDoubt = last !== undefined && this.tried.every(({ attempt }) => attempt.exitCode !== 0);
    if (!isInDoubt && this.tried.every((tried) => this.twice(tried) !== undefined)) return;
    this.say('Running the command without faults again, to check the findings.');
    this.control = await this.run(null, this.timeLimitMs);
  }

  /** Each request gets the first effect before any gets the second, so that a small budget covers many. */
  private stepsLeft(isChosen = true): readonly Step[] {
    const targets = this.targets.filter((target) => isNamed(this.plan, target) === isChosen);
    return this.plan.effects.flatMap((effect) => {
      const done = new Set(
        this.tried.flatMap((tried) =>
          tried.effect === effect ? kindOfRequest(tried.target, this.shaper.shape) : [],
        ),
      );
      return targets
        .filter((target) => !done.has(target.kind) && (target.isWrite || !effect.needsWrite))
        .map((target) => ({ target, effect }));
    });
  }

  /** A flaky command fails whatever the fault, so a failure gets a second run. One that hung would take too long. */
  private async confirmed(tried: Tried): Promise<Tried> {
    if (tried.attempt.outcome !== 'failed' || !tried.attempt.struck) return tried;
    try {
      const [again] = await this.strike(tried);
      if (again.attempt.exitCode !== 0) return tried;
      return { ...tried, attempt: { ...tried.attempt, note: joined(tried.attempt.note, FLAKY) } };
    } catch (error) {
      // The failure is still reported.
      this.tried.push(tried);
      throw error;
    }
  }

  /** A fault that misses gets a second run, aimed by what the first has shown. */
  private async attempt(step: Step): Promise<Tried> {
    const [tried, requests] = await this.strike(step);
    if (tried.attempt.outcome !== 'never struck') return tried;
    const targetIn = (recorded: readonly RecordedRequest[]): Target | undefined => {
      const kind = kindOfRequest(step.target, this.shaper.shape);
      return targetsOf(recorded, this.shaper.shape).find((target) => target.kind === kind);
    };
    // After a strike, the requests are no longer those of a run without faults.
    if (tried.attempt.struck) return (await this.strike(step))[0];
    if (targetIn(requests) === undefined) {
      this.shaper.learn(requests);
      this.targets = targetsOf(this.first?.recording.requests ?? [], this.shaper.shape);
    }
    const target = targetIn(requests);
    return target === undefined ? tried : (await this.strike({ ...step, target }))[0];
  }

  private async strike({ effect, target }: Step): Promise<readonly [Tried, readonly RecordedRequest[]]> {
    const startedMs = performance.now();
    const fault = faultWords(target, effect);
    const run = await this.run(
      fault,
      this.timeLimitMs + (this.plan.timeLimitMs === null ? effect.delayMs : 0),
    );
    const { exitCode, hasStruck, recording, repeats, summary } = run;
    const struck = hasStruck ? struckIn(recording.requests, target, effect) : undefined;
    const miss = hasStruck
      ? this.missOf(struck, target, recording.requests)
      : exitCode === 0
        ? 'The command did not send it in this run.'
        : 'No fault struck, so the cause is another.';
    const passed = hasStruck && miss === null ? 'passed' : 'never struck';
    const attempt = {
      ...this.subjectOf({ effect, target }),
      outcome: exitCode === null ? 'hung' : exitCode === 0 ? passed : 'failed',
      struck: hasStruck,
      note: miss ?? (effect.words[0] === 'lose-reply' ? this.hintAt(struck, recording.requests) : null),
      ...summary,
      fault: fault.join(' '),
      repeat: repeatingCommand(this.setup, `--fault ${shellWord(fault.join(' '))}`),
    } as const;
    this.overheadsMs.push(performance.now() - startedMs - run.durationMs);
    const resends = resendsIn(recording.requests, struck);
    return [{ effect, target, attempt, repeats, struck, resends }, recording.requests];
  }

  /** Null if the fault struck what it was meant for. */
  private missOf(
    struck: RecordedRequest | undefined,
    target: Target,
    requests: readonly RecordedRequest[],
  ): string | null {
    if (struck === undefined) return null;
    // If each of the two occurs in only one run, they differ in an ID that does not look like one.
    const isRenamed =
      this.alike(struck, this.first?.recording.requests ?? []).length === 0 &&
      this.alike(target, requests).length === 0;
    if (kindOfRequest(struck, this.shaper.shape) !== target.kind && !isRenamed)
      return `The fault struck ${describeRequest(struck, this.shaper.shape)} instead.`;
    const isInVain = struck.answer?.how === 'empty' && target.chosen.answer?.how === 'served';
    return isInVain ? 'The fault struck when there was nothing to take.' : null;
  }

  /** What a lost reply may have done, besides a write that was applied twice. */
  private hintAt(struck: RecordedRequest | undefined, requests: readonly RecordedRequest[]): string | null {
    if (struck?.answer?.how !== 'served') return null;
    if (!struck.isTransaction && TAKES.test(struck.commands[0]?.name ?? '')) return TAKEN;
    const [usual = [], now = []] = [this.first?.recording.requests ?? [], requests].map((all) =>
      this.alike(struck, all).filter(wasCarriedOut),
    );
    const next = now[now.indexOf(struck) + 1];
    const isRetry = next !== undefined && now.length === usual.length + 1;
    return isRetry && now.every((other) => other === struck || other.digest !== struck.digest)
      ? REWRITTEN
      : null;
  }

  private alike(
    request: Target | RecordedRequest,
    all: readonly RecordedRequest[],
  ): readonly RecordedRequest[] {
    const kind = kindOfRequest(request, this.shaper.shape);
    return all.filter((other) => kindOfRequest(other, this.shaper.shape) === kind);
  }

  private async run(fault: readonly string[] | null, timeLimitMs: number | null): Promise<SavedRun> {
    const output = join(this.folder, `${this.runs}.log`);
    this.runs += 1;
    const run = await this.cluster.run({ fault, timeLimitMs, file: output });
    const { durationMs, exitCode, recording } = run;
    return {
      ...run,
      summary: { exitCode, durationMs: Math.round(durationMs), commands: recording.commands, output },
    };
  }

  private get timeLimitMs(): number {
    const { extraMs, factor } = TIME_LIMIT;
    return this.plan.timeLimitMs ?? Math.round(factor * (this.first?.durationMs ?? 0) + extraMs);
  }

  /** Undefined if it takes another run without faults to tell. */
  private twice(tried: Tried): ReturnType<typeof appliedTwice> {
    const { attempt, repeats, resends, struck, target } = tried;
    // What the fault struck instead has a row of its own.
    if (attempt.outcome === 'never struck') return 'no';
    const own =
      repeats.applied === 0 || resends.isAfresh
        ? 'no'
        : appliedTwice(repeats, this.usual(struck ?? target, struck));
    const verdicts = [own, ...this.earlierTwice(tried).values()];
    if (verdicts.includes('yes')) return 'yes';
    return verdicts.includes(undefined) ? undefined : own;
  }

  /** By the description of each write that came again with the struck one. The first of a kind stands for all. */
  private earlierTwice({ resends }: Tried): ReadonlyMap<string, ReturnType<typeof appliedTwice>> {
    const verdicts = new Map<string, ReturnType<typeof appliedTwice>>();
    for (const { identical, request } of resends.earlier) {
      const name = describeRequest(request, this.shaper.shape);
      if (!verdicts.has(name))
        verdicts.set(name, appliedTwice({ applied: 1, identical }, this.usual(request, request)));
    }
    return verdicts;
  }

  private usual(like: Target | RecordedRequest, request: RecordedRequest | undefined): readonly number[] {
    return [this.first, this.control].flatMap((run) =>
      run === null ? [] : usualCount(this.alike(like, run.recording.requests), request),
    );
  }

  private judged(tried: Tried): Attempt {
    const verdict = this.twice(tried) ?? 'unclear';
    const earlier = [...this.earlierTwice(tried)].flatMap(([name, twice]) => (twice === 'yes' ? name : []));
    const pipeline =
      verdict === 'yes' && earlier.length > 0
        ? `The client also sent earlier writes again, which applied ${listed(earlier)} twice.`
        : null;
    const note = joined(tried.attempt.note, pipeline);
    // The shapes of keys may have changed since.
    return { ...tried.attempt, ...this.subjectOf(tried), note, appliedTwice: verdict };
  }

  private subjectOf({ effect, target }: Step): Subject {
    return {
      request: describeRequest(target, this.shaper.shape),
      title: titleOf(target, this.first?.recording.titles ?? new Map()),
      isWrite: target.isWrite,
      effect: effect.words.join(' '),
    };
  }

  private counts(): Pick<Exploration, 'reads' | 'writes'> {
    const writes = this.targets.filter(({ isWrite }) => isWrite).length;
    const reads = this.targets.filter((target) => !target.isWrite && isNamed(this.plan, target)).length;
    return { writes, reads: this.plan.reads || reads > 0 ? reads : null };
  }

  private report(): Exploration {
    const { control, first, stop } = this;
    const byKind = new Map(this.targets.map(({ kind }, place) => [kind, place]));
    const places = new Map(
      this.tried.map((tried) => [tried, byKind.get(kindOfRequest(tried.target, this.shaper.shape))]),
    );
    const runs = this.tried
      .toSorted((one, other) => (places.get(one) ?? 0) - (places.get(other) ?? 0))
      .map((tried) => this.judged(tried));
    const faultsStruck = runs.filter(({ struck }) => struck).length;
    const isBroken = [first, control].some((run) => run !== null && run.exitCode !== 0);
    const isTwice = this.plan.failsIfAppliedTwice && runs.some((run) => run.appliedTwice === 'yes');
    const verdicts = [
      ['fails without faults', isBroken],
      ['failed', isTwice || runs.some(hasFailed)],
      ['interrupted', stop !== 'budget'],
      ['empty', faultsStruck === 0],
    ] as const;
    const overheadMs = this.overheadsMs.toSorted((one, other) => one - other)[this.overheadsMs.length >> 1];
    return {
      verdict: verdicts.find(([, holds]) => holds)?.[0] ?? 'passed',
      firstRun: first?.summary ?? null,
      controlRun: control?.summary ?? null,
      ...this.counts(),
      faultsStruck,
      runs,
      untried: [
        ...this.stepsLeft().map((step) => ({ ...this.subjectOf(step), reason: stop })),
        ...this.stepsLeft(false).flatMap((step) =>
          step.target.isWrite ? { ...this.subjectOf(step), reason: 'not chosen' as const } : [],
        ),
      ],
      warnings: [...this.warnings, ...(first?.exitCode === 0 ? this.doubts(first, faultsStruck) : [])],
      timeLimitMs: first?.exitCode === 0 ? this.timeLimitMs : this.plan.timeLimitMs,
      overheadMs: overheadMs === undefined ? null : Math.round(overheadMs),
      folder: this.folder,
    };
  }

  private doubts({ recording: { commands, isPartial } }: Run, faultsStruck: number): readonly string[] {
    if (commands === 0) return [NO_CLIENT];
    if (isPartial)
      return ['There were too many distinct requests to record. The later ones are neither tried nor named.'];
    if (faultsStruck > 0 || this.stop !== 'budget') return [];
    const hasSteps = this.tried.length + this.stepsLeft().length > 0;
    const seen = `None of the ${formatCount(commands, 'command')}`;
    const reason = hasSteps
      ? 'No fault struck'
      : this.plan.commands === null
        ? `${seen} was a write${this.plan.reads ? ' or a read' : ' (--reads adds reads)'}`
        : `${seen} fits --commands`;
    return [`${reason}, so nothing was tested.`];
  }
}

/** They remove what they answer with, and keep it nowhere else. */
const TAKES = /^(?:B?[LR]POP|B?[LZ]MPOP|B?ZPOPM..|SPOP)$/;
const TAKEN = 'The lost reply had an element that is now gone.';
const REWRITTEN =
  'One more such write followed than without faults, with other arguments. If that was a retry, both took effect.';
const FLAKY = 'It passed in a second run with this fault, so the command may be flaky.';

function joined(...notes: readonly (string | null)[]): string | null {
  return notes.filter((note) => note !== null).join(' ') || null;
}

const NO_CLIENT =
  'No client sent a command, so nothing was tested. Does the application connect to $REDIS_URL?';

function isNamed({ commands, reads }: ExplorePlan, target: Target): boolean {
  if (commands === null) return target.isWrite || reads;
  return (reads && !target.isWrite) || commands.some((match) => isMatch(match, target));
}

function isMatch(match: CommandMatch, { commands, isTransaction, isWrite }: Target): boolean {
  const has = (start: string): boolean => commands.some(({ name }) => name.startsWith(start));
  if (match.type === 'script') return has(SCRIPT_PREFIX + match.sha);
  if (match.name === '@script' || match.name.startsWith('EVAL')) return has(SCRIPT_PREFIX);
  if (match.type === 'class') return isWrite === (match.name === '@write');
  if (match.name === 'EXEC' || match.name === 'MULTI') return isTransaction;
  return has(`${match.name}|`) || commands.some(({ name }) => name === match.name);
}
