/** The locks of a cluster, through the LOCK commands of its nodes. */

import { UserError } from '../../../base/errors/user-error.js';
import type { ClientHost } from '../../../base/host/client-host.js';
import { SLEEP_CHECK_MS } from '../../../base/host/scheduler.js';
import { pause } from '../../../base/host/waiting.js';
import { LOCKS_LISTED_MAX } from '../../../base/resp/lock-limits.js';
import { type BinaryString, ErrorReply, MapReply, type Reply } from '../../../base/resp/reply.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { durationText } from '../../../base/text/duration.js';
import type { AcquireOptions, HeldLock, LockClaim, LockHolder, LockState, Locks } from '../../api/locks.js';
import { type ClusterClientOptions, clientClosed } from '../failover.js';
import { refusedBy } from '../translate-errors.js';
import { ConnectionPool } from './connection-pool.js';
import { type Claim, HEDGE_MS_MAX, hedgeMsOf, Lease, renewalMsOf } from './lease.js';
import { type CallTimes, repeatCall, type Sending } from './repeated-call.js';

/** A wait that is shorter than this is not worth telling. */
const UNNOTICED_MS = 200;
const LATE_GRANTS_MAX = 5;
const OBSERVE_MS = 2000;
/** One who gives up waiting is not kept for long by a cluster that does not answer. */
const LEAVE_MS_MAX = 1000;
/** After the timeout has passed, leaving may take only this share of it. */
const LEAVE_SHARE = 0.1;
const OVERTAKEN_MS = 100;
/** The clocks differ by less than this without any sleep, because the uptime has only hundredths of a second. */
const SLEEP_MS_MIN = 20;
const HOST_LENGTH_MAX = 64;

type Fields = ReadonlyMap<Reply, Reply>;

export class ClusterLocks implements Locks {
  readonly connections: ConnectionPool;
  private readonly leases = new Set<Lease>();
  private readonly waiting = new Map<AbortController, Promise<unknown>>();
  private isWatchingSleep = false;
  /** A connection selects one shard or all, so each of several chosen shards has connections of its own. */
  private readonly parts: readonly ClusterLocks[];

  constructor(options: ClusterClientOptions) {
    this.connections = new ConnectionPool(options);
    const { shards = [] } = options;
    this.parts = shards.length < 2 ? [] : shards.map((id) => new ClusterLocks({ ...options, shards: [id] }));
  }

  async acquire(name: BinaryString, options: AcquireOptions): Promise<HeldLock | null> {
    const { signal, ttlMs } = options;
    signal?.throwIfAborted();
    const waiter = new AbortController();
    const abort = (): void => waiter.abort(signal?.reason);
    signal?.addEventListener('abort', abort);
    const acquired = this.take(
      { name, owner: newOwner(this.connections.host), ttlMs },
      options,
      waiter.signal,
    );
    this.waiting.set(waiter, acquired);
    try {
      return await acquired;
    } finally {
      this.waiting.delete(waiter);
      signal?.removeEventListener('abort', abort);
    }
  }

  async info(name: BinaryString): Promise<LockState> {
    return lockStateOf(await this.call(['INFO', name]));
  }

  async list(): Promise<readonly LockState[]> {
    if (this.parts.length === 0) return listOf(await this.call(['LIST'])).map(lockStateOf);
    const lists = await Promise.all(this.parts.map((part) => part.list()));
    return lists
      .flat()
      .sort((one, other) => (one.name < other.name ? -1 : 1))
      .slice(0, LOCKS_LISTED_MAX);
  }

  /** Without the token, a repeated call would take the lock from the next holder too. */
  async break(name: BinaryString): Promise<number | null> {
    const { holder } = await this.info(name);
    if (holder === null) return null;
    await this.call(['BREAK', name, String(holder.token)]);
    return holder.token;
  }

