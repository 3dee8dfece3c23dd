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
    if (leases.size === 0) done(states);
    else void this.withTimes(states, leases).then((found) => ('type' in found ? failed(found) : done(found)));
  }

  private async withTimes(states: States, leases: ReadonlySet<bigint>): Promise<States | CallFailure> {
    const times = new Map<bigint, number>();
    let failure: CallFailure | null = null;
    const asked = [...leases].map(async (id) => {
      const answer = await this.client.ask(METHODS.leaseTimeToLive, { id }, { timeoutMs: ANSWER_MS_MAX });
      if ('type' in answer) failure = answer;
      // It is negative if the lease has ended since, and centuries while the leader changes.
      else times.set(id, this.endOf(id, Math.min(Math.max(0, answer.ttlSeconds), answer.grantedSeconds)));
    });
    await Promise.all(asked);
    return failure ?? new Map([...states].map(([name, held]) => [name, withTime(held, times)]));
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
