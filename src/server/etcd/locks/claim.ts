/** The values of the keys in `lock-names.ts`. */
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { type KeyValue, LEASE, MOD_REVISION, type SentCompare } from '../../../contracts/etcd/messages.js';
import { decodeLock, encodeLock, type Lease } from '../../store/locks/lock.js';
import { refuse } from '../../store/refusal.js';

/** That of every number below 2^53. With equal lengths, etcd's order of values is that of numbers. */
const TOKEN_DIGITS = 16;

export interface Claim {
  /** 0 until the lock is granted. */
  readonly token: number;
  readonly lease: Lease;
}

export interface StoredClaim extends Claim {
  readonly stored: KeyValue;
}

export function encodeClaim({ lease, token }: Claim): BinaryString {
  return encodeLock({ token, leases: [lease] });
}

/** Null if no gateway has written it. */
export function decodeClaim(value: BinaryString): Claim | null {
  try {
    const { leases, token } = decodeLock(value);
    const [lease] = leases;
    if (typeof lease?.owner !== 'string' || typeof lease.value !== 'string') return null;
    const numbers = [token, lease.ttlMs, lease.leftMs, lease.writtenMs];
    return numbers.every(Number.isSafeInteger) ? { token, lease } : null;
  } catch {
    return null;
  }
}

export function claimIn(stored: KeyValue): StoredClaim {
  return { ...(decodeClaim(stored.value) ?? refuseForeign(stored)), stored };
}

export function encodeToken(token: number): BinaryString {
  return String(token).padStart(TOKEN_DIGITS, '0');
}

export function tokenIn(stored: KeyValue | undefined): number {
  if (stored === undefined) return 0;
  const token = Number(stored.value);
  return Number.isSafeInteger(token) && encodeToken(token) === stored.value ? token : refuseForeign(stored);
}

/** The revision alone would not do, because a restored etcd uses it again. */
export function unchanged({ stored: { key, lease, modRevision } }: StoredClaim): SentCompare[] {
  return [
    { target: MOD_REVISION, key, modRevision },
    { target: LEASE, key, lease },
  ];
}

function refuseForeign({ key }: KeyValue): never {
  return refuse(
    new ErrorReply(
      `MISCONF another program has written the key ${JSON.stringify(key)} of etcd, which locks need. Delete it with "etcdctl del"`,
    ),
  );
}
