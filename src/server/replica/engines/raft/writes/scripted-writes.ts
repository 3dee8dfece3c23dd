/**
 * Turns requests with scripts into entries with their effects. Only the leader runs a script, and before anything
 * enters the log, so no script can make replicas differ or keep them from starting. A whole batch runs on one
 * `Speculation`, so scripts on the same key share a round trip.
 *
 * A batch has one time, so it ends once its scripts have used up the turn. The writes behind them get the time of the next turn. A script that
 * was slow the last time also lets the writes before it be answered first, or their replies could grant locks that have expired.
 *
 * A long script holds up the heartbeats. Its progress causes signs of life instead (`life-signs.ts`).
 *
 * Two cases remain in which a time to live is partly used up before its reply. As in Redis, a script may turn out to be slow between a write and
 * its reply. And a write keeps the time of its entry while a slow plain command before it is applied, such as a large SORT with STORE.
 */
import type { ErrorReply } from '../../../../../base/resp/reply.js';
import { EntryKind, type LogIndex } from '../../../../../protocols/consensus/types.js';
import { decodeCommand, encodeCommand } from '../../../../store/codec/command-codec.js';
import { type Interpreter, ScriptAborted } from '../../../../store/commands/scripts/interpreter.js';
import { encodesScripts, hasSlowScript } from '../../../../store/commands/scripts/script-entries.js';
import { type Speculated, Speculation } from '../../../../store/commands/scripts/speculation.js';
import { NO_INTERPRETER } from '../../../../store/errors.js';
import { requestFailed } from '../../../../store/request-bugs.js';
import type { RaftParts } from '../raft-parts.js';
import type { WriteBatch } from './write-batch.js';

/** No further script starts in a turn after this time, or after this much was written. */
const TURN_MS = 10;
const TURN_BYTES = 1024 * 1024;
/** With more entries that are not applied, waiting for them is cheaper than running them twice. */
const FOLLOWED_ENTRIES_MAX = 512;

interface Prepared {
  /** The effects are valid at this place in the log only. */
  readonly index: LogIndex;
  readonly outcome: Speculated | ErrorReply;
}

export class ScriptedWrites {
  private batch: readonly WriteBatch[] = [];
  private readonly prepared = new Map<WriteBatch, Prepared>();
  private turnEndMs: number | null = null;
  /** No script runs until this entry is applied. */
  private awaitedIndex: LogIndex = 0;
  private awaitedTerm = 0;
  private running: WriteBatch | null = null;
  private speculation: Speculation | null = null;
  /** The first write for which the time of the batch is too old. It has to wait for the next turn. */
  firstLate: WriteBatch | undefined;
  /** A slow script that waits for the replies to the entries up to `index`. Later entries, as for expiry, must not keep it waiting. */
  private slow: { readonly write: WriteBatch; readonly index: LogIndex; mayRun: boolean } | null = null;

  constructor(private readonly parts: RaftParts) {}

  get isIdle(): boolean {
    return this.speculation === null;
  }

  tick(): void {
    const { core, store } = this.parts;
    if (store.lastApplied >= (this.speculation?.index ?? 0) || core.role !== 'leader')
      this.speculation = null;
  }

  /** These are about to be proposed in this order. If one has a script, each has a single write. */
  begin(batch: readonly WriteBatch[]): void {
    this.batch = batch;
    this.turnEndMs = null;
    this.firstLate = undefined;
    if (this.prepared.size > 0) this.prepared.clear();
  }

  /**
   * The effects to append now in place of a write; an error if it has failed without effects; null if it has to
   * wait.
   */
  resolve(write: WriteBatch, timeMs: number, isOutOfMemory: boolean): Speculated | ErrorReply | null {
    const { core, host } = this.parts;
    if (host.interpreter === undefined) return NO_INTERPRETER;
    if (!this.isPrepared(write) && this.mayRun(timeMs) && !this.awaitsReplies(write))
      this.prepare(host.interpreter, this.batch.indexOf(write), timeMs, isOutOfMemory);
    const prepared = this.prepared.get(write);
    return prepared?.index === core.lastLogIndex + 1 ? prepared.outcome : null;
  }

  /** Whether a request has run, and everything before it was appended as it assumed. */
  isPrepared(write: WriteBatch): boolean {
    return this.prepared.get(write)?.index === this.parts.core.lastLogIndex + 1;
  }

  /**
   * Whether the last write of the batch has seen exactly what a read would: no entry that may yet be lost, and no key that has expired
   * only by this node's clock.
   */
  sawOnlyStore(write: WriteBatch, timeMs: number): boolean {
    const { core, store } = this.parts;
    return (
      write === this.batch.at(-1) && store.lastApplied === core.lastLogIndex && store.nextExpiryMs > timeMs
    );
  }

