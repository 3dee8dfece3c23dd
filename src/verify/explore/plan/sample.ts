/**
 * Chooses the faults that a large suite gets. Most faults either reach the test as an error, or make the client send the request again,
 * often after a backoff of a second. So a pilot shows the habit of each client library, and the rest leaves out what that habit foretells.
 *
 * Alike faults are ranked by a hash of their test's name. So the sample does not depend on the order in which results arrive, and a new
 * test changes little of it.
 */
import { murmurHash64 } from '../../../base/bytes/murmur-hash.js';
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import { functionOf, testText } from '../exploration.js';
import type { BaselineTest } from '../record/baseline.js';
import {
  claimsKey,
  commandsOf,
  groupBy,
  hasEffect,
  hasResult,
  isCompound,
  isScript,
  isUnsafe,
  mainKeyOf,
} from '../requests.js';
import type { Fault } from './faults.js';
import { familyOf } from './filters.js';
import { nextOnKey } from './windows.js';

export type Reaction = 'passes on' | 'resends' | 'other';

/** Each number says how many came before this fault. */
interface Ranks {
  /** It counts the faults with this client and effect. */
  readonly effect: number;
  /** It counts those that also have the same commands. */
  readonly group: number;
  /** It counts those whose keys are alike too. */
  readonly family: number;
  /** It counts the other families that the same code probably writes. */
  readonly variant: number;
}

/** A plan with more faults is sampled even where no habit foretells the result. */
const THOROUGH_FAULTS_MAX = 300;
const SAMPLES_MAX = 4;
/** A reaction is a habit if it is the most common one, and was seen so often. */
const HABIT_COUNT_MIN = 2;
/** A test with more requests is a load test, which is slow and hard to aim in. It gets the faults that no other test can get. */
const LIGHT_REQUESTS_MAX = 500;

export class Sample {
  private readonly faults: readonly Fault[];
  /**
   * Only an error shows whether a write comes from a background thread or a loop, so each test gets at least one failover. Each
   * function with several writes also gets errors between them.
   */
  private readonly probes: ReadonlySet<Fault>;
  private readonly reactions = new Counter();
  /** These tests use several connections. */
  private readonly concurrent: ReadonlySet<BaselineTest>;
  /** In these, a thread, a loop or a handler of the application has dealt with a fault. */
  private readonly handling = new Set<BaselineTest>();

  constructor(faults: readonly Fault[]) {
    this.faults = faults
      .map((fault) => ({ fault, lot: lotOf(fault) }))
      .sort((one, other) => one.lot - other.lot)
      .map(({ fault }) => fault);
    const byTest = groupBy(faults, ({ test }) => test);
    const byPlace = groupBy(
      this.faults.filter(placeBefore),
      (fault) => `${placeBefore(fault)} ${fault.effect.words}`,
    );
    this.probes = new Set([
      ...[...byTest.values()].flatMap((all) => all.find(isFailover) ?? []),
      ...[...byPlace.values()].map(([first]) => first),
    ]);
    this.concurrent = new Set([...byTest.keys()].filter(isConcurrent));
  }

  note(fault: Fault, reaction: Reaction): void {
    this.reactions.next(`${effectOf(fault)} ${reaction}`);
    if (reaction === 'other') this.handling.add(fault.test);
  }

  pilot(): ReadonlySet<Fault> {
    return this.choose((fault, { effect, family, group }) =>
      fault.window ? family < SAMPLES_MAX : group === 0 || effect < HABIT_COUNT_MIN || this.probes.has(fault),
    );
  }

  /** Call it once the whole pilot has been noted. */
  rest(): ReadonlySet<Fault> {
    return this.choose((fault, ranks) => fault.window === undefined && this.isWorthTrying(fault, ranks));
  }

  /** Returns the same fault for other tests, in case it misses because only a timer sends its request. */
  substitutesFor(missed: Fault): readonly Fault[] {
    const trial = likenessOf(missed);
    const alike = this.faults.filter(
      (fault) => fault.effect === missed.effect && likenessOf(fault) === trial,
    );
    return [...groupBy(alike, ({ test }) => test).values()].slice(0, SAMPLES_MAX).map(([first]) => first);
  }

  private isWorthTrying(fault: Fault, ranks: Ranks): boolean {
    const habit = this.habitFor(fault);
    // After a failover it is the application that retries, and its second try may differ from the first.
    if (habit === 'resends' && !isFailover(fault))
      return fault.effect.strikesReply && repeatMatters(fault, ranks);
    const mayBeRetried = isLikelyHarmful(fault) && fault.target.occurrence === 0;
    if (habit === 'passes on' && this.isPlain(fault.test) && !mayBeRetried) return false;
    if (this.faults.length <= THOROUGH_FAULTS_MAX) return true;
    const isSimple = !isCompound(fault.target.request) && !this.concurrent.has(fault.test);
    // Any code may have sent a single command such as INCR.
    if (isSimple && isLikelyHarmful(fault)) return true;
    const samples = isLikelyHarmful(fault) ? SAMPLES_MAX : isSimple ? 2 : 1;
    return ranks.family < samples && ranks.variant < SAMPLES_MAX;
  }

  private habitFor(fault: Fault): Reaction {
    const count = (reaction: Reaction): number => this.reactions.of(`${effectOf(fault)} ${reaction}`);
    const habit = count('resends') > count('passes on') ? 'resends' : 'passes on';
    return count(habit) >= HABIT_COUNT_MIN ? habit : 'other';
  }

