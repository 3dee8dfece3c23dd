/** Which requests of a test are worth a fault, and how a fault strikes one of them and no other. */
import { compileGlob } from '../../../base/resp/glob.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toBinary, toText } from '../../../base/text/binary-text.js';
import { patternBytes } from '../../../contracts/faults/command-rule.js';
import type { KeyShape } from '../../../contracts/recording/key-shape.js';
import {
  kindOfRequest,
  type NotedCommand,
  type RecordedRequest,
} from '../../../contracts/recording/recording.js';
import type { Effect } from '../exploration.js';
import { groupBy, isCompound, isUnsafe, mainKeyOf, shortName, wasCarriedOut } from '../requests.js';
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
}

export interface Target {
  /** See `kindOfRequest`. */
  readonly kind: string;
  /** Its place among the requests of its kind, from 0. That finds it again in another run. */
  readonly occurrence: number;
  readonly request: RecordedRequest;
  /** If this is set, the fault must name this one of the request's keys. */
  readonly key?: BinaryString;
}

/** The bound for loops: how many requests of one kind are tried in a test. */
const OCCURRENCES_MAX = 6;
const GLOB_LENGTH_MAX = 200;
const NUMBER_GLOBS = ['*[0-9]', '[0-9]*'];
const ID_GLOBS = ['????????-????-????-????-????????????'];

/**
 * Requests of one kind may come from several places in the code. So besides the first and the last, it takes those that have other
 * neighbours than the earlier ones, and the second and third if a repeat or a loss would do harm.
 */
export function targetsOf(requests: readonly RecordedRequest[], shaper: Shaper): readonly Target[] {
  const neighbours = new Map<RecordedRequest, string>();
  for (const own of groupBy(requests, ({ connection }) => connection).values())
    for (const [at, request] of own.entries())
      neighbours.set(request, [own[at - 1], own[at + 1]].map((one) => one?.commands[0]?.name).join());
  return [...groupBy(requests, (request) => kindOfRequest(request, shaper))].flatMap(([kind, alike]) => {
    const all = worthStriking(alike).map((request, occurrence) => ({ kind, occurrence, request }));
    const byPlace = groupBy(all, ({ request }) => `${isUnsafe(request)} ${neighbours.get(request)}`);
    const chosen = new Set([
      ...all.slice(0, 1),
      ...all.slice(-1),
      ...all.filter(({ request }) => isUnsafe(request)).slice(0, 3),
      ...[...byPlace.values()].map(([first]) => first),
    ]);
    return [...chosen].slice(0, OCCURRENCES_MAX).sort((one, other) => one.occurrence - other.occurrence);
  });
}

export function targetOf(
  request: RecordedRequest,
  requests: readonly RecordedRequest[],
  shaper: Shaper,
): Target {
  const kind = kindOfRequest(request, shaper);
  const alike = worthStriking(requests.filter((other) => kindOfRequest(other, shaper) === kind));
  return { kind, occurrence: Math.max(0, alike.indexOf(request)), request };
}

/** Losing the NOSCRIPT before an EVAL, or the reply of a pop that found nothing, tests little. */
function worthStriking(alike: readonly RecordedRequest[]): readonly RecordedRequest[] {
  const served = alike.filter(({ answer }) => answer?.how === 'served');
  return served.length > 0 ? served : alike.slice(0, 1);
}

/** The aim for a run that will be like the one with these requests. Null if they have none of the target's kind. */
export function aimIn(
  requests: readonly RecordedRequest[],
  { key, kind, occurrence }: Target,
  effect: Effect,
  shaper: Shaper,
): Aim | null {
  const alike = requests.filter((request) => kindOfRequest(request, shaper) === kind);
  let chosen = worthStriking(alike)
    .slice(0, occurrence + 1)
    .at(-1);
  if (chosen === undefined) return null;
  // Whether a script first gets NOSCRIPT depends on the tests that ran before, so the aim is its first try.
  const before = alike[alike.indexOf(chosen) - 1];
  if (!effect.strikesReply && before?.digest === chosen.digest && !wasCarriedOut(before)) chosen = before;
  const pattern = patternFor(chosen, alike, requests, shaper, key);
  return { ...pattern, skip: Math.max(0, counted(requests, pattern, effect).indexOf(chosen)) };
}

/** Such as `command SET lose-reply --key order:* --times 1`. */
export function faultWords({ glob, name, skip }: Aim, effect: Effect): readonly string[] {
  return [
    ...['command', shortName(name), ...effect.words],
    ...(glob === null ? [] : ['--key', glob]),
    ...(skip === 0 ? [] : ['--skip', String(skip)]),
    ...['--times', '1'],
  ];
}

/** Which of the requests a fault with this aim strikes. Undefined if that one was not noted. */
export function struckIn(
  requests: readonly RecordedRequest[],
  aim: Aim,
  effect: Effect,
): RecordedRequest | undefined {
  return counted(requests, aim, effect)[aim.skip];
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
      keys.length === 0 ? [null] : keys.filter(isWanted).flatMap((key) => globsOf(key, shaper(key))),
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
  return globsOf(key, shaper(key))[0] ?? '*';
}

/** A pattern for the keys that the same code probably writes. The last part of a compound request's key is taken for data, like the name of a queue. */
export function familyOf(request: RecordedRequest, shaper: Shaper): string {
  const glob = keyPatternOf(request, shaper);
  return isCompound(request) ? glob.replace(/:[^:]*$/, ':*') : glob;
}

/** From the plainest to the narrowest. All of them also match the IDs of another run. */
function globsOf(key: BinaryString, shape: KeyShape): readonly string[] {
  const texts = shape.map(literal);
  const plain = texts.join('*');
  // A recording has only the start of a long key.
  if (plain.length > GLOB_LENGTH_MAX || key.length > GLOB_LENGTH_MAX)
    return [`${plain.slice(0, GLOB_LENGTH_MAX).replace(/\*$/, '')}*`];
  if (plain === '') return ['*'];
  const areNumbers = key.replaceAll(/\d+/g, '') === shape.join('') && !/\d{6}/.test(key);
  return [plain, ...(areNumbers ? NUMBER_GLOBS : ID_GLOBS).map((id) => texts.join(id))];
}

/** A fault is one line of words, so all that a line or a pattern treats specially becomes `?`, one for each byte. */
function literal(bytes: BinaryString): string {
  const text = toText(bytes) ?? bytes.replaceAll(/[\x80-\xff]/g, '?');
  return text.replaceAll(/^-|[^\p{L}\p{N}_:./{}@#=+|~%$-]/gu, (character) =>
    character === '-' ? '[-]' : '?'.repeat(toBinary(character).length),
  );
}