  private mayRun(timeMs: number): boolean {
    const { clock, core, host, store, turns } = this.parts;
    const nowMs = host.nowMs();
    if (timeMs < 0) {
      // Setting the clock back removes keys, so that must be applied first.
      const proposed = core.propose(EntryKind.Command, encodeCommand({ kind: 'clock' }, timeMs));
      if ('index' in proposed) clock.appended(timeMs, proposed.term);
      return false;
    }
    const awaited = Math.max(core.commitIndex, this.awaitedTerm === core.term ? this.awaitedIndex : 0);
    if (store.lastApplied < Math.max(awaited, core.lastLogIndex - FOLLOWED_ENTRIES_MAX)) return false;
    if (this.turnEndMs === null || nowMs < this.turnEndMs) return true;
    turns.wake();
    return false;
  }

  private awaitsReplies(write: WriteBatch): boolean {
    const { core, host, store, turns } = this.parts;
    if (this.slow?.write !== write)
      this.slow = this.isSlow(write) ? { write, index: core.lastLogIndex, mayRun: false } : null;
    const { slow } = this;
    if (slow === null || slow.mayRun) return false;
    // Replies leave at the end of the present input.
    if (store.lastApplied >= Math.min(slow.index, core.lastLogIndex))
      host.defer(() => {
        slow.mayRun = true;
        turns.wake();
      });
    return true;
  }

  private isSlow(write: WriteBatch): boolean {
    const { interpreter } = this.parts.host;
    return (
      Boolean(interpreter?.slowScripts?.size) &&
      hasSlowScript(decodeCommand(write.payload).command, interpreter)
    );
  }

  private prepare(interpreter: Interpreter, from: number, timeMs: number, isOutOfMemory: boolean): void {
    const { core, host, store } = this.parts;
    const writes = this.batch.slice(from);
    this.slow = null;
    try {
      interpreter.withinTime(() => {
        const speculation = this.speculation?.canContinue(core, store.lastApplied, writes)
          ? this.speculation
          : new Speculation(store.appliedKeys, store.lastApplied, store.timeMs, host.random);
        this.speculation = speculation;
        this.prepared.clear();
        this.running = null;
        if (speculation.followLog(core)) this.runAll(interpreter, speculation, writes, timeMs, isOutOfMemory);
      });
    } catch (thrown) {
      // Whatever went wrong, only the speculation has seen it.
      const outcome =
        thrown instanceof ScriptAborted ? thrown.reply : requestFailed(host.log, 'EVAL', thrown);
      const write = this.running;
      this.running = null;
      this.speculation = null;
      if (write !== null)
        this.prepared.set(write, { index: core.lastLogIndex + 1 + writes.indexOf(write), outcome });
    }
    if (this.prepared.size > 0) this.findLate(writes);
    else {
      this.awaitedIndex = core.lastLogIndex;
      this.awaitedTerm = core.term;
    }
  }

  private findLate(writes: readonly WriteBatch[]): void {
    const { host, turns } = this.parts;
    if (this.turnEndMs === null || host.nowMs() < this.turnEndMs) return;
    this.firstLate = writes[writes.findLastIndex((write) => this.prepared.has(write)) + 1];
    if (this.firstLate !== undefined) turns.wake();
  }

  /** It may be stopped midway, so it changes nothing but `prepared`, `running` and `turnEndMs`. */
  private runAll(
    interpreter: Interpreter,
    speculation: Speculation,
    writes: readonly WriteBatch[],
    timeMs: number,
    isOutOfMemory: boolean,
  ): void {
    const { host, shard } = this.parts;
    const conditions = { shard, interpreter, isOutOfMemory, keepsEvaluated: true };
    // If catching up with the log counted, a long backlog would leave time for only one script in each turn.
    this.turnEndMs ??= host.nowMs() + TURN_MS;
    const last = writes.findLastIndex(({ payload }) => encodesScripts(payload));
    for (const write of writes.slice(0, last + 1)) {
      if (encodesScripts(write.payload)) {
        if (write !== writes[0] && this.isSlow(write)) return;
        this.running = write;
        const outcome = speculation.run(write.payload, timeMs, conditions, write.waiters.clientNode);
        this.prepared.set(write, { index: speculation.index, outcome });
        this.running = null;
      } else if (isOutOfMemory || !speculation.follow(write.payload, timeMs)) return;
      if (speculation.bytes > TURN_BYTES || host.nowMs() >= this.turnEndMs) return;
    }
  }
}
