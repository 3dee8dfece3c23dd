/**
 * Makes expiry final at this gateway. A write is _open_ from its arrival until its answer, and may run at any time since its arrival. So
 * it may still prolong a key or a field that has expired since then.
 *
 * - A read that finds such an expiry waits for the open writes of the key, and reads again.
 * - A write cannot wait, because the others may be behind it. It leaves its time instead, and they catch up with that before they run.
 */

import { type ErrorReply, isError, type Reply } from '../../../base/resp/reply.js';
import type { Consistency } from '../../../contracts/report/engines.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { ClientCommand } from '../../store/command.js';
import { hasScripts } from '../../store/commands/scripts/script-entries.js';
import { isDue } from '../../store/keyspace/key-record.js';
import type { HeldKey, States } from '../keys/held-key.js';
import type { KeyNames } from '../keys/key-names.js';
import { expiryOf } from '../keys/lease-ids.js';
import { isDueBetween } from './due-between.js';
import type { ExpiryClock } from './expiry-clock.js';
import type { Version } from './lease-deadlines.js';

interface OpenWrite {
  readonly command: ClientCommand;
  readonly number: number;
  readonly arrivedMs: number;
  earlier: OpenWrite | null;
  later: OpenWrite | null;
  waiting: (() => void)[] | null;
}

/** One attempt of a read. */
export class Look {
  /** The keys whose expiry an open write may still undo. */
  readonly doubtful = new Set<string>();
  readonly unproven: Version[] = [];
  /** At which it has read its keys. Null if it has read none, or has listed a database. */
  revision: number | null = null;

  constructor(
    private readonly clock: ExpiryClock,
    /** It is from before the read. At a later time, a key that was renewed meanwhile would seem expired. */
    readonly nowMs: number,
    /** No write that was open when the attempt began runs before this time. */
    private readonly openSinceMs: number,
  ) {}

  hasExpired(found: Pick<HeldKey, 'lease' | 'modRevision'> & { readonly key: string }): boolean {
    if (!this.clock.hasExpired(found.key, found, this.nowMs)) return false;
    if (!isDue(expiryOf(found.lease), this.openSinceMs)) this.doubtful.add(found.key);
    if (this.clock.isUnproven(found.key, found, false)) this.unproven.push(found);
    return true;
  }

  /** Call it with the keys that a command has looked at. */
  note(looked: States): void {
    for (const version of this.clock.unprovenIn(looked, this.nowMs, false)) this.unproven.push(version);
    if (this.openSinceMs >= this.nowMs) return;
    for (const [name, held] of looked)
      if (isDueBetween(held, this.openSinceMs, this.nowMs)) this.doubtful.add(name);
  }
}

export class OpenWrites {
  private oldest: OpenWrite | null = null;
  private newest: OpenWrite | null = null;
  private count = 0;
  /** By key, the time of the last write that has met an expiry which an open write may not have reached. */
  private readonly reached = new Map<string, number>();

  constructor(
    private readonly clock: ExpiryClock,
    private readonly names: KeyNames,
    private readonly confirm: (unproven: readonly Version[]) => Promise<ErrorReply | number>,
  ) {}

  /** No open write runs before this time. */
  get sinceMs(): number {
    return this.oldest?.arrivedMs ?? Number.POSITIVE_INFINITY;
  }

  /** Call the result when the write is answered, with its last trial. */
  add(
    command: ClientCommand,
    arrivedMs: number,
  ): (trial: { readonly looked: States; readonly nowMs: number } | null) => void {
    const { newest: earlier } = this;
    this.count += 1;
    const write: OpenWrite = { command, number: this.count, arrivedMs, earlier, later: null, waiting: null };
    if (earlier === null) this.oldest = write;
    else earlier.later = write;
    this.newest = write;
    return (trial) => {
      this.remove(write);
      if (trial !== null && this.sinceMs < trial.nowMs) this.noteReached(trial.looked, trial.nowMs);
      if (write.waiting !== null) for (const resume of write.waiting) resume();
    };
  }

  /** A write of this key must not find alive what has expired by the returned time. */
  reachedMs(name: string): number {
    return this.reached.get(name) ?? 0;
  }

  /** Repeats `attempt` until no write can undo an expiry that it has found. A stale read promises nothing, so it never waits. */
  read(consistency: Consistency, attempt: (look: Look, answer: Answer) => void, answer: Answer): void {
    const { clock, count } = this;
    const nowMs = clock.nowMs();
    const begin = (settled: readonly string[]): void => {
      const look = new Look(clock, nowMs, this.sinceMs);
      attempt(look, (reply: Reply) => {
        const { doubtful, unproven } = look;
        for (const name of settled) doubtful.delete(name);
        const isFinal = consistency === 'stale' || isError(reply, 'CLUSTERDOWN');
        if (isFinal || doubtful.size + unproven.length === 0) answer(reply);
        else if (doubtful.size === 0) void this.confirm(unproven).then((refusal) => answer(refusal || reply));
        else {
          const keys = new Set([...doubtful].map((name) => this.names.placeOf(name)?.key));
          // Even if none is open any more, one may have been stored just after the read.
          this.after(count, keys, () => begin([...settled, ...doubtful]));
        }
      });
    };
    begin([]);
  }

  /** Resolves when all writes that are open now have been answered. */
  answered(): Promise<void> {
    return new Promise((resolve) => this.after(this.count, null, resolve));
  }

  tick(): void {
    for (const [name, timeMs] of this.reached) if (timeMs <= this.sinceMs) this.reached.delete(name);
  }

  /** Waits for the writes up to `number` that may use one of the keys, or for all of them. The last one usually ends last. */
  private after(number: number, keys: ReadonlySet<string | undefined> | null, done: () => void): void {
    for (let write = this.newest; write !== null; write = write.earlier) {
      if (write.number > number || (keys !== null && !mayUse(write.command, keys))) continue;
      write.waiting ??= [];
      write.waiting.push(() => this.after(number, keys, done));
      return;
    }
    done();
  }

  private noteReached(looked: States, nowMs: number): void {
    for (const [name, held] of looked)
      if (nowMs > this.reachedMs(name) && isDueBetween(held, this.sinceMs, nowMs))
        this.reached.set(name, nowMs);
  }

  private remove({ earlier, later }: OpenWrite): void {
    if (earlier === null) this.oldest = later;
    else earlier.later = later;
    if (later === null) this.newest = earlier;
    else later.earlier = earlier;
  }
}

/** Only a script can change a key that is not among its words. */
function mayUse(command: ClientCommand, keys: ReadonlySet<string | undefined>): boolean {
  const commands = command.kind === 'single' ? [command] : command.commands;
  return hasScripts(command) || commands.some(({ arguments: words }) => words.some((word) => keys.has(word)));
}
