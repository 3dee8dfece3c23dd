/**
 * An entry has the time of its leader's clock, which `fault clock` makes wrong. The log does not show by how much, so a leader notes that
 * beside it. Users name points by the machine's clock, and the past converts the times of entries with these notes.
 *
 * Only the times of entries are converted. The expiry times of keys stay as the wrong clock has set them.
 */
import { attempt } from '../../base/errors/user-error.js';

/** In a node's data folder: a JSON array of `ClockNote`s, oldest first. Only the past reads it, so it is expendable. */
export const CLOCK_NOTES_FILE = 'clock-notes.json';

/** How wrong the clock was for the entries of `term` after `afterIndex`, until the next note of that term. */
export interface ClockNote {
  readonly term: number;
  readonly afterIndex: number;
  /** When it was noted, by the machine's clock, and how far the node's clock was ahead of that then. */
  readonly atMs: number;
  readonly aheadMs: number;
  /** 1 is the right speed. */
  readonly rate: number;
}

/** Text that is damaged has no notes. */
export function parseClockNotes(text: string): readonly ClockNote[] {
  const isNote = (note: Partial<ClockNote> | null): boolean =>
    [note?.term, note?.afterIndex, note?.atMs, note?.aheadMs, note?.rate].every(Number.isFinite);
  return attempt(() => JSON.parse(text).filter(isNote)) ?? [];
}

/** The time by the machine's clock at which an entry got the time `stampMs`. `notes` are those of its term. */
export function machineTimeOf(notes: readonly ClockNote[], index: number, stampMs: number): number {
  const note = notes.findLast(({ afterIndex }) => afterIndex < index);
  return note === undefined
    ? stampMs
    : Math.round(note.atMs + (stampMs - note.atMs - note.aheadMs) / note.rate);
}
