/** The limits of locks on every engine. */

/** Also of an owner. */
export const LOCK_NAME_BYTES_MAX = 256;
export const LOCK_VALUE_BYTES_MAX = 1024;
export const LOCK_TTL_MS_MIN = 100;
export const LOCK_TTL_MS_MAX = 24 * 60 * 60 * 1000;
/** For one call. */
export const LOCK_WAIT_MS_MAX = 24 * 60 * 60 * 1000;
/** For one lock. */
export const LOCK_WAITERS_MAX = 1000;
export const LOCKS_LISTED_MAX = 1000;
/** It leaves room for 7 trillion more tokens below 2^53. */
export const TOKEN_FLOOR_MAX = 9e15;
