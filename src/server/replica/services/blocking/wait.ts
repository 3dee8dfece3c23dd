/** What a blocking command waits for. The command itself never blocks: it answers at once if it finds nothing. */
import { type BinaryString, type ErrorReply, NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import type { SingleCommand } from '../../../store/command.js';
import type { Supply } from '../../../store/commands/supply.js';
import type { Encoding } from '../../../store/keyspace/key-record.js';

export interface Wait {
  /** What an attempt runs. */
  readonly command: SingleCommand;
  /** In the order in which the command tries them. */
  readonly keys: readonly BinaryString[];
  readonly encoding: Encoding;
  /** 0 means no limit. */
  readonly timeoutMs: number;
  /** How many elements it takes from a key at most; 0 if it only reads. */
  readonly count: number;
  /** The consumer group that it reads for. Only clients of the same group compete for entries. */
  readonly group: BinaryString | null;
  /** The list that it moves the element to. */
  readonly destination: BinaryString | null;
  /** Gets what its keys have, in their order, before it is judged for the first time. */
  start?(supplies: readonly Supply[]): void;
  /** How many elements the key at this position has for it. */
  available(supply: Supply, position: number): number;
  /** Whether the command answers at once although there is no element, as for a key of another type. */
  answersAtOnce(supply: Supply): boolean;
  /** The error that ends a client that is already blocked on this key; null if it keeps waiting. */
  interruption(supply: Supply, position: number): ErrorReply | null;
}

/** Whether an attempt has found nothing. */
export function isNothing(reply: Reply): boolean {
  return reply === null || reply === NULL_ARRAY;
}

/** Like `isNothing`, but also for polls that do not block. ZPOPMIN and many scripts answer with an empty list. */
export function isEmptyPoll(reply: Reply): boolean {
  return isNothing(reply) || (Array.isArray(reply) && reply.length === 0);
}
