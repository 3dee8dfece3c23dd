/** What a command does to the data, and what its reply shows. The store, the faults and the explorer read these traits. */
import type { Words } from '../reply.js';

/** Each effect that a write can have, and whether it is idempotent: a repeat then leaves the data as it is. */
const IS_IDEMPOTENT = {
  /** It adds to a number or appends to a string. */
  adds: false,
  /** It adds an element to a list or a stream. */
  pushes: false,
  /** It removes what it replies with, and keeps it nowhere else. */
  takes: false,
  /** It hands an element to a worker, and keeps a copy. */
  reserves: false,
  /** It replaces its destination with a collection made from others, which may include the destination. */
  combines: false,
  /** Only the first of several clients succeeds with it. */
  claims: true,
  /** It discards what its keys held, and writes new values. */
  replaces: true,
  deletes: true,
  flushes: true,
  'sets-members': true,
  'removes-members': true,
  /** It only sets or removes a time to live. */
  expires: true,
  /** It is idempotent, and fits nothing above. */
  updates: true,
  /** Nothing may be assumed about it. */
  other: false,
} as const;

export type WriteEffect = keyof typeof IS_IDEMPOTENT;

/** What a reply other than an error proves. A command may write a key without changing it, if the value stays the same. */
type Proof =
  | 'always-changes'
  | 'always-writes'
  /** The reply is the number of changes. */
  | 'counts-changes'
  /** A positive reply proves a write, but zero proves nothing. */
  | 'counts-writes'
  /** The reply is null, zero or empty exactly if nothing has changed. */
  | 'empty-if-unchanged';

/**
 * How a reply tells hits from misses. A missing key gives null for a `value` or among `values`, and is left out of a `count`. The reply
 * about a `whole` key is empty only if the key is missing. A `page` has a cursor before its elements. Other reads may cost a second lookup.
 */
export type Lookup = 'value' | 'values' | 'count' | 'whole' | 'page';

export interface WriteTraits {
  readonly kind: 'write';
  readonly effect: WriteEffect;
  /** Set it if the effect is usually idempotent, but a repeat of this command may fail or change more. */
  readonly isIdempotent?: false;
  /** Finds the words that may be options, of which NX makes it claim and INCR makes it add. */
  readonly optionsIn?: (words: Words) => Words;
  /** By default the reply proves nothing, and a fault needs a dry run to learn what the write did. */
  readonly proof?: Proof;
  /** Its keyspace event, or null for none. The default is its name in lower case. */
  readonly event?: string | null | ((words: Words, key: string, isDeleted: boolean, nowMs: number) => Words);
  /** The letter of the event in `notify-keyspace-events`. The default follows from the group. */
  readonly eventClass?: string;
  /** It can set a time to live along with the value, which adds the event `expire`. */
  readonly setsExpiry?: true;
  /** The most bytes that it adds, if that can be much more than its own size. `copyBytes` is what one copy of its keys' elements may take. */
  readonly growth?: (words: Words, copyBytes?: number) => number;
  /** Its time depends on the data, not on its arguments, so its handler must pause. */
  readonly isLong?: true;
  /** Whether a call stores nothing, so that it can run as the read whose name adds `_RO`. */
  readonly onlyReads?: (words: Words) => boolean;
  /** Whether the data may decide which keys it uses. That is the default if it names several. */
  readonly choosesKeys?: boolean;
}

export interface ScriptTraits {
  /** What the first argument is: the script itself, or the SHA1 of a cached one. */
  readonly source: 'text' | 'sha';
  readonly isReadOnly: boolean;
  /** The command that does the same with the text of the script. */
  readonly textForm: string;
  /** The command that takes the same arguments, and lets the script only read. */
  readonly readOnlyForm: string;
}

/** The growth of a command that stores elements of the keys that it names, none more often than one of those keys has it. */
export function oneCopy(_words: Words, copyBytes: number = Number.POSITIVE_INFINITY): number {
  return copyBytes;
}

export function isIdempotentWrite({ effect, isIdempotent }: WriteTraits): boolean {
  return isIdempotent ?? IS_IDEMPOTENT[effect];
}
