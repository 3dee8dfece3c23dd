/** Programs that compete for a lock with conclave's own client, and one that observes the election. `LockJudge` has most of the rules. */

import { isOperatingError } from '../../../../cluster/api/client-error.js';
import type { HeldLock, LockHolder } from '../../../../cluster/api/locks.js';
import type { ClusterKeys } from '../../../../cluster/client/cluster-keys.js';
import { clientClosed } from '../../../../cluster/client/failover.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { keyPrefixesOf } from '../../workload/key-prefixes.js';
import { hasDriftingClocks, LockJudge } from '../../workload/lock-judge.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor } from './actor.js';

/** A shorter lease may run out during a planned stop. */
const LASTING_TTL_MS = 3000;
const TTLS_MS = [100, 600, 600, 1000, LASTING_TTL_MS, LASTING_TTL_MS, LASTING_TTL_MS];
const PAUSE_MS_MAX = 800;
const STEP_MS_MAX = 700;
const STEPS_MAX = 4;
const BREAK_PAUSE_MS_MAX = 3000;

/** What the programs know together. */
interface Contest {
  readonly judge: LockJudge;
  readonly ttlMs: number;
  /** Whether the observer breaks the lock from time to time. */
  readonly hasBreaks: boolean;
  /** By token, the attempt that it was granted to or observed with. That is also the value of the lock. */
  readonly attempts: Map<number, string>;
  /** By token, when its release or break was confirmed. */
  readonly endedMs: Map<number, number>;
}

export function startLocks(world: ClientWorld): readonly Client[] {
  const random = world.random.of('locks');
  const ttlMs = random.pick(TTLS_MS);
  const hasBreaks = random.chance(0.3);
  const leaseMs = hasBreaks || hasDriftingClocks(world.plan) ? 0 : ttlMs;
  const name = `${random.pick(keyPrefixesOf(world.plan))}election`;
  const judge = new LockJudge(name, leaseMs, () => world.queue.nowMs);
  const contest = { judge, ttlMs, hasBreaks, attempts: new Map(), endedMs: new Map() };
  const candidates = Array.from({ length: random.integer(2, 3) }, (_, at) => {
    const candidate = new Candidate(new Actor(world, `candidate${at + 1}`), contest);
    if (!world.failsNoRequest && at === 0) candidate.actor.keepLosingConnections(BREAK_PAUSE_MS_MAX);
    return candidate.actor.repeat(PAUSE_MS_MAX, () => candidate.compete());
  });
  return [...candidates, observing(new Actor(world, 'observer'), contest)];
}

class Candidate {
  private keys: ClusterKeys;
  private attempts = 0;

  constructor(
    readonly actor: Actor,
    private readonly contest: Contest,
  ) {
    this.keys = actor.openKeys();
  }

  private get attempt(): string {
    return `${this.actor.name}.${this.attempts}`;
  }

  async compete(): Promise<void> {
    const { actor, contest } = this;
    const { random } = actor;
    this.attempts += 1;
    const lock = await this.acquire();
    if (lock === null) return;
    noteHolder(actor, contest, lock.token, this.attempt);
    this.noteLease(lock);
    const stalls = random.chance(0.15);
    for (let left = random.integer(1, STEPS_MAX); left > 0; left -= 1) {
      await actor.sleep(STEP_MS_MAX);
      if (stalls && left === 1) await actor.stall(random.between(0.5, 1.5) * contest.ttlMs);
      this.noteLease(lock);
      // It ignores `lost`, as a program does that was paused just after it had looked.
      await this.write(lock);
    }
    const mustLast = actor.world.failsNoRequest && contest.ttlMs === LASTING_TTL_MS && !contest.hasBreaks;
    actor.require(!mustLast || stalls || !lock.lost.aborted, 'leases last', 'lost its lock without a reason');
    await this.leave(lock);
    if (random.chance(0.3)) await this.write(lock, true);
  }

  private async acquire(): Promise<HeldLock | null> {
    const { actor, attempt, contest, keys } = this;
    const { judge, ttlMs } = contest;
    const startedMs = actor.nowMs;
    const waitMs = actor.random.pick([0, 300, 5000, Number.POSITIVE_INFINITY]);
    const giveUp = new AbortController();
    const isClosing = actor.random.chance(0.3);
    let released: Promise<unknown> | undefined;
    const cancel = actor.host.after(actor.random.pick([1, 500, 6000, 6000]), () => {
      if (isClosing) released = keys.locks.releaseAll();
      else giveUp.abort(clientClosed());
    });
    const onQueued = (): void => judge.queued(attempt, startedMs);
    const options = { ttlMs, value: attempt, waitMs, signal: giveUp.signal, onQueued };
    judge.begin(attempt);
    const lock = await actor.call(
      ['LOCK', 'ACQUIRE', judge.name, attempt],
      () => keys.locks.acquire(judge.name, options),
      [clientClosed().code, 'LEASE_TOO_SHORT'],
    );
    cancel();
    if (lock === null)
      actor.require(actor.nowMs - startedMs >= waitMs - 1, 'waits last their time', 'gave up early');
    await released;
    return isOperatingError(lock) || released !== undefined ? null : lock;
  }

