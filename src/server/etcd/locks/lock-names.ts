/**
 * The keys of locks in etcd, outside all databases. This is a stored format.
 *
 * - `locks/claims/NAME/OWNER`: a holder or waiter, with its lease. The claim that was created first is the holder's.
 * - `locks/holders/NAME`: the token of the holder, with the same lease, so that a fenced write compares a single key.
 * - `locks/highest` and `locks/floor`: later tokens exceed both.
 *
 * NAME is hexadecimal, so it has no slash and sorts like the name itself.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { type KeyNames, type NameRange, namesAfter } from '../keys/key-names.js';

const CLAIMS = 'locks/claims/';

export class LockNames {
  readonly highest: string;
  readonly floor: string;
  readonly allClaims: NameRange;

  constructor(private readonly names: Pick<KeyNames, 'withPrefix'>) {
    this.highest = names.withPrefix('locks/highest');
    this.floor = names.withPrefix('locks/floor');
    this.allClaims = namesAfter(names.withPrefix(CLAIMS));
  }

  claimsOf(name: BinaryString): NameRange {
    return namesAfter(`${this.allClaims.key}${hexOf(name)}/`);
  }

  claimOf(name: BinaryString, owner: BinaryString): string {
    return this.claimsOf(name).key + owner;
  }

  holderOf(name: BinaryString): string {
    return this.names.withPrefix(`locks/holders/${hexOf(name)}`);
  }
}

/** The name of the lock that a key claims; null for other keys. `key` is without the prefix. */
export function lockClaimedBy(key: string): BinaryString | null {
  if (!key.startsWith(CLAIMS)) return null;
  return Buffer.from(key.slice(CLAIMS.length, key.indexOf('/', CLAIMS.length)), 'hex').toString('latin1');
}

function hexOf(name: BinaryString): string {
  return Buffer.from(name, 'latin1').toString('hex');
}
