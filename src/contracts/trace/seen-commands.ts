/** What a node reports of its clients' commands while a tool follows them with `TRACE COMMANDS`. Texts have one character for each byte. */
import type { BinaryString } from '../../base/resp/reply.js';
import type { SeenScript } from './script-title.js';

export interface SeenCall {
  readonly database: number;
  /** As they were sent, without passwords. Long words are cut, and so is a long list. */
  readonly words: readonly BinaryString[];
  readonly isTruncated?: true;
  /** Only for EVAL, EVALSHA and their read-only forms. */
  readonly script?: SeenScript;
  /** What a script has called, or what EXEC has run, in order. */
  readonly calls?: readonly SeenCall[];
  /** How many further calls there were. */
  readonly omittedCalls?: number;
}

/** It is reported once it is answered. */
export interface SeenCommand extends SeenCall {
  readonly type: 'command';
  readonly node: string;
  /** When the node took it, in milliseconds since the epoch. */
  readonly timeMs: number;
  readonly client: { readonly id: number; readonly address: string; readonly name: BinaryString };
  /** The first keys among its words, or among those of the commands of a transaction. */
  readonly keys: readonly BinaryString[];
  /** A short form on one line. */
  readonly reply: BinaryString;
  readonly isError: boolean;
  /** From when the node took it until it was answered. */
  readonly waitedMs: number;
  /** The part of that which it spent blocked, as in BLPOP. That is no slowness. */
  readonly blockedMs: number;
}

/** The reader was too slow for these commands, or has asked for fewer. */
export interface MissedCommands {
  readonly type: 'missed';
  readonly node: string;
  readonly count: number;
}

/** Of the words of one call. Quoting a request of many megabytes would take long, and clients limit lines. */
const SEEN_BYTES_MAX = 8 * 1024;

export function seenCall(database: number, words: readonly BinaryString[]): SeenCall {
  let bytesLeft = SEEN_BYTES_MAX;
  for (const [at, word] of words.entries()) {
    if (word.length >= bytesLeft)
      return { database, words: [...words.slice(0, at), word.slice(0, bytesLeft)], isTruncated: true };
    bytesLeft -= word.length + 1;
  }
  return { database, words };
}
