/** The filter by which a node recognizes the target of a fault, and no other request: a command, a pattern of keys, and a count. */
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
import type { Shaper } from '../key-shaper.js';
import { hasEmptyReply, isIdle, mayPoll, type Target, worthStriking } from '../record/targets.js';
import { isCompound, mainKeyOf, shortName, wasCarriedOut } from '../requests.js';

/** What a fault matches. */
interface Pattern {
  /** As in `NotedCommand`, or for a script the start of that. */
  readonly name: string;
  /** Null: any key, or none. */
  readonly glob: string | null;
}

export interface Filter extends Pattern {
  /** How many matching commands pass first. */
  readonly skip: number;
  /** If this is set, commands whose reply is nil or an empty list do not count. */
  readonly skipsNil?: boolean;
}

const GLOB_LENGTH_MAX = 200;
const NUMBER_GLOBS = ['*[0-9]', '[0-9]*'];
const ID_GLOBS = ['????????-????-????-????-????????????'];

/** The filter for a run that will be like the one with these requests. Null if they have none of the target's kind. */
export function filterIn(
  requests: readonly RecordedRequest[],
  { key, kind, occurrence, request: like }: Target,
  effect: Effect,
  shaper: Shaper,
): Filter | null {
  const alike = requests.filter((request) => kindOfRequest(request, shaper) === kind);
  let chosen = worthStriking(alike, like)
    .slice(0, occurrence + 1)
    .at(-1);
  if (chosen === undefined) return null;
  // Whether a script first gets NOSCRIPT depends on the tests that ran before, so the filter is its first try.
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
): Omit<Filter, keyof Pattern> {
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
export function faultWords({ glob, name, skip, skipsNil }: Filter, effect: Effect): readonly string[] {
  return [
    ...['command', shortName(name), ...effect.words],
    ...(glob === null ? [] : ['--key', glob]),
    ...(skip === 0 ? [] : ['--skip', String(skip)]),
    ...(skipsNil ? ['--skip-nil'] : []),
    ...['--times', '1'],
  ];
}

/** Which of the requests a fault with this filter strikes. Undefined if that one was not noted. */
export function struckIn(
  requests: readonly RecordedRequest[],
  filter: Filter,
  effect: Effect,
): RecordedRequest | undefined {
  return counted(requests, filter, effect).filter((one) => !filter.skipsNil || !hasEmptyReply(one))[
    filter.skip
  ];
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
