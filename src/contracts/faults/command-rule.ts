/** A fault that strikes single commands of applications. */
import type { BinaryString } from '../../base/resp/reply.js';
import { toBinary, toText } from '../../base/text/binary-text.js';
import { toPrintable } from '../../base/text/printable.js';

import { shellWord } from '../../base/text/shell-word.js';
import { onOneLine } from './fault-words.js';

/** The texts of Redis 7.0, by their codes. */
export const REDIS_ERRORS = {
  READONLY: "READONLY You can't write against a read only replica.",
  LOADING: 'LOADING Redis is loading the dataset in memory',
  BUSY: 'BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.',
  OOM: "OOM command not allowed when used memory > 'maxmemory'.",
  NOSCRIPT: 'NOSCRIPT No matching script. Please use EVAL.',
  MASTERDOWN: "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.",
  NOREPLICAS: 'NOREPLICAS Not enough good replicas to write.',
  TRYAGAIN: 'TRYAGAIN Multiple keys request during rehashing of slot',
  CLUSTERDOWN: 'CLUSTERDOWN The cluster is down',
} as const;

export type RedisErrorName = keyof typeof REDIS_ERRORS;

/** What a connection gets for each command after the effect `cut-off`. */
export const CUT_OFF_ERROR = 'ERR conclave has cut this client off';
/** The value of a lock after the effect `steal-lock`. */
export const OTHER_OWNER = 'another-owner';

export const COMMAND_CLASSES = ['@write', '@read', '@script'] as const;

export type CommandMatch =
  /** In upper case. A subcommand has both names: `XGROUP|CREATE`. */
  | { readonly type: 'name'; readonly name: string }
  | { readonly type: 'class'; readonly name: (typeof COMMAND_CLASSES)[number] }
  /** The start of a SHA1, in lower case. */
  | { readonly type: 'script'; readonly sha: string };

export type CommandEffect =
  | { readonly type: 'lose-reply' }
  | { readonly type: 'lose-later-replies' }
  | { readonly type: 'silence' }
  | { readonly type: 'lose-request' }
  | { readonly type: 'lose-write' }
  | { readonly type: 'failover' }
  | { readonly type: 'cut-off' }
  | { readonly type: 'expire' }
  | { readonly type: 'steal-lock' }
  | { readonly type: 'stale-read' }
  | { readonly type: 'forget-scripts' }
  | { readonly type: 'delay'; readonly delayMs: number }
  | { readonly type: 'error'; readonly name: RedisErrorName };

export interface CommandRule {
  readonly match: CommandMatch;
  /** A glob, as typed, that one of the keys must match; null: any command. */
  readonly key: string | null;
  readonly effect: CommandEffect;
  /** How many matching commands pass before the first strike. */
  readonly skip: number;
  /** If this is set, a command whose reply is nil or an empty list does not match. */
  readonly skipsNil?: boolean;
  /** The most strikes; null: no limit. */
  readonly times: number | null;
  readonly probability: number;
  readonly seed: number;
}

/** Whether the command is carried out, and only its reply is struck. A client may then send it again. */
export function strikesReply(effect: CommandEffect): boolean {
  return losesBatch(effect) || effect.type === 'lose-later-replies' || effect.type === 'delay';
}

/** Redis carries out all requests that have arrived together, and then sends their replies together. So these are lost together. */
export function losesBatch({ type }: CommandEffect): boolean {
  return type === 'lose-reply' || type === 'silence';
}

/** Whether the command runs as usual, but finds something else in its keys. */
export function strikesKeys({ type }: CommandEffect): boolean {
  return type === 'expire' || type === 'steal-lock' || type === 'stale-read';
}

/** For example `INCRBY on 'till:*': lose-reply`. */
export function describeCommandRule({ effect, key, match }: CommandRule): string {
  const commands = match.type === 'script' ? `script:${match.sha}` : match.name;
  const detail = 'delayMs' in effect ? ` ${effect.delayMs} ms` : 'name' in effect ? ` ${effect.name}` : '';
  return `${commands}${key === null ? '' : ` on ${shellWord(onOneLine(key))}`}: ${effect.type}${detail}`;
}

/** A command line cannot hold every byte, so `\xff` stands for one. */
export function patternBytes(pattern: string): BinaryString {
  return toBinary(pattern).replaceAll(/\\(?:x([\da-fA-F]{2})|.)/gs, (all, hex?: string) =>
    hex === undefined ? all : `\\${String.fromCharCode(Number.parseInt(hex, 16))}`,
  );
}

/** The pattern that only this key fits, as text that is safe to print. `patternBytes` reads it. */
export function exactPattern(key: BinaryString): string {
  const literal = key.replaceAll(/[*?[\]\\]/g, (sign) => `\\${sign}`);
  const text = toText(literal);
  if (text !== null && toPrintable(literal) === text) return text;
  return literal.replaceAll(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

/** The pattern for the keys that start with this text. */
export function prefixPattern(prefix: string): string {
  return `${exactPattern(toBinary(prefix))}*`;
}
