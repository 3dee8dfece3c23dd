/**
 * Limits on what clients may store, send and receive, in bytes. They are the same on every node: if one
 * replica rejected a write that another accepted, their states would diverge.
 */
import { ErrorReply } from './reply.js';

const KIBIBYTE = 1024;
const MEBIBYTE = 1024 * KIBIBYTE;

export const KEY_BYTES_MAX = 64 * KIBIBYTE;

/** Also of the pattern of a subscription. */
export const CHANNEL_BYTES_MAX = KIBIBYTE;

/** Of a glob pattern before its first wildcard: enough for the longest key with every byte escaped. */
export const PATTERN_PREFIX_BYTES_MAX = 2 * KEY_BYTES_MAX;

/** Of a glob pattern from its first wildcard on. */
export const PATTERN_REST_BYTES_MAX = 8 * KIBIBYTE;

/** How many bytes the part between two asterisks may match if it has wildcards. Its search takes a step per 32 of them at each byte. */
export const PATTERN_SEARCH_LENGTH_MAX = 256;

/** Redis calls it `proto-max-bulk-len`. */
export const VALUE_BYTES_MAX = 16 * MEBIBYTE;

/** One whole request. */
export const REQUEST_BYTES_MAX = 64 * MEBIBYTE;

/**
 * Including the name of the command. A command runs without interruption: with millions of keys, the node
 * would seem dead.
 */
export const REQUEST_ARGUMENTS_MAX = 256 * KIBIBYTE;

/** A transaction is encoded as one entry, and answered as one reply, each without interruption. */
export const TRANSACTION_COMMANDS_MAX = 128 * KIBIBYTE;

/** Every command sends the whole state to all acceptors, and each of them writes it to its disk. */
export const PAXOS_COLLECTION_BYTES_MAX = MEBIBYTE;

/** For an etcd that conclave starts, so that values may be as long as in other clusters. The rest is for the key, and for others in the same request. */
export const ETCD_REQUEST_BYTES_MAX = VALUE_BYTES_MAX + 2 * MEBIBYTE;
/** For an etcd that conclave starts. It is the most that etcd recommends. */
export const ETCD_QUOTA_BYTES = 8192 * MEBIBYTE;

/** One whole reply, including that of a transaction. */
export const REPLY_BYTES_MAX = 64 * MEBIBYTE;

/** The databases that clients see. */
export const DATABASE_COUNT = 16;

export const STRING_TOO_LONG = new ErrorReply('ERR string exceeds maximum allowed size (proto-max-bulk-len)');
export const CHANNEL_TOO_LONG = new ErrorReply(
  `ERR a channel or pattern may have at most ${CHANNEL_BYTES_MAX} bytes`,
);
export const TOO_MANY_ARGUMENTS = new ErrorReply(
  `ERR a request may have at most ${REQUEST_ARGUMENTS_MAX} arguments; split it up`,
);

/** Bounds a length from a request, which may be malformed, to what a value can have. */
export function valueBytes(length: number): number {
  return Math.min(Math.abs(length) || 0, VALUE_BYTES_MAX);
}

/** The latest time that a client can give a key. */
export const EXPIRY_MS_MAX = 2 ** 63;
/** The same for a field of a hash. As in Redis, it is in the year 4199. */
export const FIELD_EXPIRY_MS_MAX = 2 ** 46 - 1;
