/** Which requests of a test are worth a fault, and how a fault strikes one of them and no other. */
import { compileGlob } from '../../../base/resp/glob.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toBinary, toText } from '../../../base/text/binary-text.js';
import { patternBytes } from '../../../contracts/faults/command-rule.js';
import {
  kindOfRequest,
  type NotedCommand,
  type RecordedRequest,
} from '../../../contracts/recording/recording.js';
import type { Effect } from '../exploration.js';
import {
  groupBy,
  hasResult,
  isCompound,
  isScript,
  isUnsafe,
  mainKeyOf,
  reserves,
  shortName,
  takes,
  wasCarriedOut,
} from '../requests.js';
import type { Shaper } from './key-shaper.js';

/** What a fault matches. */
interface Pattern {
  /** As in `NotedCommand`, or for a script the start of that. */
  readonly name: string;
  /** Null: any key, or none. */
  readonly glob: string | null;
}

export interface Aim extends Pattern {
  /** How many matching commands pass first. */
  readonly skip: number;
  /** If this is set, commands whose reply is nil or an empty list do not count. */
  readonly skipsNil?: boolean;
}

export interface Target {
  /** See `kindOfRequest`. */
  readonly kind: string;
  /** Its place among the requests of its series (see `seriesOf`), from 0. That finds it again in another run. */
  readonly occurrence: number;
  readonly request: RecordedRequest;
  /** If this is set, the fault must name this one of the request's keys. */
  readonly key?: BinaryString;
}

interface Candidate {
  readonly target: Target;
  /** Equal for the requests of a kind that have the same neighbours on their connections. */
  readonly context: string;
}

const GLOB_LENGTH_MAX = 200;
const NUMBER_GLOBS = ['*[0-9]', '[0-9]*'];
const ID_GLOBS = ['????????-????-????-????-????????????'];

/**
 * Requests of one kind may come from several places in the code, so it takes the first with each pair of neighbours. Of a loop, it also takes
 * the last, and the second and third if a repeat or a loss would do harm. Only what the `other` run has too counts.
 */
export function targetsOf(
  requests: readonly RecordedRequest[],
  shaper: Shaper,
  other = requests,
): readonly Target[] {
  const others = candidatesIn(other, shaper);
  const kinds = new Set([...others.values()].map(([first]) => first?.target.kind));
  return [...candidatesIn(requests, shaper)].flatMap(([series, all]) => {
    const again = others.get(series) ?? [];
    if (!kinds.has(all[0]?.target.kind)) return [];
    // If the number varies, so does the meaning of each occurrence but the first.
    if (again.length !== all.length) return all.slice(0, 1).map(({ target }) => target);
    const steady = all.filter(({ context }, at) => again[at]?.context === context);
    const chosen = new Set([
      ...all.slice(0, 1),
      ...all.slice(-1),
      ...all.filter(({ target }) => isUnsafe(target.request)).slice(0, 3),
      ...[...groupBy(steady, ({ context }) => context).values()].map(([first]) => first),
    ]);
    return all.filter((one) => chosen.has(one)).map(({ target }) => target);
  });
}

/** Returns by series the requests that could be targets. A poll that finds nothing again is neither one of them nor a neighbour. */
export function candidatesIn(
  requests: readonly RecordedRequest[],
  shaper: Shaper,
): ReadonlyMap<string, readonly Candidate[]> {
  const targets = new Map<RecordedRequest, Target>();
  for (const [kind, alike] of groupBy(requests, (request) => kindOfRequest(request, shaper))) {
    for (const [first] of groupBy(alike, (request) => seriesOf(kind, request)).values()) {
      const worth = worthStriking(alike, first);
      for (const [occurrence, request] of worth.entries())
        if (!isPollAgain(worth[occurrence - 1], request)) targets.set(request, { kind, occurrence, request });
    }
  }
  const neighbours = new Map<RecordedRequest, string>();
  for (const own of groupBy(
    requests.filter((one) => targets.has(one)),
    ({ connection }) => connection,
  ).values())
    for (const [at, request] of own.entries())
      neighbours.set(request, [own[at - 1], own[at + 1]].map((one) => one?.commands[0]?.name).join());
  const candidates = [...targets].map(([request, target]) => ({
    target,
    context: `${isUnsafe(request)} ${neighbours.get(request)}`,
  }));
  return groupBy(candidates, ({ target }) => seriesOf(target.kind, target.request));
}

function isPollAgain(before: RecordedRequest | undefined, request: RecordedRequest): boolean {
  return before?.digest === request.digest && !hasResult(before) && !hasResult(request);
}

