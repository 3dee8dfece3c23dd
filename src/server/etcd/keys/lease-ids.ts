/**
 * The id of a key's lease contains its expiry time, so every gateway knows the exact time and the value stays plain.
 *
 * - Format 1, shared: a mark of 16 bits, then 48 bits of milliseconds. Any gateway may attach keys, so it is not revoked before its time.
 * - Format 2, private: the next mark, a tag of 6 bits, then 42 bits of milliseconds. Only its creator attaches keys.
 * - Format 3, wide: another mark, a tag of 12 bits, 35 bits of seconds, and a bit that adds 999 milliseconds. A shorter mark would leave room
 *   for any time, but more leases of other programs would have it.
 * - A pledge, which lets any gateway attach keys to a lease of format 2 or 3 (see `open-leases.ts`): its own mark, then a hash.
 * - The lease of a lock: another mark, then 48 random bits. Only etcd knows its end.
 * - The lease of a gateway's entry, or of its receipts: likewise.
 */
import { createHash } from 'node:crypto';
import type { Host } from '../../replica/contract/host.js';

const SHARED = 0x636cn;
const PRIVATE = 0x636dn;
const LOCK = 0x636en;
const PLEDGE = 0x6370n;
const GATEWAY = 0x6371n;
const WIDE = 0x6372n;
const UNUSED = 0x6373n;
const WIDE_TIME_BITS = 36;
export const WIDE_TAGS = 4096;
const BODY_BITS = 48;
const MEMBER_BITS = 15;
const PRIVATE_TIME_BITS = 42;
export const TAGS = 2 ** (BODY_BITS - PRIVATE_TIME_BITS);
/** Any gateway may use the tags below this one. The others must be claimed: see `tag-claims.ts`. */
export const OPEN_TAGS = 48;
/** A lease outlives its keys by at least this. Every gateway relies on that to tell when they have expired, so it can never be lowered. */
export const MARGIN_SECONDS = 2;
/** The most that etcd accepts. */
const TTL_SECONDS_MAX = 9_000_000_000;

/** No lease ever has this id. */
export const NO_LEASE: bigint = idOf(UNUSED, 0);

/** The time to live of a lease whose keys expire in `leftMs`. */
export function ttlSecondsFor(leftMs: number): number {
  return Math.min(TTL_SECONDS_MAX, Math.ceil(leftMs / 1000) + MARGIN_SECONDS);
}

/** Times after the year 10889 count as that one. */
export function sharedLease(expiresAtMs: number): bigint {
  return idOf(SHARED, Math.min(expiresAtMs, 2 ** BODY_BITS - 1));
}

/** `random` is in [0, 1). Null for times after the year 2109. */
export function privateLease(expiresAtMs: number, random: number): bigint | null {
  return taggedLease(expiresAtMs, Math.floor(random * OPEN_TAGS));
}

/** Null for times after the year 2109. */
export function taggedLease(expiresAtMs: number, tag: number): bigint | null {
  const limitMs = 2 ** PRIVATE_TIME_BITS;
  return expiresAtMs < limitMs ? idOf(PRIVATE, tag * limitMs + expiresAtMs) : null;
}

/** Null for times after the year 3058, and unless it is the first or the last millisecond of a second, as the end of a day is. */
export function wideLease(expiresAtMs: number, tag: number): bigint | null {
  const time = Math.floor(expiresAtMs / 500) % 2 ** WIDE_TIME_BITS;
  const lease = idOf(WIDE, tag * 2 ** WIDE_TIME_BITS + time);
  return expiryOf(lease) === expiresAtMs ? lease : null;
}

/** The lease whose existence declares `lease` open to the gateways of this prefix and user. */
export function pledgeOf(lease: bigint, prefix: string, user: string | null): bigint {
  const hash = createHash('sha256').update(JSON.stringify([String(lease), prefix, user]));
  return idOf(PLEDGE, hash.digest().readUIntBE(0, BODY_BITS / 8));
}

/** See `clock-lease.ts`. It has the form of a pledge, but no lease with keys has an id as low as a term. */
export function clockLeaseOf(term: number, prefix: string): bigint {
  return pledgeOf(BigInt(term), prefix, null);
}

/** `random` is in [0, 1). */
export function lockLease(random: number): bigint {
  return idOf(LOCK, Math.floor(random * 2 ** BODY_BITS));
}

export function gatewayLease(host: Pick<Host, 'randomBytes'>): bigint {
  return idOf(GATEWAY, Buffer.from(host.randomBytes(BODY_BITS / 8)).readUIntBE(0, BODY_BITS / 8));
}

/** When keys with this lease expire. Null without a lease, and for that of another program: only etcd knows its end. */
export function expiryOf(lease: bigint): number | null {
  if (lease === 0n) return null;
  const mark = lease >> BigInt(BODY_BITS);
  if (mark === SHARED) return Number(BigInt.asUintN(BODY_BITS, lease));
  if (mark === PRIVATE) return Number(BigInt.asUintN(PRIVATE_TIME_BITS, lease));
  const time = BigInt.asUintN(WIDE_TIME_BITS, lease);
  return mark === WIDE ? Number(1000n * (time >> 1n) + 999n * (time & 1n)) : null;
}

/** Whether another program has created the lease. */
export function isForeign(lease: bigint): boolean {
  return lease !== 0n && expiryOf(lease) === null && lease >> BigInt(BODY_BITS) !== LOCK;
}

/** Whether this member of etcd gives such ids to programs that choose none. Its ids begin with the last 15 bits of its own. */
export function mayBeIssuedBy(lease: bigint, memberId: bigint): boolean {
  return lease >> BigInt(BODY_BITS) === BigInt.asUintN(MEMBER_BITS, memberId);
}

function idOf(mark: bigint, body: number): bigint {
  return (mark << BigInt(BODY_BITS)) | BigInt(body);
}
