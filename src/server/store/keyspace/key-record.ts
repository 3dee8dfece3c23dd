/** The data stored for a key, as commands see it. */
import type { BinaryString, BytesReply } from '../../../base/resp/reply.js';
import type { Collection, ReadonlyCollection } from '../collections/collection.js';
import type { LongString } from './long-string.js';

/**
 * The type of a value and, for a string, how Redis would store it. `Plain` strings are not checked for being integers;
 * `Raw` ones were changed in place. The numbers are stored: never renumber.
 */
export const Encoding = {
  Automatic: 0,
  Plain: 1,
  Raw: 2,
  Hash: 3,
  List: 4,
  Set: 5,
  SortedSet: 6,
  Stream: 7,
} as const;
export type Encoding = (typeof Encoding)[keyof typeof Encoding];
export type CollectionEncoding = Exclude<Encoding, 0 | 1 | 2>;

const TYPE_NAMES = ['string', 'string', 'string', 'hash', 'list', 'set', 'zset', 'stream'] as const;

/** As TYPE answers it. */
export type TypeName = (typeof TYPE_NAMES)[number];

export function typeName(encoding: Encoding): TypeName {
  return TYPE_NAMES[encoding];
}

export function isCollection(encoding: number): encoding is CollectionEncoding {
  return encoding > Encoding.Raw;
}

/** Both kinds have `length` and `slice`, and neither ever changes. */
export type StringContent = BinaryString | LongString;

/** A string, or a collection, which may be packed. */
export type Content = StringContent | Collection;

export interface KeyRecord {
  /** A string, or a packed collection. Copied each time it is read. For the length alone, `valueLength` costs less. */
  readonly value: BinaryString;
  readonly valueLength: number;
  /** The value for a client. A long one is copied at most once after each change. */
  readonly reply: BinaryString | BytesReply;
  /** Only if the value is a string. A long one is not copied, and stays valid after changes. See `StringDraft` for writes. */
  readonly string: StringContent;
  /** An independent copy of the value, for another record. That of a large value takes constant time. */
  copy(): Content;
  /** Only if the value is a collection. */
  read(): ReadonlyCollection;
  /** Only if the value is a collection. The result may be the stored collection itself: save it after any change. */
  edit(): Collection;
  /** Only if the value is a collection. It costs less than reading that. */
  readonly layout: number;
  readonly encoding: Encoding;
  /** Milliseconds since the epoch; null if the key does not expire. A hash may have it from its last field: see `ownExpiry`. */
  readonly expiresAtMs: number | null;
}

/** A key no longer exists once `nowMs` reaches its expiry time. */
export function isDue(expiresAtMs: number | null, nowMs: number): boolean {
  return expiresAtMs !== null && expiresAtMs <= nowMs;
}
