/** When entries were written, by the machine's clock, and whether a time names one of them beyond doubt. */
import { type ClockNote, machineTimeOf } from '../../contracts/past/clock-notes.js';
import { EntryKind } from '../../protocols/consensus/types.js';
import { commandTime } from '../store/codec/command-codec.js';
import type { LogTail } from './node-files.js';

/** Smaller steps of a clock come from rounding, or from its usual corrections. */
const STEP_MS_MIN = 50;

/** The revisions between which the keys of a time are. */
export interface Doubt {
  readonly earliest: number;
  readonly latest: number;
}

export class EntryTimes {
  private readonly notesByTerm = new Map<number, ClockNote[]>();

  constructor(notes: readonly ClockNote[]) {
    for (const note of notes)
      this.notesByTerm.set(note.term, [...(this.notesByTerm.get(note.term) ?? []), note]);
  }

  /** Null for an entry without a command, or one that the log does not have. */
  at(log: LogTail, index: number): number | null {
    const entry = log.entries.get(index - log.firstIndex);
    if (entry?.kind !== EntryKind.Command) return null;
    const stampMs = Math.abs(commandTime(entry.bytes, entry.end - entry.dataBytes));
    const notes = this.notesByTerm.get(entry.term);
    return notes === undefined ? stampMs : machineTimeOf(notes, index, stampMs);
  }

  /**
   * Null if the keys at `timeMs` are certainly those of `found`, the last entry up to `newest` that is not later. A clock, such as that of
   * the machine, can step without a note. It shows as an entry that is older than one before it, or as one
   * from the future. Neither says when it was really written.
   */
  doubtAbout(log: LogTail, found: number, newest: number, timeMs: number, nowMs: number): Doubt | null {
    const futureMs = nowMs + STEP_MS_MIN;
    let latest = found;
    for (let index = found + 1; index <= newest; index += 1) {
      const entryMs = this.at(log, index);
      if (entryMs === null) continue;
      if (entryMs <= futureMs) break;
      latest = index;
    }
    let earliest = found;
    let highestMs = 0;
    let firstLater = Number.POSITIVE_INFINITY;
    for (let index = log.firstIndex; index <= found; index += 1) {
      const entryMs = this.at(log, index);
      if (entryMs === null || entryMs > futureMs) continue;
      if (entryMs > timeMs + STEP_MS_MIN) firstLater = Math.min(firstLater, index);
      earliest = entryMs < highestMs - STEP_MS_MIN ? Math.min(earliest, index - 1, firstLater - 1) : found;
      highestMs = Math.max(highestMs, entryMs);
    }
    return earliest === latest ? null : { earliest, latest };
  }
}
