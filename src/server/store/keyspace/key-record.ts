/** The data stored for a key, as commands see it. */
import type { BinaryString, BytesReply } from '../../../base/resp/reply.js';

/**
 * How Redis would store the value, for OBJECT ENCODING. `Plain` values are not checked for being integers;
 * `Raw` ones were changed in place. The numbers are stored in snapshots: never renumber.
 */
export const Encoding = { Automatic: 0, Plain: 1, Raw: 2 } as const;
export type Encoding = (typeof Encoding)[keyof typeof Encoding];

export interface KeyRecord {
  /** Copied each time it is read. For the length alone, `valueLength` costs less. */
  readonly value: BinaryString;
  readonly valueLength: number;
  /** The value for a client. A long one is not copied. */
  readonly reply: BinaryString | BytesReply;
  /** The value from `start` up to but not including `end`, as by `slice`; neither may be negative. */
  part(start: number, end: number): BinaryString;
  readonly encoding: Encoding;
  /** Milliseconds since the epoch; null if the key does not expire. */
  readonly expiresAtMs: number | null;
}

/** A key no longer exists once `nowMs` reaches its expiry time. */
export function isDue(expiresAtMs: number | null, nowMs: number): boolean {
  return expiresAtMs !== null && expiresAtMs <= nowMs;
}
