/**
 * The id of a key's lease contains its expiry time, so every gateway knows the exact time and the value stays plain.
 *
 * - Format 1, shared: a mark of 16 bits, then 48 bits of milliseconds. Any gateway may attach keys, so it is never revoked.
 * - Format 2, private: the next mark, a tag of 6 bits, then 42 bits of milliseconds. Only its creator attaches keys. To a gateway
 *   that knows only format 1, it is the lease of another program.
 * - The lease of a lock: a third mark, then 48 random bits. Only etcd knows its end.
 */
const SHARED = 0x636cn;
const PRIVATE = 0x636dn;
const LOCK = 0x636en;
const BODY_BITS = 48;
const PRIVATE_TIME_BITS = 42;
const TAGS = 2 ** (BODY_BITS - PRIVATE_TIME_BITS);

/** Times after the year 10889 count as that one. */
export function sharedLease(expiresAtMs: number): bigint {
  return idOf(SHARED, Math.min(expiresAtMs, 2 ** BODY_BITS - 1));
}

/** `random` is in [0, 1). Null for times after the year 2109. */
export function privateLease(expiresAtMs: number, random: number): bigint | null {
  const limitMs = 2 ** PRIVATE_TIME_BITS;
  return expiresAtMs < limitMs ? idOf(PRIVATE, Math.floor(random * TAGS) * limitMs + expiresAtMs) : null;
}

/** `random` is in [0, 1). */
export function lockLease(random: number): bigint {
  return idOf(LOCK, Math.floor(random * 2 ** BODY_BITS));
}

/** When keys with this lease expire. Null without a lease, and for that of another program: only etcd knows its end. */
export function expiryOf(lease: bigint): number | null {
  if (lease === 0n) return null;
  const mark = lease >> BigInt(BODY_BITS);
  if (mark === SHARED) return Number(BigInt.asUintN(BODY_BITS, lease));
  return mark === PRIVATE ? Number(BigInt.asUintN(PRIVATE_TIME_BITS, lease)) : null;
}

/** Whether another program has created the lease. */
export function isForeign(lease: bigint): boolean {
  return lease !== 0n && expiryOf(lease) === null && lease >> BigInt(BODY_BITS) !== LOCK;
}

function idOf(mark: bigint, body: number): bigint {
  return (mark << BigInt(BODY_BITS)) | BigInt(body);
}
