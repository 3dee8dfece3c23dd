/**
 * Programs that use etcd directly attach keys to leases of their own. Only etcd knows when such a key expires, and the program
 * may extend the time at any moment. So the time is asked for with every read.
 */

import { METHODS } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { CallFailure } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { expiringAt, type HeldKey, type States } from '../keys/held-key.js';
import { isForeign } from '../keys/lease-ids.js';

const ANSWER_MS_MAX = 1000;
const MS_PER_SECOND = 1000;
/** etcd reports whole seconds, and its answer takes time. */
const ERROR_MS_MAX = 1500;
const KNOWN_MAX = 100_000;

export class ForeignLeases {
  private readonly ends = new Map<bigint, number>();

  constructor(
    private readonly client: EtcdClient,
    private readonly host: Pick<Host, 'wallMs'>,
  ) {}

  /** Calls `done` with the states, in which each key with a foreign lease has its expiry time, to the second. */
  resolve(states: States, done: (states: States) => void, failed: (failure: CallFailure) => void): void {
    const leases = new Set<bigint>();
    for (const { lease } of states.values()) if (isForeign(lease)) leases.add(lease);
    if (leases.size === 0) {
      done(states);
      return;
    }
    const times = new Map<bigint, number>();
    let failure: CallFailure | null = null;
    let left = leases.size;
    const end = (): void => {
      left -= 1;
      if (left > 0) return;
      if (failure !== null) failed(failure);
      else done(new Map([...states].map(([name, held]) => [name, withTime(held, times)])));
    };
    for (const lease of leases) {
      this.client.call(
        METHODS.leaseTimeToLive,
        { id: lease },
        { timeoutMs: ANSWER_MS_MAX },
        ({ grantedSeconds, ttlSeconds }) => {
          // It is negative if the lease has ended since, and centuries while the leader changes.
          const leftSeconds = Math.max(0, ttlSeconds);
          times.set(lease, this.endOf(lease, Math.min(leftSeconds, grantedSeconds)));
          end();
        },
        (reason) => {
          failure = reason;
          end();
        },
      );
    }
  }

  /** Stays the same until the lease is extended, or else its keys would differ between two copies. */
  private endOf(lease: bigint, leftSeconds: number): number {
    // The key existed when it was read, even in the last second of its lease.
    const earliestMs = Math.floor(this.host.wallMs()) + 1;
    const endMs = earliestMs + MS_PER_SECOND * leftSeconds;
    const knownMs = this.ends.get(lease) ?? 0;
    if (knownMs >= earliestMs && Math.abs(endMs - knownMs) <= ERROR_MS_MAX) return knownMs;
    if (this.ends.size >= KNOWN_MAX) this.ends.clear();
    this.ends.set(lease, endMs);
    return endMs;
  }
}

function withTime(held: HeldKey, times: ReadonlyMap<bigint, number>): HeldKey {
  const expiresAtMs = times.get(held.lease);
  return expiresAtMs === undefined ? held : expiringAt(held, expiresAtMs);
}