  private isPlain(test: BaselineTest): boolean {
    return !this.concurrent.has(test) && !this.handling.has(test);
  }

  private choose(isChosen: (fault: Fault, ranks: Ranks) => boolean): ReadonlySet<Fault> {
    const seen = new Counter();
    const variantOf = new Map<string, number>();
    const ranksOf = (fault: Fault): Ranks => {
      const { request } = fault.target;
      const traits = [
        fault.window?.rule,
        fault.window && commandsOf(fault.window.opener),
        writesAnew(fault),
        isUnsafe(request),
        isFruitfulScript(request),
        mayDecide(fault),
        this.isPlain(fault.test),
      ];
      const group = `${effectOf(fault)} ${commandsOf(request)} ${traits}`;
      // A script is the same code whatever its keys.
      const keys = isScript(request) ? '' : familyOf(request, fault.test.shaper);
      const family = `${group} ${keys}`;
      const variant =
        variantOf.get(family) ??
        seen.next(`variant ${group} ${isLikelyHarmful(fault) ? writerOf(request, fault.test) : ''}`);
      variantOf.set(family, variant);
      return {
        effect: seen.next(`effect ${effectOf(fault)}`),
        group: seen.next(`group ${group}`),
        family: seen.next(`family ${family}`),
        variant,
      };
    };
    return new Set(this.faults.filter((fault) => isChosen(fault, ranksOf(fault))));
  }
}

export class Counter {
  private readonly counts: Map<string, number>;

  constructor(start?: Counter) {
    this.counts = new Map(start?.counts);
  }

  of(name: string): number {
    return this.counts.get(name) ?? 0;
  }

  /** Counts one more, and returns the earlier count. */
  next(name: string): number {
    const count = this.of(name);
    this.counts.set(name, count + 1);
    return count;
  }
}

/** The first request of a kind comes first, since a fault hits it however the others are timed. */
function lotOf({ effect, target, test }: Fault): number {
  const tier = 2 * Number(test.usual[0].length > LIGHT_REQUESTS_MAX) + Number(target.occurrence > 0);
  const name = `${commandsOf(target.request)} ${effect.words} ${test.named && testText(test.named)}`;
  return tier + Number(murmurHash64(name, 0n)) / 2 ** 64;
}

/** A repeat matters if it changes data again, or if the application decides something by its reply. */
function repeatMatters({ target: { request } }: Fault, { family, variant }: Ranks): boolean {
  if (isScript(request)) return family < (isFruitfulScript(request) ? SAMPLES_MAX : 2);
  return variant < SAMPLES_MAX && family < (claimsKey(request) ? 2 : Number(isUnsafe(request)));
}

/** Whether the reply is a count on which the next write may depend, as when ZREM picks the one client that enqueues a job. */
function mayDecide({ effect, target: { request }, test }: Fault): boolean {
  const hasCount = request.commands.some((one) =>
    hasEffect(one, 'removes-members', 'sets-members', 'deletes'),
  );
  if (!effect.strikesReply || !hasCount || request.answer?.text !== '1') return false;
  const own = test.usual[0].filter(({ connection }) => connection === request.connection);
  const next = own[own.indexOf(request) + 1];
  return next?.isWrite === true && mainKeyOf(next) !== mainKeyOf(request);
}

/** Whether the second call of a race writes something else than the first. Only then can the data show a lost update. */
function writesAnew({ test, window }: Fault): boolean {
  const next = window?.rule === 'atomic' ? nextOnKey(test, window) : undefined;
  return next?.isWrite === true && next.digest !== window?.opener.digest;
}

/** Workers poll with scripts, and the calls that find nothing must not crowd out the others. */
function isFruitfulScript(request: RecordedRequest): boolean {
  return isScript(request) && hasResult(request);
}

/**
 * Returns a name that is equal for requests which the same code probably sends. It has only the outer words of the key, since many suites
 * give each test a namespace in the middle, as in `jobs:test-retry:ready`.
 */
export function writerOf(request: RecordedRequest, { shaper }: BaselineTest): string {
  const words = isScript(request) ? [] : (familyOf(request, shaper).match(/\p{L}+/gu) ?? []);
  return `${commandsOf(request)} ${words[0]} ${words.at(-1)}`;
}

/** In a sample, faults with the same name can stand in for each other. */
export function likenessOf({ effect, target, test }: Fault): string {
  return `${writerOf(target.request, test)} ${effect.words}`;
}

export function isConcurrent({ usual }: BaselineTest): boolean {
  return usual.some((requests) => requests.some(({ connection }) => connection !== requests[0]?.connection));
}

/** Names the function that the fault would leave half done by keeping its target from being carried out; empty if there is none. */
function placeBefore({ effect, target, test, window }: Fault): string {
  const pair =
    window || effect.strikesReply
      ? undefined
      : test.writePairs.find(({ second }) => second === target.request);
  return pair === undefined ? '' : functionOf(pair.place);
}

function isLikelyHarmful({ effect, target }: Fault): boolean {
  return effect.strikesReply && isUnsafe(target.request);
}

function isFailover({ effect }: Fault): boolean {
  return effect.words[0] === 'failover';
}

function effectOf({ effect, target }: Fault): string {
  return `${target.request.client} ${effect.words}`;
}