  async *observe(name: BinaryString, signal: AbortSignal): AsyncGenerator<LockHolder | null> {
    const times = { blockingMs: OBSERVE_MS, timeoutMs: Number.POSITIVE_INFINITY };
    try {
      let { holder } = lockStateOf(await this.call(['INFO', name], {}, signal));
      yield holder;
      for (;;) {
        const token = holder?.token ?? 0;
        ({ holder } = lockStateOf(
          await this.call(['OBSERVE', name, `${token}`, `${OBSERVE_MS}`], times, signal),
        ));
        if ((holder?.token ?? 0) !== token) yield holder;
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  async releaseAll(): Promise<readonly unknown[]> {
    for (const waiter of this.waiting.keys()) waiter.abort(clientClosed());
    await Promise.allSettled(this.waiting.values());
    this.loseAll();
    const outcomes = await Promise.allSettled([...this.leases].map((lease) => lease.release()));
    return outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason] : []));
  }

  /** The leases of holders and waiters run out by themselves. */
  close(): void {
    this.loseAll();
    this.connections.close();
    for (const part of this.parts) part.close();
  }

  private loseAll(): void {
    for (const lease of this.leases) lease.lose('the client was closed');
  }

  private async take(claim: Claim, options: AcquireOptions, signal: AbortSignal): Promise<Lease | null> {
    const grant = await waitForTurn(this.connections, claim, options, signal).catch(
      async (error: unknown) => {
        const { timeoutMs } = this.connections.options;
        const leaveMs = signal.aborted
          ? LEAVE_MS_MAX
          : Math.min(LEAVE_MS_MAX, Math.ceil(LEAVE_SHARE * timeoutMs));
        // The release may overtake the call that was given up, which is on another connection.
        if ((await this.leaveQueue(claim, leaveMs)) === 0 && signal.aborted) {
          await pause(this.connections.host, OVERTAKEN_MS);
          await this.leaveQueue(claim);
        }
        throw error;
      },
    );
    if (grant === null) {
      await this.leaveQueue(claim);
      return null;
    }
    const lease = new Lease(this.connections, claim, grant.token, grant, async () => {
      const { timeoutMs } = this.connections.options;
      await this.leave(claim, lease.lost.aborted ? LEAVE_MS_MAX : Math.min(claim.ttlMs, timeoutMs));
      this.leases.delete(lease);
    });
    this.leases.add(lease);
    if (lease.countsSleep && !this.isWatchingSleep) this.watchSleep(grant.sleptMs);
    return lease;
  }

  /** One timer serves all leases, for as long as one is held. */
  private watchSleep(sleptMs: () => number): void {
    const { connections, leases } = this;
    this.isWatchingSleep = leases.values().some(({ lost }) => !lost.aborted);
    if (!this.isWatchingSleep) return;
    const look = (): void => {
      const next = connections.measureSleep();
      if (sleptMs() > SLEEP_MS_MIN) for (const lease of leases) lease.wake();
      this.watchSleep(next);
    };
    connections.host.after(SLEEP_CHECK_MS, look, false);
  }

  /** Null if it failed: the lease of the waiter then runs out by itself. */
  private leaveQueue(claim: Claim, timeoutMs = LEAVE_MS_MAX): Promise<Reply> {
    return this.leave(claim, timeoutMs).catch(() => null);
  }

  private leave(claim: Claim, timeoutMs: number): Promise<Reply> {
    const times = { hedgeMs: hedgeMsOf(claim), timeoutMs };
    return this.call(['RELEASE', claim.name, claim.owner], times);
  }

  private async call(
    words: readonly BinaryString[],
    times: Partial<CallTimes> = {},
    signal?: AbortSignal,
  ): Promise<Reply> {
    const usual = {
      blockingMs: 0,
      hedgeMs: HEDGE_MS_MAX,
      timeoutMs: this.connections.options.timeoutMs,
    };
    const { reply } = await repeatCall(this.connections, ['LOCK', ...words], { ...usual, ...times }, signal);
    if (reply instanceof ErrorReply) throw refusedBy(reply, 'LOCK');
    return reply;
  }
}