export function targetOf(
  request: RecordedRequest,
  requests: readonly RecordedRequest[],
  shaper: Shaper,
): Target {
  const kind = kindOfRequest(request, shaper);
  const alike = worthStriking(
    requests.filter((other) => kindOfRequest(other, shaper) === kind),
    request,
  );
  return { kind, occurrence: Math.max(0, alike.indexOf(request)), request };
}

/** A script that answers nil may have polled in vain, or have taken a lock. So those calls are counted apart from its others. */
function seriesOf(kind: string, request: RecordedRequest): string {
  return isScript(request) && isIdle(request) ? `${kind} nil` : kind;
}

/** Returns those of the series of `like`. Losing the NOSCRIPT before an EVAL, or the reply of a pop that found nothing, tests little. */
function worthStriking(alike: readonly RecordedRequest[], like: RecordedRequest): readonly RecordedRequest[] {
  const served = alike.filter(({ answer }) => answer?.how === 'served');
  const series = served.filter((request) => seriesOf('', request) === seriesOf('', like));
  if (series.length === 0) return (served.length > 0 ? served : alike).slice(0, 1);
  return isIdle(like) && isScript(like) && series.length < served.length ? series.slice(0, 1) : series;
}

/** Whether it is of a sort with which workers ask for work. */
function mayPoll(request: RecordedRequest): boolean {
  return (
    !request.isTransaction &&
    (isScript(request) || request.commands.some((one) => takes(one) || reserves(one)))
  );
}

export function isIdle(request: RecordedRequest): boolean {
  return hasEmptyReply(request) && mayPoll(request);
}

function hasEmptyReply({ answer }: RecordedRequest): boolean {
  return answer?.text === 'nil' || answer?.text === '[]';
}

/** The aim for a run that will be like the one with these requests. Null if they have none of the target's kind. */
export function aimIn(
  requests: readonly RecordedRequest[],
  { key, kind, occurrence, request: like }: Target,
  effect: Effect,
  shaper: Shaper,
): Aim | null {
  const alike = requests.filter((request) => kindOfRequest(request, shaper) === kind);
  let chosen = worthStriking(alike, like)
    .slice(0, occurrence + 1)
    .at(-1);
  if (chosen === undefined) return null;
  // Whether a script first gets NOSCRIPT depends on the tests that ran before, so the aim is its first try.
  const before = alike[alike.indexOf(chosen) - 1];
  if (!effect.strikesReply && before?.digest === chosen.digest && !wasCarriedOut(before)) chosen = before;
  const pattern = patternFor(chosen, alike, requests, shaper, key);
  return { ...pattern, ...skipFor(chosen, requests, pattern, effect) };
}

/** How often a worker polls in vain depends on timing, so the count leaves those polls out. */
function skipFor(
  chosen: RecordedRequest,
  requests: readonly RecordedRequest[],
  pattern: Pattern,
  effect: Effect,
): Omit<Aim, keyof Pattern> {
  const all = counted(requests, pattern, effect);
  const earlier = all.slice(0, Math.max(0, all.indexOf(chosen)));
  if (!mayPoll(chosen) || isIdle(chosen) || effect.needsWrite) return { skip: earlier.length };
  if (effect.strikesReply) {
    const mayWait = all.some(isIdle) || requests.some(({ connection }) => connection !== chosen.connection);
    return { skip: earlier.filter((one) => !isIdle(one)).length, ...(mayWait && { skipsNil: true }) };
  }
  // A request that is not carried out finds nothing anyway, so any round of the same loop will do.
  const own = requests.filter(({ connection }) => connection === chosen.connection);
  const matches = new Set(all);
  const rounds = new Set(own.filter((one, at) => isIdle(one) && matches.has(own[at + 1] ?? one)));
  return { skip: earlier.filter((one) => !rounds.has(one)).length };
}

/** Such as `command SET lose-reply --key order:* --times 1`. */
export function faultWords({ glob, name, skip, skipsNil }: Aim, effect: Effect): readonly string[] {
  return [
    ...['command', shortName(name), ...effect.words],
    ...(glob === null ? [] : ['--key', glob]),
    ...(skip === 0 ? [] : ['--skip', String(skip)]),
    ...(skipsNil ? ['--skip-nil'] : []),
    ...['--times', '1'],
  ];
}

/** Which of the requests a fault with this aim strikes. Undefined if that one was not noted. */
export function struckIn(
  requests: readonly RecordedRequest[],
  aim: Aim,
  effect: Effect,
): RecordedRequest | undefined {
  return counted(requests, aim, effect).filter((one) => !aim.skipsNil || !hasEmptyReply(one))[aim.skip];
}

