/** LOCK and FENCE on a gateway. The queues are in etcd, and the feed of changes tells waiting calls when theirs has moved. */
import { LOCKS_LISTED_MAX } from '../../../base/resp/lock-limits.js';
import type { BinaryString, ErrorReply, Reply } from '../../../base/resp/reply.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { LockRequest, Locks } from '../../replica/contract/lock-request.js';
import { ReplicatedLocks } from '../../replica/shared/locks/replicated-locks.js';
import type { ChangeFeed, Commit } from '../../store/changes/change.js';
import { LockCommand } from '../../store/locks/handlers.js';
import { encodeLock, FREE, type Lock } from '../../store/locks/lock.js';
import { Refusal } from '../../store/refusal.js';
import type { KeyNames } from '../keys/key-names.js';
import { claimIn, decodeClaim } from './claim.js';
import { type CallParts, LockCalls } from './lock-calls.js';
import { LockNames, lockClaimedBy } from './lock-names.js';
import { LockQueue, lockOf, type QueueParts } from './lock-queue.js';
import { LockTokens } from './lock-tokens.js';

export class EtcdLocks implements Locks {
  private readonly parts: QueueParts;
  /** Waits and replies as on the other engines. */
  private readonly shared: ReplicatedLocks;
  /** How many calls wait for each lock. */
  private readonly waiting = new Map<BinaryString, number>();
  private stopWatching: (() => void) | null = null;

  constructor(
    parts: CallParts,
    private readonly keyNames: KeyNames,
    private readonly changes: ChangeFeed,
  ) {
    const names = new LockNames(keyNames);
    this.parts = { ...parts, names, tokens: new LockTokens(names, parts.host) };
    const run = (words: readonly BinaryString[], answer: Answer): void =>
      answerWith(this.carryOut(words), answer);
    this.shared = new ReplicatedLocks({ read: run, write: run }, parts.host);
  }

  run(request: LockRequest, answer: Answer): () => void {
    if (request.type === 'list') answerWith(this.list(), answer);
    else if (request.type === 'floor')
      answerWith(this.parts.tokens.raiseFloor(new LockCalls(this.parts), request.token), answer);
    else if (!('waitMs' in request && request.waitMs)) return this.shared.run(request, answer);
    else {
      this.countWaiting(request.name, 1);
      return this.shared.run(request, (reply) => {
        this.countWaiting(request.name, -1);
        answer(reply);
      });
    }
    return () => undefined;
  }

  private async carryOut([command, name = '', ...rest]: readonly BinaryString[]): Promise<Reply> {
    const [first, stamp = '', ttl, value = '', mode] = rest;
    const queue = (owner?: BinaryString): LockQueue => new LockQueue(this.parts, name, owner);
    switch (command) {
      case LockCommand.Acquire:
        return queue(first).acquire({ stamp, ttlMs: Number(ttl), value }, mode === 'QUEUE');
      case LockCommand.Renew:
        return queue(first).renew(stamp);
      case LockCommand.Release:
        return queue(first).release();
      case LockCommand.Break:
        return queue().break(first === undefined ? null : Number(first));
      case LockCommand.Read:
        return encodeLock(await queue().read());
      default:
        throw new Error(`${command} is no command of locks on etcd`);
    }
  }

  private async list(): Promise<Reply> {
    const success = [{ range: this.parts.names.allClaims }];
    const { answers } = await new LockCalls(this.parts).repeatable({ success });
    const queues = Map.groupBy(
      answers[0]?.range?.keyValues.map(claimIn) ?? [],
      ({ stored }) => lockClaimedBy(this.keyNames.withoutPrefix(stored.key)) ?? '',
    );
    const shown = [...queues].slice(0, LOCKS_LISTED_MAX).map(async ([name, claims]) => {
      const lock = lockOf(
        claims.sort((one, other) => one.stored.createRevision - other.stored.createRevision),
      );
      return [name, lock.token === 0 ? await new LockQueue(this.parts, name).read() : lock] as const;
    });
    const locks = (await Promise.all(shown)).filter(([, lock]) => lock !== FREE);
    return locks.map(([name, lock]) => this.shared.show(name, lock));
  }

  private countWaiting(name: BinaryString, change: number): void {
    const { shared, waiting } = this;
    const count = (waiting.get(name) ?? 0) + change;
    invariant(count >= 0, 'a call that waits for a lock is answered only once');
    if (count > 0) waiting.set(name, count);
    else waiting.delete(name);
    if (waiting.size === 0) {
      this.stopWatching?.();
      this.stopWatching = null;
      return;
    }
    const readAgain = (): void => shared.waits.missed();
    this.stopWatching ??= this.changes.subscribe({
      changed: (commit) => this.changed(commit),
      missed: readAgain,
      live: readAgain,
      poll: readAgain,
    });
  }

  private changed({ changes }: Commit): void {
    /** The holder of each lock, or `FREE` if a claim has gone and no holder is known. */
    const locks = new Map<BinaryString, Lock>();
    for (const change of changes) {
      if (change.kind !== 'note') continue;
      const name = lockClaimedBy(change.name);
      if (name === null || !this.waiting.has(name)) continue;
      const claim = decodeClaim(change.value);
      if (claim?.token) locks.set(name, lockOf([claim]));
      else if (claim === null && !locks.has(name)) locks.set(name, FREE);
    }
    for (const [name, lock] of locks) {
      this.shared.waits.changed(name, lock, lock !== FREE);
      // If this fails, the next call of any waiter grants the lock.
      if (lock === FREE) answerWith(new LockQueue(this.parts, name).settle(), () => undefined);
    }
  }
}

function answerWith<Result>(
  work: Promise<Result | ErrorReply>,
  answer: (result: Result | ErrorReply) => void,
): void {
  void work.then(answer, (thrown) => {
    if (!(thrown instanceof Refusal)) throw thrown;
    answer(thrown.reply);
  });
}
