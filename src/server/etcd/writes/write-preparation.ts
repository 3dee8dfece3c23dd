/** What a write may need before it can be sent: the keys that it depends on, proofs of their expiry, leases, and drafts of large changes. */

import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import { hasFieldTimes } from '../../store/commands/hashes/field-times.js';
import type { LocalScripts } from '../../store/commands/scripts/local-scripts.js';
import { DRAFT_LOST, expiryUnproven, TIME_UNPROVEN, writtenByOthers } from '../error-replies.js';
import { isDueBetween } from '../expiry/due-between.js';
import type { ExpiryClock } from '../expiry/expiry-clock.js';
import type { ExpiryLeases } from '../expiry/expiry-leases.js';
import { ROUNDING_MS } from '../expiry/expiry-verdict.js';
import type { OpenWrites } from '../expiry/open-writes.js';
import { ABSENT, type HeldKey, isSame } from '../keys/held-key.js';
import type { KeyCache } from '../keys/key-cache.js';
import type { KeyNames } from '../keys/key-names.js';
import { expiryOf } from '../keys/lease-ids.js';
import { ContentNeeded } from '../keys/parted-record.js';
import type { WantedDraft } from '../parts/drafts.js';
import type { LargeCollections } from '../parts/large-collections.js';
import type { TrialReader } from '../parts/trial-reader.js';
import type { LeaseWitness } from '../reads/lease-witness.js';
import { resultOf } from '../reads/range-pages.js';
import { TO_BE_DECIDED, Trial } from '../trial.js';
import { ScriptForecasts } from '../turns/script-forecasts.js';
import { type FieldClocks, mayHoldTimes } from './field-clocks.js';
import type { Place } from './pipeline.js';
import type { Write } from './write.js';
import type { WriteBatch } from './write-batch.js';
import { WriteTimes } from './write-times.js';

/** Each attempt may leave as much garbage as the write is large. */
const DRAFTINGS_MAX = 6;
/** etcd reports the rest of a lease in whole seconds, so a write that waits for a proof has to keep asking. */
const PROOF_POLL_MS = 50;
/** For the same reason, clocks that agree seem to lag by up to a second. The margin of a lease covers that much. */
const LAG_ERROR_MS = 1500;

export interface PreparationParts {
  readonly machine: LocalScripts;
  readonly names: KeyNames;
  readonly cache: KeyCache;
  readonly clock: ExpiryClock;
  readonly fieldClocks: FieldClocks;
  readonly open: Pick<OpenWrites, 'reachedMs' | 'sinceMs'>;
  readonly leases: ExpiryLeases;
  readonly witness: LeaseWitness;
  readonly reader: TrialReader;
  readonly large: LargeCollections;
  readonly host: Pick<Host, 'after' | 'log' | 'nowMs'>;
  readonly timeoutMs: number;
}

/** The queue that a write leaves meanwhile. */
export interface LeftQueue {
  /** Holds back other writes of the same keys until the returned function is called. */
  readonly hold: (write: Pick<Write, 'names'>) => () => void;
  /** Takes writes back. */
  readonly resume: (writes: readonly Write[]) => void;
  /** When the timeout of a write began. */
  readonly countedFrom: (write: Write) => number;
  /** Sends nothing for a moment. */
  readonly pause: () => void;
  /** Has it look at its writes again. */
  readonly wake: () => void;
}

export class WritePreparation {
  readonly times: WriteTimes;
  private readonly forecasts: ScriptForecasts;

  constructor(
    private readonly parts: PreparationParts,
    private readonly queue: LeftQueue,
  ) {
    this.times = new WriteTimes(parts.clock, parts.host);
    this.forecasts = new ScriptForecasts(parts.names);
  }

  /** Gives a new script the keys and the lease that it probably needs. */
  forecast(write: Write): void {
    const { command, place } = write;
    // The times of a connection's scripts must not go back.
    if (place?.previous?.hasTime === false) return;
    write.names = this.forecasts.namesOf(command);
    const ttlMs = this.forecasts.ttlMsOf(command);
    if (write.names.length === 0 || ttlMs === null) return;
    this.times.fix(write);
    const { leases } = this.parts;
    const { wallMs } = write.time;
    if (leases.find(wallMs + ttlMs) === undefined) leases.grant(wallMs + ttlMs, write.time, () => undefined);
  }