/** The matching requests as a fault counts them: a transaction once for each matching command. */
function counted(
  requests: readonly RecordedRequest[],
  pattern: Pattern,
  effect: Effect,
): readonly RecordedRequest[] {
  const isMatch = matcherOf(pattern);
  const matched = matching(requests, pattern);
  const inOrder = effect.strikesReply
    ? matched.filter(wasCarriedOut).sort((one, other) => (one.answer?.atMs ?? 0) - (other.answer?.atMs ?? 0))
    : matched.filter(({ wasWaiting }) => !wasWaiting);
  return inOrder.flatMap((request) =>
    request.commands.filter(isMatch).flatMap(({ count }) => Array<RecordedRequest>(count).fill(request)),
  );
}

function matching(requests: readonly RecordedRequest[], pattern: Pattern): readonly RecordedRequest[] {
  const isMatch = matcherOf(pattern);
  return requests.filter(({ commands }) => commands.some(isMatch));
}

function matcherOf({ glob, name }: Pattern): (command: NotedCommand) => boolean {
  const matches = glob === null ? null : compileGlob(patternBytes(glob));
  return (command) =>
    shortName(command.name) === shortName(name) && (matches === null || command.keys.some(matches));
}

/**
 * Prefers the plainest pattern that no other kind of request matches. Counting past others is the last resort, since it relies on
 * the order of the requests.
 */
function patternFor(
  chosen: RecordedRequest,
  own: readonly RecordedRequest[],
  requests: readonly RecordedRequest[],
  shaper: Shaper,
  wanted: BinaryString | undefined,
): Pattern {
  const isWanted = (key: BinaryString): boolean =>
    wanted === undefined || `${shaper(key)}` === `${shaper(wanted)}`;
  const isOwn = new Set(own);
  let best: Pattern = { name: chosen.commands[0]?.name ?? '', glob: null };
  let othersMin = Number.POSITIVE_INFINITY;
  for (const { keys, name } of chosen.commands) {
    for (const glob of new Set(
      keys.length === 0 ? [null] : keys.filter(isWanted).flatMap((key) => globsOf(key, shaper)),
    )) {
      const matched = matching(requests, { name, glob });
      const others = matched.filter((request) => !isOwn.has(request)).length;
      if (others >= othersMin || !matched.includes(chosen)) continue;
      [best, othersMin] = [{ name, glob }, others];
      if (others === 0) return best;
    }
  }
  return best;
}

/** A pattern for the main key of the request, with any IDs. */
export function keyPatternOf(request: RecordedRequest, shaper: Shaper): string {
  const key = mainKeyOf(request);
  return globsOf(key, shaper)[0] ?? '*';
}

/** A pattern for the keys that the same code probably writes. The last part of a compound request's key is taken for data, like the name of a queue. */
export function familyOf(request: RecordedRequest, shaper: Shaper): string {
  const glob = keyPatternOf(request, shaper);
  return isCompound(request) ? glob.replace(/:[^:]*$/, ':*') : glob;
}

/** From the plainest to the narrowest. All of them also match the IDs of another run. */
function globsOf(key: BinaryString, shaper: Shaper): readonly string[] {
  const shape = shaper(key);
  const texts = shape.map(literal);
  const plain = texts.join('*');
  // A fault takes no long pattern.
  if (plain.length > GLOB_LENGTH_MAX || key.length > GLOB_LENGTH_MAX)
    return [`${plain.slice(0, GLOB_LENGTH_MAX).replace(/\*$/, '')}*`];
  if (plain === '') return ['*'];
  // An ID that changes between runs may have only digits by chance.
  const mayHaveLetters = `${shaper(key.replaceAll(/\d+/g, 'xyz'))}` === `${shape}`;
  const areNumbers = !mayHaveLetters && key.replaceAll(/\d+/g, '') === shape.join('') && !/\d{6}/.test(key);
  return [plain, ...(areNumbers ? NUMBER_GLOBS : ID_GLOBS).map((id) => texts.join(id))];
}

/** A fault is one line of words, so all that a line or a pattern treats specially becomes `?`, one for each byte. */
function literal(bytes: BinaryString): string {
  const text = toText(bytes) ?? bytes.replaceAll(/[\x80-\xff]/g, '?');
  return text.replaceAll(/^-|[^\p{L}\p{N}_:./{}@#=+|~%$-]/gu, (character) =>
    character === '-' ? '[-]' : '?'.repeat(toBinary(character).length),
  );
}