/** It tells people where to look for the holder. */
function newOwner(host: ClientHost): BinaryString {
  return `${toBinary(host.hostname()).slice(0, HOST_LENGTH_MAX)}:${host.pid}:${host.randomBytes(8).toString('hex')}`;
}

function lockStateOf(reply: Reply): LockState {
  const fields = fieldsOf(reply);
  const held = fields.get('holder') ?? null;
  const holder = held === null ? null : fieldsOf(held);
  return {
    name: String(fields.get('name')),
    holder: holder && { ...claimOf(holder), token: Number(holder.get('token')) },
    waiters: listOf(fields.get('waiters')).map((waiter) => claimOf(fieldsOf(waiter))),
  };
}

function claimOf(fields: Fields): LockClaim {
  const value = fields.get('value');
  return {
    owner: String(fields.get('owner')),
    value: typeof value === 'string' && value !== '' ? value : null,
    ttlMs: Number(fields.get('ttl')),
    remainingMs: Number(fields.get('remaining')),
  };
}

function fieldsOf(reply: Reply): Fields {
  if (reply instanceof MapReply) return new Map(reply.entries);
  throw invalid();
}

function listOf(reply: Reply | undefined): readonly Reply[] {
  if (Array.isArray(reply)) return reply;
  throw invalid();
}

function invalid(): UserError {
  return new UserError('PROTOCOL', 'The cluster sent an invalid reply to LOCK.');
}

interface Grant extends Sending {
  readonly token: number;
}

/**
 * Each call renews the lease of the waiter, and keeps its place in the queue. Null if the time to wait has passed. Unless there is a
 * grant, the caller has to leave the queue.
 */
async function waitForTurn(
  pool: ConnectionPool,
  claim: Claim,
  { onQueued, value, waitMs = Number.POSITIVE_INFINITY }: AcquireOptions,
  signal: AbortSignal,
): Promise<Grant | null> {
  const { name, owner, ttlMs } = claim;
  const acquire = [
    'LOCK',
    'ACQUIRE',
    name,
    owner,
    String(ttlMs),
    ...(value === undefined ? [] : ['VALUE', value]),
  ];
  const endMs = pool.host.nowMs() + waitMs;
  let isQueued = false;
  let lateGrants = 0;
  for (;;) {
    const leftMs = Math.max(0, Math.ceil(endMs - pool.host.nowMs()));
    // A call that blocks looks like a cluster that does not answer, so the first one is short, and the timeout holds.
    const blockingMs = Math.min(leftMs, renewalMsOf(claim), isQueued ? leftMs : UNNOTICED_MS);
    // A cluster that is down from the start is an error. One who is queued already sits out a failure.
    const timeoutMs = pool.options.timeoutMs + (isQueued ? leftMs : 0);
    const command = blockingMs === 0 ? acquire : [...acquire, 'WAIT', String(blockingMs)];
    const times = { blockingMs, hedgeMs: hedgeMsOf(claim), timeoutMs };
    const { reply, sentMs, sleptMs } = await repeatCall(pool, command, times, signal);
    if (reply instanceof ErrorReply) throw refusedBy(reply, 'LOCK');
    if (typeof reply === 'number') {
      // After a delay, a pause or a sleep, the lease may be over already. The next call finds out, and renews it.
      if (pool.host.nowMs() - sentMs + sleptMs() < ttlMs / 2) return { token: reply, sentMs, sleptMs };
      lateGrants += 1;
      if (lateGrants === LATE_GRANTS_MAX) throw leaseTooShort(ttlMs);
    } else if (pool.host.nowMs() >= endMs) return null;
    else {
      if (!isQueued) onQueued?.();
      isQueued = true;
      lateGrants = 0;
    }
  }
}

function leaseTooShort(ttlMs: number): UserError {
  return new UserError(
    'LEASE_TOO_SHORT',
    `The cluster answers too slowly for a lease of ${durationText(ttlMs)}.`,
    'Choose a longer one.',
  );
}