  /** Gets the keys and leases for a write that stays in the queue, behind another of its connection. Failures show when it is next. */
  lookAhead(write: Write, place: Place, batch: WriteBatch, busy: ReadonlySet<string>): void {
    const { cache, reader } = this.parts;
    if (this.times.renew(write, false)) write.trial = null;
    const trial = this.try(write, (name) => cache.find(name) ?? write.known.get(name));
    write.names = this.namesOf(write, trial);
    if (isCheckable(write, trial, batch) || write.names.some((name) => busy.has(name))) {
      this.grantAhead(write, trial);
      return;
    }
    const end = (): void => {
      place.isReading = false;
      this.queue.wake();
    };
    const cached = write.names.map((name) => [name, cache.find(name)] as const);
    place.isReading = true;
    reader.read(write.names, {
      run: (states) => this.try(write, (name) => states.get(name)),
      done: (last, states) => {
        write.known = states;
        // The keys are not held, so another write may have left a newer state in the cache.
        for (const [name, earlier] of cached) {
          const held = states.get(name);
          if (held !== undefined && cache.find(name) === earlier) cache.put(name, held);
        }
        this.grantAhead(write, last);
        end();
      },
      failed: end,
    });
  }

  /** Whether the trial has found something expired that this gateway's clock alone may not decide. */
  restsOnClock(trial: Trial): boolean {
    const { clock, fieldClocks } = this.parts;
    const { changes, looked, nowMs } = trial;
    return clock.unprovenIn(looked, nowMs, changes.size > 0).length > 0 || fieldClocks.isUnproven(trial);
  }

  /** Resolves to the error for the write, or to null. */
  private async confirm(write: Write, trial: Trial): Promise<ErrorReply | null> {
    const { clock, fieldClocks, host, witness } = this.parts;
    const { changes, looked, nowMs } = trial;
    const isWrite = changes.size > 0;
    const unproven = clock.unprovenIn(looked, nowMs, isWrite);
    const leftMs = await witness.confirm(unproven, isWrite);
    if (leftMs instanceof ErrorReply) return leftMs;
    if (leftMs === 0) {
      const failure = fieldClocks.isUnproven(trial) && (await resultOf(() => fieldClocks.read()));
      if (failure instanceof ErrorReply) return failure;
      return fieldClocks.isUnproven(trial) && !this.rest(write, fieldClocks.lagMs) ? TIME_UNPROVEN : null;
    }
    // A running gateway deletes a prolonged key at its time. Waiting for longer than that would only hold up the connection.
    const lastMs = unproven.reduce((last, { lease }) => Math.max(last, Number(expiryOf(lease))), 0);
    const sinceMs = leftMs > ROUNDING_MS ? host.nowMs() - (clock.nowMs() - lastMs) : undefined;
    return this.rest(write, leftMs, sinceMs) ? null : expiryUnproven(leftMs);
  }

  /** While a proof is pending, the write rests in the queue, where it holds no turn. Returns false if it has waited too long. */
  private rest(write: Write, leftMs: number, sinceMs: number = Number.POSITIVE_INFINITY): boolean {
    const { host, timeoutMs } = this.parts;
    // It must end before the queue's own timeout, whose error would blame etcd.
    if (hasTimedOut(host, Math.min(sinceMs, this.queue.countedFrom(write)), timeoutMs - 4 * PROOF_POLL_MS))
      return false;
    const awake = write.proof ?? 'awaited';
    write.proof = 'resting';
    host.after(Math.min(leftMs, PROOF_POLL_MS), () => {
      write.proof = awake;
      this.queue.wake();
    });
    return true;
  }

  /**
   * A time that `RENAME` or `COPY` takes from another key may be that of another clock, so the new lease must last as long as the former.
   * The time of a hash may be that of any of its fields, so its lease must last until the slowest clock has reached it.
   */
  grant(
    write: Write,
    { changes, looked }: Trial,
    timeMs: number,
    done: (refusal: ErrorReply | null) => void,
  ): void {
    const { clock, fieldClocks, leases } = this.parts;
    const isSource = (held: HeldKey): boolean => expiryOf(held.lease) === timeMs;
    const isOfFields = changes
      .values()
      .some((record) => record?.expiresAtMs === timeMs && hasFieldTimes(record));
    const behindMs = isOfFields ? Math.max(0, fieldClocks.lagMs - LAG_ERROR_MS) : 0;
    leases.grant(
      timeMs,
      { ...write.time, wallMs: write.time.wallMs - behindMs },
      done,
      clock.isShared ? undefined : looked.values().find(isSource)?.lease,
    );
  }

