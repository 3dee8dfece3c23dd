/**
 * Revokes this gateway's leases that have no keys left. Revoking deletes the keys of a lease, so three things must hold: it is no longer
 * handed out, no write that names it can still arrive, and a linearizable read finds none of its keys attached. etcd's own list of
 * a lease's keys would not do, because it is not linearizable.
 *
 * Only leases with claimed ids come here (`expiry/tag-claims.ts`), so a late copy of the call finds no lease.
 */

import { METHODS } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { afterTimeout } from '../../replica/contract/timeouts.js';
import { isDue } from '../../store/keyspace/key-record.js';
import type { EtcdClient } from '../client/etcd-client.js';
import type { NameRange } from '../keys/key-names.js';
import { expiryOf } from '../keys/lease-ids.js';
import type { KeyReader } from '../reads/key-reader.js';

/** Time for a write to run again after a conflict. */
const IDLE_MS = 250;
const CALLS_MAX = 64;
const ANSWER_MS_MAX = 3000;
/** Beyond this, the oldest leases are left to end by themselves. */
const NAMES_MAX = 100_000;

interface OwnLease {
  readonly id: bigint;
  /** Every key that was ever sent with it. */
  readonly names: Set<string>;
  /** Keys that seem to have it, and writes that may still attach one. */
  uses: number;
}

export class LeaseCollector {
  /** The oldest first. */
  private readonly leases = new Map<bigint, OwnLease>();
  private readonly leaseOf = new Map<string, OwnLease>();
  /** Since when, the earliest first. */
  private readonly idle = new Map<OwnLease, number>();
  private nameCount = 0;
  private calls = 0;

  constructor(
    private readonly client: Pick<EtcdClient, 'call'>,
    private readonly reader: Pick<KeyReader, 'read'>,
    private readonly host: Pick<Host, 'after' | 'nowMs' | 'wallMs'>,
    private readonly retire: (lease: bigint) => void,
  ) {}

  /** Its write may wait for other leases, or for its keys, for up to `timeoutMs` before it is sent. */
  add(id: bigint, timeoutMs: number): void {
    const lease = { id, names: new Set<string>(), uses: 0 };
    const former = this.leases.get(id);
    if (former !== undefined) this.drop(former);
    this.leases.set(id, lease);
    afterTimeout(this.host, timeoutMs, () => this.count(lease, 0));
  }

  /** Call it before keys are sent with these leases. Call the result once the outcome is known, and never if it is not. */
  sending(keys: Iterable<readonly [name: string, lease: bigint]>): () => void {
    const used: OwnLease[] = [];
    for (const [name, id] of keys) {
      const lease = this.leases.get(id);
      if (lease === undefined) continue;
      if (!lease.names.has(name)) this.nameCount += 1;
      lease.names.add(name);
      this.count(lease, 1);
      used.push(lease);
    }
    return () => {
      for (const lease of used) this.count(lease, -1);
    };
  }

  /** The key has this lease now; 0 if it has none, or was deleted. */
  note(name: string, id: bigint): void {
    const [before, after] = [this.leaseOf.get(name), this.leases.get(id)];
    if (before === after) return;
    if (before !== undefined) this.count(before, -1);
    if (after === undefined) this.leaseOf.delete(name);
    else {
      this.leaseOf.set(name, after);
      this.count(after, 1);
    }
  }

  noteDeleted(ranges: readonly NameRange[]): void {
    for (const name of this.leaseOf.keys()) {
      if (ranges.some(({ key, rangeEnd }) => name >= key && name < rangeEnd)) this.note(name, 0n);
    }
  }

  tick(): void {
    for (const lease of this.leases.values()) {
      if (this.nameCount <= NAMES_MAX && !isDue(expiryOf(lease.id), this.host.wallMs())) break;
      this.drop(lease);
    }
    for (const [lease, sinceMs] of this.idle) {
      if (this.calls === CALLS_MAX || this.host.nowMs() - sinceMs < IDLE_MS) return;
      this.drop(lease);
      this.revoke(lease);
    }
  }

  private count(lease: OwnLease, change: number): void {
    lease.uses += change;
    if (lease.uses === 0 && this.leases.get(lease.id) === lease) this.idle.set(lease, this.host.nowMs());
    else this.idle.delete(lease);
  }

  private drop(lease: OwnLease): void {
    this.leases.delete(lease.id);
    this.idle.delete(lease);
    this.nameCount -= lease.names.size;
    for (const name of lease.names) if (this.leaseOf.get(name) === lease) this.leaseOf.delete(name);
  }

  private revoke({ id, names }: OwnLease): void {
    this.retire(id);
    this.calls += 1;
    const end = (): void => {
      this.calls -= 1;
      this.tick();
    };
    const call = (): void =>
      this.client.call(METHODS.leaseRevoke, { id }, { timeoutMs: ANSWER_MS_MAX }, end, end);
    if (names.size === 0) call();
    else
      this.reader.read(
        [...names],
        (states) => ([...states.values()].some(({ lease }) => lease === id) ? end() : call()),
        end,
      );
  }
}
