/**
 * The messages that one replica of a shard has applied and that no mark covers yet. Every replica keeps them, so they outlive the leader. One
 * that cannot vouch for all messages after the mark reports a gap instead of skipping them.
 */

import type { LogIndex } from '../../../../../protocols/consensus/types.js';
import { type SingleCommand, singleCommand } from '../../../../store/command.js';
import type { Audience, Publication } from '../../../../store/publication.js';
import type { LogPosition } from '../../../../wal/log/log-checks.js';
import type { Host } from '../../../contract/host.js';
import { hasTimedOut } from '../../../contract/timeouts.js';
import { Queue } from '../../../shared/queue.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import { covers, type Mark, REPORT_GAP } from './relay-marks.js';

/** The approximate memory of a message besides its texts. */
const MESSAGE_BYTES = 128;

interface KeptEntry extends LogPosition {
  /** Whether this process has appended it. */
  readonly isOwn: boolean;
  readonly keptMs: number;
  readonly commands: SingleCommand[];
  bytes: number;
}

/** What a shard adds to a transaction of the metadata group. */
export interface Relayed {
  readonly commands: readonly SingleCommand[];
  readonly bytes: number;
  readonly mark: Mark;
}

export class Outbox implements Audience {
  bytes = 0;
  private readonly entries = new Queue<KeptEntry>();
  /** Nothing is known of the messages up to this entry, because it came in a snapshot or was given up. */
  private unknownThrough: LogIndex = 0;
  private unknownSinceMs = 0;

  /** `graceMs` is how long another replica is given to do better. `grown` is called after each new message. */
  constructor(
    protected readonly engine: Pick<RaftEngine, 'core' | 'isApplyingOwnEntry' | 'store'>,
    private readonly host: Pick<Host, 'nowMs' | 'timeouts'>,
    private readonly graceMs: number,
    private readonly grown: () => void,
  ) {
    this.missed();
  }

  get hasOwnMessages(): boolean {
    return this.entries.first?.isOwn === true;
  }

  deliver({ channel, isSharded, payload }: Publication): void {
    const { engine, entries } = this;
    const index = engine.store.lastApplied + 1;
    if (index <= this.unknownThrough) return;
    let entry = entries.size === 0 ? undefined : entries.at(entries.size - 1);
    if (entry?.index !== index) {
      const [term, isOwn] = [engine.core.termAt(index) ?? 0, engine.isApplyingOwnEntry];
      entry = { index, term, isOwn, keptMs: this.host.nowMs(), commands: [], bytes: 0 };
      entries.push(entry);
    }
    const bytes = MESSAGE_BYTES + channel.length + payload.length;
    entry.commands.push(singleCommand([isSharded ? 'SPUBLISH' : 'PUBLISH', channel, payload]));
    entry.bytes += bytes;
    this.bytes += bytes;
    this.grown();
  }

  /** Gives up all messages so far. */
  missed(): void {
    this.entries.clear();
    this.bytes = 0;
    this.unknownThrough = this.engine.store.lastPublished;
    this.unknownSinceMs = this.host.nowMs();
  }

  /** Drops the messages that are relayed. */
  trim(mark: Mark): void {
    const { entries } = this;
    for (let first = entries.first; first !== undefined && covers(mark, first); first = entries.first) {
      this.bytes -= first.bytes;
      entries.shift();
    }
  }

  /** What this replica should send after `mark`, to which it must be trimmed. It is `waiting` if that depends on time, and null if it has nothing. */
  next(mark: Mark, bytesMax: number): Relayed | 'waiting' | null {
    const { first } = this.entries;
    const isLeader = this.engine.core.role === 'leader';
    if (mark.index < this.unknownThrough) return this.gap(mark, this.unknownSinceMs);
    if (first === undefined) return this.needsNewMark(mark) ? this.skip(mark, this.applied, []) : null;
    if (!isUnsent(first, mark)) return isLeader ? this.gap(mark, first.keptMs) : null;
    const isDue = first.isOwn || isLeader || this.isOverdue(first.keptMs);
    return (isDue && this.batch(mark, bytesMax)) || 'waiting';
  }

  /** An entry is never divided, so the first one may exceed `bytesMax`. Null if that is still being applied. */
  private batch(mark: Mark, bytesMax: number): Relayed | null {
    const taken: KeptEntry[] = [];
    let bytes = 0;
    for (let entry = this.entries.first; entry !== undefined; entry = this.entries.at(taken.length)) {
      const isTooLong = taken.length > 0 && bytes + entry.bytes > bytesMax;
      if (isTooLong || entry.index > this.engine.store.lastApplied || !isUnsent(entry, mark)) break;
      taken.push(entry);
      bytes += entry.bytes;
    }
    const last = taken.at(-1);
    if (last === undefined) return null;
    const commands = taken.flatMap((entry) => entry.commands);
    return { commands, bytes, mark: { term: last.term, index: last.index, markingTerm: last.term } };
  }

  /** A replica that starts from a snapshot knows nothing of the messages in it, so the mark must pass each snapshot. It must also follow a log that has shrunk. */
  private needsNewMark(mark: Mark): boolean {
    const { core, store } = this.engine;
    return (core.snapshotIndex > mark.index || store.lastApplied < mark.index) && !covers(mark, this.applied);
  }

  /**
   * Skips the messages that are in doubt, and keeps the later ones. A shard without a mark has usually just been upgraded or recovered. It
   * reports its gap at once, while there are still few subscribers to close.
   */
  private gap(mark: Mark, sinceMs: number): Relayed | 'waiting' {
    if (mark.index > 0 && !this.isOverdue(sinceMs)) return 'waiting';
    for (let at = 0, entry = this.entries.first; entry !== undefined; entry = this.entries.at(++at))
      if (isUnsent(entry, mark))
        return this.skip(mark, { term: entry.term, index: entry.index - 1 }, [REPORT_GAP]);
    return this.skip(mark, this.applied, [REPORT_GAP]);
  }

  private skip({ markingTerm }: Mark, through: LogPosition, commands: readonly SingleCommand[]): Relayed {
    return { commands, bytes: 0, mark: { ...through, markingTerm } };
  }

  private get applied(): LogPosition {
    const { core, store } = this.engine;
    return { index: store.lastApplied, term: core.termAt(store.lastApplied) ?? 0 };
  }

  private isOverdue(sinceMs: number): boolean {
    return hasTimedOut(this.host, sinceMs, this.graceMs);
  }
}

/** Whether it is certain that no leader has relayed the entry without setting a mark. */
function isUnsent({ isOwn, term }: KeptEntry, mark: Mark): boolean {
  return isOwn || term === mark.markingTerm;
}