  /** The time of the write grows old only from when it has its leases. On a slow etcd, it would otherwise need new ones at once. */
  private grantAhead(write: Write, trial: Trial): void {
    if (this.parts.fieldClocks.isUnproven(trial)) return;
    for (const timeMs of this.missingLeases(trial)) {
      write.leaseWaits += 1;
      this.grant(write, trial, timeMs, () => {
        write.leaseWaits -= 1;
        write.time = { ...write.time, atMs: this.parts.host.nowMs() };
      });
    }
  }

  /** Runs a write on keys as `find` knows them, after the writes that `earlier` has. */
  try(write: Write, find: (name: string) => HeldKey | undefined, earlier?: WriteBatch): Trial {
    const trial = this.run(write, find, earlier);
    if (earlier === undefined) return trial;
    const isProven = write.proof === 'awaited' && !this.restsOnClock(trial);
    if (isProven) write.proof = 'obtained';
    // The wait for a proof must not use up the time to live of the write's own keys and fields.
    // At a later time, a busy hash needs a further proof, so it gets one only after a long wait.
    const hasWaited = isProven && this.parts.host.nowMs() - write.time.atMs > 2 * PROOF_POLL_MS;
    const isLate =
      isProven &&
      trial.changes.values().some((record) => record?.expiresAtMs || (hasWaited && mayHoldTimes(record)));
    if (!isLate && !this.isOvertaken(trial, earlier)) return trial;
    this.times.advance(write);
    return this.run(write, find, earlier);
  }

  /** Whether the trial finds something alive that an earlier write has seen expire. */
  private isOvertaken({ looked, nowMs }: Trial, earlier?: WriteBatch): boolean {
    const { clock, open } = this.parts;
    for (const [name, held] of looked) {
      const reachedMs = Math.max(open.reachedMs(name), earlier?.reachedMs(name) ?? 0);
      // After a step back of the clock, a new time would not help.
      if (isDueBetween(held, nowMs, reachedMs) && reachedMs <= clock.nowMs()) return true;
    }
    return false;
  }

  private run(write: Write, find: (name: string) => HeldKey | undefined, earlier?: WriteBatch): Trial {
    const { clock, host, machine, names } = this.parts;
    this.times.fix(write);
    const { command } = write;
    const findHeld = (name: string): HeldKey | undefined =>
      earlier?.find(name) ?? clock.view(name, find(name), write.time.wallMs);
    const held = write.trial !== null && stillHolds(write.trial, findHeld) ? write.trial : null;
    // Outside a batch, the reply may rest on a read alone. At a time after that read, a key that was renewed since would seem expired.
    const isRenewed = earlier !== undefined && this.times.renew(write, held !== null);
    if (held !== null && !isRenewed) return held;
    const startedMs = host.nowMs();
    const trial = new Trial(command, write.time.wallMs, machine, names, findHeld, host.log);
    trial.assumeMissing();
    if (write.turn !== 0) this.forecasts.learn(command, trial);
    write.trial = trial;
    this.times.noteTrial(write, host.nowMs() - startedMs);
    return trial;
  }

  /** The keys of a write. A trial that lacks a collection ends early, so the keys after that show only in a run that knows no key. */
  namesOf(write: Write, trial: Trial): readonly string[] {
    if (!(trial.reply instanceof ContentNeeded)) return trial.used;
    const others = write.names.length > 0 ? write.names : this.try(write, () => undefined).used;
    return [...new Set([trial.reply.record.name, ...trial.used, ...others])];
  }

  /**
   * The lease of a changed key that joins a batch; undefined if it has to be created. A key whose expiry time stays the same keeps
   * its lease, which may be that of another program.
   */
  leaseFor({ changes, looked, nowMs }: Trial, name: string): bigint | undefined {
    const expiresAtMs = changes.get(name)?.expiresAtMs ?? null;
    if (expiresAtMs === null) return 0n;
    const before = looked.get(name);
    return before?.record?.expiresAtMs === expiresAtMs
      ? before.lease
      : this.parts.leases.take(expiresAtMs, nowMs);
  }