  /** The time that the client calls certain is a promise that nobody else gets the lock. */
  private noteLease(lock: HeldLock): void {
    const { actor, contest } = this;
    lock.check();
    const remainingMs = lock.remainingMs();
    actor.require(
      remainingMs > 0 || lock.lost.aborted,
      'one holder at a time',
      'was not told that its lease is over',
    );
    if (remainingMs === 0) return;
    // Rounding must not make the call seem later than it was.
    const sentMs = actor.nowMs + remainingMs - contest.ttlMs - 0.001;
    contest.judge.granted(this.attempt, lock.token, sentMs);
    const isInTime = sentMs <= (contest.endedMs.get(lock.token) ?? sentMs);
    actor.require(isInTime, 'one holder at a time', `renewed token ${lock.token} after it was broken`);
  }

  /** The counter behind the fence shows the order of the writes. */
  private async write({ token }: HeldLock, isLeft = false): Promise<void> {
    const { actor, attempt, contest, keys } = this;
    const { judge } = contest;
    const sentMs = actor.nowMs;
    const hasEnded = contest.endedMs.has(token);
    const place = await actor.call(
      ['FENCE', judge.name, `${token}`],
      () => keys.increment(`${judge.name}:fenced`, '1', { name: judge.name, token }),
      ENGINES[actor.world.plan.engine].hasTransactions ? ['FENCED'] : ['NOT_SUPPORTED'],
    );
    if (!isOperatingError(place)) {
      actor.require(!hasEnded, 'former holders are fenced', `wrote with token ${token} after that had ended`);
      judge.passedFence(attempt, token, sentMs, Number(place));
    } else if (place.code === 'FENCED' && !isLeft) judge.denied(attempt, token);
  }

  /** It releases the lock, or ends with or without doing so. */
  private async leave(lock: HeldLock): Promise<void> {
    const { actor, contest, keys } = this;
    const way = actor.random.pick(['release', 'release', 'release', 'release all', 'vanish']);
    if (way !== 'vanish') {
      contest.judge.releasing(this.attempt);
      const release = async (): Promise<void> => {
        const [failure] = way === 'release' ? [await lock.release()] : await keys.locks.releaseAll();
        if (failure !== undefined) throw failure;
      };
      // A release has only as much time as the lease.
      const excused = contest.ttlMs < LASTING_TTL_MS || lock.lost.aborted ? ['RELEASE_UNCONFIRMED'] : [];
      const result = await actor.call(['LOCK', 'RELEASE', contest.judge.name], release, excused);
      if (!isOperatingError(result)) contest.endedMs.set(lock.token, actor.nowMs);
    }
    if (way === 'release') return;
    keys.close();
    actor.require(lock.lost.aborted, 'one holder at a time', 'was not told that its client had closed');
    this.keys = actor.openKeys();
  }
}

function noteHolder(actor: Actor, { attempts }: Contest, token: number, attempt: string): void {
  const known = attempts.get(token) ?? attempt;
  actor.require(known === attempt, 'tokens grow', `saw token ${token} with both ${known} and ${attempt}`);
  attempts.set(token, attempt);
}

/** It sees the holders in the order of their tokens. At the end it takes the lock, which shows that all leases end, and must see itself. */
function observing(actor: Actor, contest: Contest): Actor {
  const { endedMs, hasBreaks, judge } = contest;
  const { locks } = actor.openKeys();
  let ending = new AbortController();
  let newest = 0;
  let isChecking = false;
  const observe = async (signal: AbortSignal): Promise<void> => {
    let last: LockHolder | null | undefined;
    for await (const holder of locks.observe(judge.name, signal)) {
      const isNew =
        last === undefined
          ? (holder?.token ?? newest) >= newest
          : holder === null
            ? last !== null
            : holder.token > newest;
      actor.require(isNew, 'tokens grow', `observed token ${holder?.token ?? 'none'} after ${newest}`);
      last = holder;
      if (holder === null) continue;
      newest = holder.token;
      noteHolder(actor, contest, holder.token, holder.value ?? '');
    }
  };
  const keepObserving = async ({ signal }: AbortController): Promise<void> => {
    while (!signal.aborted) await actor.call(['LOCK', 'OBSERVE', judge.name], () => observe(signal));
  };
  actor.spawn(keepObserving(ending));
  const { durationMs, engine } = actor.world.plan;
  // Under Paxos, each look at a lock that nobody has taken yet leaves a tombstone, and a cluster has recovered only once it has none.
  if (!ENGINES[engine].hasSharedLog) {
    actor.host.after(Math.max(0, durationMs - actor.nowMs), () => {
      if (newest === 0 && !isChecking) ending.abort();
    });
  }
  actor.lastChecks = async () => {
    isChecking = true;
    if (ending.signal.aborted) {
      ending = new AbortController();
      actor.spawn(keepObserving(ending));
    }
    const lock = await locks.acquire(judge.name, { ttlMs: LASTING_TTL_MS, value: actor.name });
    await actor.eventually('observers see the holder', () =>
      newest === lock?.token ? null : 'had not seen the last holder',
    );
    ending.abort();
  };
  return actor.repeat(BREAK_PAUSE_MS_MAX, async () => {
    const ended = new Set(endedMs.keys());
    const states = await actor.call(['LOCK', 'LIST'], () => locks.list());
    const holder = isOperatingError(states) ? null : states.find(({ name }) => name === judge.name)?.holder;
    if (holder) {
      actor.require(
        !ended.has(holder.token),
        'replies are true',
        `found token ${holder.token} after that had ended`,
      );
      noteHolder(actor, contest, holder.token, holder.value ?? '');
    }
    if (!hasBreaks) return;
    const token = await actor.call(['LOCK', 'BREAK', judge.name], () => locks.break(judge.name));
    if (typeof token === 'number' && !endedMs.has(token)) endedMs.set(token, actor.nowMs);
  });
}
