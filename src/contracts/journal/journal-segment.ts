/** Finds and reads the current segment of a journal, for nodes and tools alike; see `contracts/faults/journal.ts`. */
import { closeSync, constants, openSync, readdirSync, readSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { tryParseJson } from '../../base/text/json.js';
import type { JournalRecord } from '../faults/journal.js';
import { JournalSummary, type StrikeChoice } from '../faults/journal-summary.js';
import { FORMATS } from '../versions/formats.js';

const LINE_FEED = 10;
/** More than any record has. */
const chunk = Buffer.allocUnsafeSlow(64 * 1024);
/** More than any summary has. */
const SUMMARY_BYTES_MAX = 4 * 1024 * 1024;
const OPEN_ATTEMPTS_MAX = 100;

/** `journal` is the path or the name of the first segment. */
export function segmentFile(journal: string, number: number): string {
  return number === 0 ? journal : `${journal}.${FORMATS.faultJournal.version}.${number}`;
}

/** Null for a file of another journal. A draft has the number of the segment that it is to become. */
export function segmentNumberOf(journal: string, name: string): number | null {
  const first = basename(journal);
  if (name === first) return 0;
  const prefix = segmentFile(first, 1).slice(0, -1);
  return name.startsWith(prefix) ? Number.parseInt(name.slice(prefix.length), 10) || null : null;
}

export function newestSegment(journal: string): number {
  return readdirSync(dirname(journal)).reduce((newest, name) => {
    const number = segmentNumberOf(journal, name) ?? 0;
    return name === segmentFile(basename(journal), number) ? Math.max(newest, number) : newest;
  }, 0);
}

/** Its methods throw the errors of the file system. */
export class JournalSegment {
  /** Of the whole journal, as far as it has been read. */
  summary: JournalSummary;
  isSealed = false;
  /** How much has been read after the summary. */
  recordBytes = 0;
  private summaryBytes = 0;

  private constructor(
    readonly descriptor: number,
    readonly number: number,
    private readonly choice: StrikeChoice | null,
  ) {
    this.summary = new JournalSummary(choice);
  }

  static openNewest(journal: string, use: 'read' | 'append', choice: StrikeChoice | null): JournalSegment {
    for (let attempt = 0; attempt < OPEN_ATTEMPTS_MAX; attempt += 1) {
      const number = newestSegment(journal);
      const appending = constants.O_RDWR | constants.O_APPEND | (number === 0 ? constants.O_CREAT : 0);
      try {
        const descriptor = openSync(segmentFile(journal, number), use === 'read' ? 'r' : appending, 0o600);
        // A node that was paused may have created a deleted segment again. A newer one exists in that case.
        if (newestSegment(journal) === number) return new JournalSegment(descriptor, number, choice);
        closeSync(descriptor);
      } catch (error) {
        if (newestSegment(journal) === number) throw error;
      }
    }
    throw new Error(`The segments of ${journal} change faster than they can be opened.`);
  }

  /**
   * Adds the new records to the summary, up to a seal, and skips damaged lines. If one of the records is by `writer`, it returns the
   * result of `JournalSummary.add` for that one; otherwise null.
   */
  read(writer: string | null = null): boolean | null {
    if (this.number > 0 && this.summaryBytes === 0) this.readSummary();
    let own: boolean | null = null;
    for (let isFull = true; isFull && !this.isSealed;) {
      const length = readSync(this.descriptor, chunk, 0, chunk.length, this.summaryBytes + this.recordBytes);
      isFull = length === chunk.length;
      const end = chunk.subarray(0, length).lastIndexOf(LINE_FEED) + 1;
      this.recordBytes += end === 0 && isFull ? length : end;
      for (const line of chunk.toString('utf8', 0, end).split('\n')) own = this.add(line, writer) ?? own;
    }
    return own;
  }

  close(): void {
    closeSync(this.descriptor);
  }

  private readSummary(): void {
    const room = Buffer.allocUnsafeSlow(SUMMARY_BYTES_MAX);
    const bytes = room.subarray(0, readSync(this.descriptor, room, 0, room.length, 0));
    this.summaryBytes = bytes.indexOf(LINE_FEED) + 1 || bytes.length;
    this.summary = JournalSummary.decode(bytes.toString('utf8', 0, this.summaryBytes), this.choice);
  }

  private add(line: string, writer: string | null): boolean | null {
    if (this.isSealed || !line.startsWith('{') || !line.endsWith('}')) return null;
    const record: JournalRecord & { readonly writer?: string } = Object(tryParseJson(line));
    this.isSealed = record.type === 'seal';
    const isStruck = this.summary.add(record);
    return record.writer === writer ? isStruck : null;
  }
}