  /** The expiry times for which the changes need new leases. */
  missingLeases(trial: Trial): readonly number[] {
    const times: number[] = [];
    if (trial.missing.size > 0) return times;
    for (const [name, record] of trial.changes) {
      const timeMs = record?.expiresAtMs ?? null;
      if (timeMs === null || trial.looked.get(name)?.record?.expiresAtMs === timeMs) continue;
      if (this.parts.leases.find(timeMs) === undefined) times.push(timeMs);
    }
    return times;
  }

  /** Then the write returns to the queue. */
  createLeases(write: Write, trial: Trial, needed: readonly number[]): void {
    const { leases } = this.parts;
    const release = this.queue.hold(write);
    write.leaseWaits += 1;
    if (write.place !== undefined) write.place.pipeline.round += 1;
    let left = needed.length;
    let refused: ErrorReply | null = null;
    const created = (refusal: ErrorReply | null): void => {
      refused ??= refusal;
      left -= 1;
      if (left > 0) return;
      release();
      if (refused !== null) {
        write.answer(refused);
        return;
      }
      if (needed.some((timeMs) => leases.find(timeMs) === undefined)) this.queue.pause();
      this.queue.resume([write]);
    };
    for (const timeMs of needed) this.grant(write, trial, timeMs, created);
  }

  /** Then the write returns to the queue. */
  async writeDrafts(write: Write, wanted: ReadonlyMap<string, WantedDraft>): Promise<void> {
    const release = this.queue.hold(write);
    const drafts = new Map(write.drafts);
    const startedMs = this.parts.host.nowMs();
    write.draftings += 1;
    const failure = await resultOf(async () => {
      if (write.draftings > DRAFTINGS_MAX) throw writtenByOthers();
      for (const [name, one] of wanted) drafts.set(name, await this.parts.large.drafts.write(one));
    });
    write.drafts = drafts;
    write.attemptMs += this.parts.host.nowMs() - startedMs;
    release();
    // A draft that a restore or a collector has taken is stored again.
    const isRepeated = failure === DRAFT_LOST && write.draftings < DRAFTINGS_MAX;
    if (failure instanceof ErrorReply && !isRepeated) write.answer(failure);
    else this.queue.resume([write]);
  }

  /** Then answers the write if it changes nothing, or returns it to the queue with what was read. */
  readKeys(write: Write): void {
    const release = this.queue.hold(write);
    const { sinceMs } = this.parts.open;
    // A script may turn to a key that it does not hold, and that another write is prolonging.
    const isDoubtful = ({ looked, nowMs }: Trial): boolean =>
      [...looked].some(([name, held]) => isDueBetween(held, sinceMs, nowMs) && !write.names.includes(name));
    const end = (reply?: Reply): void => {
      release();
      if (reply === undefined) this.queue.resume([write]);
      else write.answer(reply);
    };
    this.parts.reader.read(write.names, {
      run: (states) => this.try(write, (name) => states.get(name)),
      done: (trial, states) => {
        write.known = states;
        for (const name of new Set([...write.names, ...trial.used])) {
          const held = states.get(name);
          if (held !== undefined) this.parts.cache.put(name, held);
        }
        const isFinal = trial.changes.size === 0 && !isDoubtful(trial) && !this.isOvertaken(trial);
        const reply = isFinal ? trial.reply : undefined;
        if (this.restsOnClock(trial))
          void this.confirm(write, trial).then((refusal) => end(refusal ?? reply));
        else end(reply);
      },
      failed: end,
    });
  }
}

/** Whether the trial had all that it asked for, in a form that etcd can check. */
export function isCheckable(write: Write, trial: Trial, batch: WriteBatch): boolean {
  return trial.missing.size === 0 && !(trial.reply instanceof ContentNeeded) && batch.canCheck(write, trial);
}

/** Whether running the command again would be in vain. That saves time, and a draft fits only the result that it was made from. */
function stillHolds(trial: Trial, find: (name: string) => HeldKey | undefined): boolean {
  if (trial.missing.size > 0 || trial.followsOthers || trial.reply instanceof ErrorReply) return false;
  for (const name of trial.changes.keys()) if (find(name)?.modRevision === TO_BE_DECIDED) return false;
  // etcd compares the keys of a write, so they may be guessed. An answer without a change needs all of them read.
  const unknown = trial.changes.size > 0 ? ABSENT : undefined;
  for (const [name, held] of trial.looked) {
    const now = find(name) ?? unknown;
    if (now !== held && !(isSame(held, now) && held.record?.expiresAtMs === now?.record?.expiresAtMs))
      return false;
  }
  return true;
}
