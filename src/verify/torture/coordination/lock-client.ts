/** Takes a lock again and again, and writes with its token. Now and then it is paused for longer than its lease. */
import { Random } from '../../../base/random/random.js';
import { pause } from '../../../base/system/poll.js';
import { isOperatingError } from '../../../cluster/api/client-error.js';
import type { Keys } from '../../../cluster/api/keys.js';
import type { Fence, HeldLock } from '../../../cluster/api/locks.js';
import { type CoordinationContext, openKeys, RETRY_MS, someNodes } from './context.js';
import type { FencedWrite } from './records.js';

/** etcd grants no shorter one. */
const LEASE_MS = 2000;
/** Its nodes may be gone for good. */
const WAIT_MS_MAX = 4 * LEASE_MS;
const WORK_MS_MAX = 60;
const PAUSE_CHANCE = 0.04;
/** Of work that takes longer than a lease, which has to be renewed. */
const LONG_WORK_CHANCE = 0.02;
const LONG_WORK_STEPS = 8;
const MOVE_CHANCE = 0.1;

export class LockClient {
  private readonly random: Random;
  private writes = 0;
  /** When the lease of the present lock ends at the earliest. */
  private promisedMs = 0;

  constructor(
    private readonly context: CoordinationContext,
    private readonly client: string,
    private readonly lock: string,
    private readonly signal: AbortSignal,
  ) {
    this.random = new Random(context.seed, `lock client ${client}`);
  }

  /** Until the signal is aborted. Rejects only for a bug. */
  async run(): Promise<void> {
    const { random, context, signal } = this;
    while (!signal.aborted) {
      const keys = await openKeys(context, someNodes(context, random));
      try {
        let stays = true;
        while (stays && !signal.aborted) stays = (await this.takeTurn(keys)) && !random.chance(MOVE_CHANCE);
      } catch (error) {
        if (error !== signal.reason && !isOperatingError(error)) throw error;
        await pause(RETRY_MS, signal);
      } finally {
        keys.close();
      }
    }
  }

  /** False if the client needs other connections. */
  private async takeTurn(keys: Keys): Promise<boolean> {
    const { client, lock, random, context, signal } = this;
    const askedMs = context.nowMs();
    const held = await keys.locks.acquire(lock, { ttlMs: LEASE_MS, waitMs: WAIT_MS_MAX, signal });
    if (held === null) return false;
    const fromMs = context.nowMs();
    this.promisedMs = fromMs;
    await this.work(keys, held);
    const isPaused = random.chance(PAUSE_CHANCE) && !signal.aborted;
    if (isPaused) await this.sleepThroughLease(keys, held);
    const untilMs = Math.min(this.promisedMs, context.nowMs());
    context.record({ type: 'hold', client, lock, token: held.token, askedMs, fromMs, untilMs, isPaused });
    // If a fault keeps the release from arriving, the lease runs out.
    if (!isPaused) await held.release().catch(() => undefined);
    return !isPaused;
  }

  private async work(keys: Keys, held: HeldLock): Promise<void> {
    const { random, signal } = this;
    const isLong = random.chance(LONG_WORK_CHANCE);
    this.notePromise(held);
    for (let left = isLong ? LONG_WORK_STEPS : 1; left > 0; left -= 1) {
      if (held.lost.aborted || signal.aborted) return;
      await this.write(keys, held);
      await pause(isLong ? (1.5 * LEASE_MS) / LONG_WORK_STEPS : random.between(0, WORK_MS_MAX), signal);
      this.notePromise(held);
    }
  }

  /** For the cluster, this is a process that is stopped: it neither renews nor releases, and then acts as the holder. */
  private async sleepThroughLease(former: Keys, held: HeldLock): Promise<void> {
    const { lock, random, context, signal } = this;
    former.close();
    await pause(random.between(1.25 * LEASE_MS, 2.5 * LEASE_MS), signal);
    if (signal.aborted) return;
    const keys = await openKeys(context, someNodes(context, random));
    try {
      await this.write(keys, held);
      const sentMs = context.nowMs();
      // A failover can prolong a lease. But then no one else may have had the lock meanwhile.
      if ((await keys.send(['LOCK', 'RENEW', lock, held.owner])) === held.token) this.promisedMs = sentMs;
    } catch (error) {
      if (!isOperatingError(error)) throw error;
    } finally {
      keys.close();
    }
  }

  private notePromise(held: HeldLock): void {
    const nowMs = this.context.nowMs();
    const leftMs = held.remainingMs();
    if (leftMs > 0) this.promisedMs = nowMs + leftMs;
  }

  private async write(keys: Keys, { token }: HeldLock): Promise<void> {
    const { client, lock, context } = this;
    this.writes += 1;
    const value = `${token}:${this.writes}`;
    const fromMs = context.nowMs();
    const result = await this.send(keys, { name: lock, token }, value);
    const untilMs = context.nowMs();
    context.record({ type: 'fenced write', client, lock, token, fromMs, untilMs, value, ...result });
  }

  private async send(
    keys: Keys,
    fence: Fence,
    value: string,
  ): Promise<Pick<FencedWrite, 'outcome' | 'replaced'>> {
    try {
      if (!this.context.backend.traits.hasTransactions) {
        await keys.send(['FENCE', fence.name, String(fence.token)]);
        return { outcome: 'acknowledged', replaced: null };
      }
      const replaced = await keys.fenced(fence, ['GETSET', fence.name, value]);
      return { outcome: 'acknowledged', replaced: typeof replaced === 'string' ? replaced : null };
    } catch (error) {
      if (!isOperatingError(error)) throw error;
      return { outcome: error.code === 'FENCED' ? 'fenced' : 'unknown', replaced: null };
    }
  }
}
