/** The distinct requests of a recording, and for each the words of a fault that strikes it and no other. */
import { compileGlob } from '../../../../base/resp/glob.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { toBinary, toText } from '../../../../base/text/binary-text.js';
import type { KeyShape } from '../../../../contracts/recording/key-shape.js';
import {
  kindOfRequest,
  type NotedCommand,
  type RecordedRequest,
  SCRIPT_PREFIX,
} from '../../../../contracts/recording/recording.js';
import type { Effect } from './explore-flags.js';
import type { Shaper } from './key-shaper.js';
import { wasCarriedOut } from './resends.js';

/** What a fault matches. */
interface Aim {
  /** As in `NotedCommand`. */
  readonly name: string;
  /** Null: any key, or none. */
  readonly glob: string | null;
}

export interface Target {
  /** See `kindOfRequest`. */
  readonly kind: string;
  /** Those of the chosen request. */
  readonly commands: readonly NotedCommand[];
  readonly isTransaction: boolean;
  readonly isWrite: boolean;
  /** The request that the fault is meant for. */
  readonly chosen: RecordedRequest;
  readonly aim: Aim;
  /** The requests of the recording that the aim matches, also those of other targets. */
  readonly matched: readonly RecordedRequest[];
}

const GLOB_LENGTH_MAX = 200;
const SHA_DIGITS = 8;
const NUMBER_GLOBS = ['*[0-9]', '[0-9]*'];
const ID_GLOBS = ['????????-????-????-????-????????????'];

/** In the order in which the application first sent them. */
export function targetsOf(requests: readonly RecordedRequest[], shaper: Shaper): readonly Target[] {
  const byName = new Map<string, RecordedRequest[]>();
  for (const request of requests)
    for (const name of new Set(request.commands.map((one) => one.name))) add(byName, name, request);
  const byKind = new Map<string, RecordedRequest[]>();
  for (const request of requests) add(byKind, kindOfRequest(request, shaper), request);
  return [...byKind].flatMap(([kind, own]): Target[] => {
    // Losing the NOSCRIPT before an EVAL, or the reply of a pop that found nothing, would test nothing.
    const chosen = own.find(({ answer }) => answer?.how === 'served') ?? own[0];
    if (chosen === undefined) return [];
    const { commands, isTransaction, isWrite } = chosen;
    let aim: Aim | undefined;
    const target: Target = {
      kind,
      commands,
      isTransaction,
      isWrite,
      chosen,
      // It takes a look at all requests of the same name, and a budget may leave most targets untried.
      get aim(): Aim {
        aim ??= aimAt(chosen, own, byName, shaper);
        return aim;
      },
      get matched(): readonly RecordedRequest[] {
        return matching(byName.get(this.aim.name) ?? [], this.aim);
      },
    };
    return [target];
  });
}

/** Such as `command SET lose-reply --key order:* --times 1`. */
export function faultWords(target: Target, effect: Effect): readonly string[] {
  const { glob, name } = target.aim;
  const skip = skipOf(target, effect);
  return [
    ...['command', shortName(name), ...effect.words],
    ...(glob === null ? [] : ['--key', glob]),
    ...(skip === 0 ? [] : ['--skip', String(skip)]),
    ...['--times', '1'],
  ];
}

/** Which of `requests`, those of a run with the fault, it struck. Undefined if that one was not noted. */
export function struckIn(
  requests: readonly RecordedRequest[],
  target: Target,
  effect: Effect,
): RecordedRequest | undefined {
  return counted(matching(requests, target.aim), target.aim, effect)[skipOf(target, effect)];
}

export function shortName(name: string): string {
  return name.startsWith(SCRIPT_PREFIX) ? name.slice(0, SCRIPT_PREFIX.length + SHA_DIGITS) : name;
}

function skipOf({ aim, chosen, matched }: Target, effect: Effect): number {
  return Math.max(0, counted(matched, aim, effect).indexOf(chosen));
}

/** The matching requests as a fault counts them: a transaction once for each matching command. */
function counted(matched: readonly RecordedRequest[], aim: Aim, effect: Effect): readonly RecordedRequest[] {
  const isMatch = matcherOf(aim);
  const inOrder = effect.strikesReply
    ? matched.filter(wasCarriedOut).sort((one, other) => (one.answer?.atMs ?? 0) - (other.answer?.atMs ?? 0))
    : matched;
  return inOrder.flatMap((request) =>
    request.commands.filter(isMatch).flatMap(({ count }) => Array<RecordedRequest>(count).fill(request)),
  );
}

function matching(requests: readonly RecordedRequest[], aim: Aim): readonly RecordedRequest[] {
  const isMatch = matcherOf(aim);
  return requests.filter(({ commands }) => commands.some(isMatch));
}

function matcherOf({ glob, name }: Aim): (command: NotedCommand) => boolean {
  const matches = glob === null ? null : compileGlob(toBinary(glob));
  return (command) => command.name === name && (matches === null || command.keys.some(matches));
}

/**
 * Prefers the plainest pattern that no other kind of request matches. Counting past others is the last resort, since it relies on
 * the order of the requests.
 */
function aimAt(
  chosen: RecordedRequest,
  own: readonly RecordedRequest[],
  byName: ReadonlyMap<string, readonly RecordedRequest[]>,
  shaper: Shaper,
): Aim {
  const isOwn = new Set(own);
  let best: Aim = { name: chosen.commands[0]?.name ?? '', glob: null };
  let othersMin = Number.POSITIVE_INFINITY;
  for (const { keys, name } of chosen.commands) {
    for (const glob of new Set(
      keys.length === 0 ? [null] : keys.flatMap((key) => globsOf(key, shaper(key))),
    )) {
      const matched = matching(byName.get(name) ?? [], { name, glob });
      const others = matched.filter((request) => !isOwn.has(request)).length;
      if (others >= othersMin || !matched.includes(chosen)) continue;
      [best, othersMin] = [{ name, glob }, others];
      if (others === 0) return best;
    }
  }
  return best;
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

function add<Value>(groups: Map<string, Value[]>, name: string, value: Value): void {
  const group = groups.get(name);
  if (group === undefined) groups.set(name, [value]);
  else group.push(value);
}
