/** Totals of commands that have the same name and the same pattern of their first key. */
import { crc32 } from 'node:zlib';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { SeenCall, SeenCommand } from '../../../../contracts/trace/seen-commands.js';

export interface CommandGroup {
  /** Such as `GET`, or `EVAL` and the title of a script. */
  readonly name: BinaryString;
  readonly pattern: BinaryString;
  readonly count: number;
  readonly errors: number;
  /** Neither of these includes time spent blocked. */
  readonly totalMs: number;
  readonly longestMs: number;
  /** The key of the slowest command. */
  readonly slowest: KeyPlace | null;
  readonly newest: KeyPlace | null;
}

export interface KeyPlace {
  readonly database: number;
  readonly key: BinaryString;
}

/** From here on, a new pattern keeps only its first part. */
const EXACT_GROUPS_MAX = 400;
/** From here on, all commands without a group share one. */
const GROUPS_MAX = 600;
const NAME_BYTES_MAX = 120;
const SCRIPT_DIGITS = 8;

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** A number, a hash, or a long word with a digit, such as a session's ID. Short words like `v2` are names. */
function isIdentifier(word: string): boolean {
  return (
    /^\d+$|^[\da-f]{16,}$|^[a-z\d]{32,}$/i.test(word) ||
    (/\d/.test(word) && /^[\da-f]{6,}$|^.{12,}$/i.test(word))
  );
}

/** A run in the alphabet of Base64 for URLs, after any words that name it, such as `session_`. */
const TOKEN = /(?<![\w-])(?:(?![\w-]{32}(?![\w-]))((?:[a-z]{4,}[-_])+))?([\w-]{20,})/g;
/** A name in camel case consists of words for more than this part of its length. */
const WORDS_SHARE_MIN = 0.75;

/** Such an ID may contain - and _ anywhere, so it cannot be judged word by word. Those of express-session have 32 characters. */
function isRandom(token: string): boolean {
  const inWords = (token.match(/[A-Z]?[a-z]{3,}/g) ?? []).join('').length;
  const isMixed = /[a-z]/.test(token) && /[A-Z]/.test(token) && /[A-Z]{2}|\d[a-zA-Z]/.test(token);
  return isMixed && inWords < WORDS_SHARE_MIN * token.length;
}

/** Replaces what identifies one thing among many with `*`, as in `bull:mail:*`. */
export function keyPattern(key: BinaryString): BinaryString {
  return key
    .replaceAll(UUID, '*')
    .replaceAll(TOKEN, (all, name = '', token: string) => (isRandom(token) ? `${name}*` : all))
    .replaceAll(/[a-z\d]+/gi, (word) => (isIdentifier(word) ? '*' : word.replace(/\d{3,}$/, '*')))
    .replaceAll(/\*(?:[-._]\*)+/g, '*');
}

/** How long the client waited, without the time that it asked to be blocked. */
export function workMs({ blockedMs, waitedMs }: SeenCommand): number {
  return Math.max(0, waitedMs - blockedMs);
}

/** Redis's SLOWLOG has the same default. */
export const SLOW_MS = 10;

export class CommandGroups {
  private readonly groups = new Map<string, CommandGroup>();

  get all(): readonly CommandGroup[] {
    return [...this.groups.values()];
  }

  /** Whether there were too many patterns to keep them all apart. */
  get isCoarse(): boolean {
    return this.groups.size > EXACT_GROUPS_MAX;
  }

  add(command: SeenCommand): void {
    const [name, pattern] = this.placeOf(command);
    const id = `${name}\n${pattern}`;
    const known = this.groups.get(id);
    const [key] = command.keys;
    const newest = key === undefined ? null : { database: command.database, key };
    const ms = workMs(command);
    this.groups.set(id, {
      name,
      pattern,
      count: (known?.count ?? 0) + 1,
      errors: (known?.errors ?? 0) + Number(command.isError),
      totalMs: (known?.totalMs ?? 0) + ms,
      longestMs: Math.max(known?.longestMs ?? 0, ms),
      slowest: known === undefined || ms > known.longestMs ? newest : known.slowest,
      newest,
    });
  }

  private placeOf(command: SeenCommand): readonly [name: BinaryString, pattern: BinaryString] {
    const name = nameOf(command).slice(0, NAME_BYTES_MAX);
    const channel = /^S?PUBLISH$/.test(name) ? command.words[1] : undefined;
    const pattern = keyPattern(command.keys[0] ?? channel ?? '');
    const { groups } = this;
    if (groups.size < EXACT_GROUPS_MAX || groups.has(`${name}\n${pattern}`)) return [name, pattern];
    const coarse = pattern === '' ? '' : `${pattern.slice(0, pattern.indexOf(':') + 1)}*`;
    return groups.size < GROUPS_MAX || groups.has(`${name}\n${coarse}`) ? [name, coarse] : ['(others)', '*'];
  }
}

function nameOf({ calls = [], script: known, words: [first = '', script = ''] }: SeenCall): BinaryString {
  const name = upperCase(first);
  if (name === 'EXEC') return [name, ...new Set(calls.map(nameOf))].join(' ');
  // Clients send a script's text once and its SHA-1 from then on, and both are the same work.
  if (known !== undefined)
    return `${name.replace('SHA', '')} ${known.title ?? known.sha.slice(0, SCRIPT_DIGITS)}`;
  // A node does not name a script that it lacks.
  if (name.startsWith('EVALSHA')) return `${name} ${script.slice(0, SCRIPT_DIGITS).toLowerCase()}`;
  // The source may be cut, so its SHA-1 is not known.
  if (name.startsWith('EVAL')) return `${name} #${crc32(script).toString(16).padStart(SCRIPT_DIGITS, '0')}`;
  return name.startsWith('FCALL') ? `${name} ${script}` : name;
}
