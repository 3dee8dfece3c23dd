/** This node's access to the journal of one fault; see `contracts/faults/journal.ts`. */

import { randomBytes } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readdirSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Log } from '../../../base/host/log.js';
import { encodeRecord, type JournalRecord } from '../../../contracts/faults/journal.js';
import { JournalSummary, type StrikeChoice } from '../../../contracts/faults/journal-summary.js';
import {
  JournalSegment,
  newestSegment,
  segmentFile,
  segmentNumberOf,
} from '../../../contracts/journal/journal-segment.js';
import type { Journal } from '../../redis/host.js';

/** A node that has had no clients reads this much in one turn. */
const RECORD_BYTES_MAX = 1024 * 1024;
const APPEND_ATTEMPTS_MAX = 100;

interface JournalOptions {
  /** See `JOURNALS_FOLDER`. */
  readonly journalsFolder: string;
  readonly log: Pick<Log, 'warn'>;
}

/** After an error of the disk, its methods do nothing. */
export class FaultJournal implements Journal {
  summary: JournalSummary;
  private readonly file: string;
  private readonly writer = randomBytes(6).toString('hex');
  private segment: JournalSegment | null = null;
  private isClosed = false;

  /** Reads the journal at once: a long one of version 1 then delays the start of a node, and not its heartbeats. */
  constructor(
    readonly name: string,
    private readonly choice: StrikeChoice | null,
    private readonly options: JournalOptions,
  ) {
    this.file = join(options.journalsFolder, name);
    this.summary = new JournalSummary(choice);
    this.catchUp();
  }

  append(record: JournalRecord): boolean {
    return this.access(() => {
      for (let attempt = 0; attempt < APPEND_ATTEMPTS_MAX; attempt += 1) {
        const segment = this.current();
        const isStruck = this.write(segment, record);
        if (isStruck !== null) return isStruck;
        // The record came after a seal, or the file is damaged. What this node has read so far is still right.
        if (segment.isSealed) continue;
        this.write(segment, { type: 'seal' });
        segment.isSealed = true;
      }
      throw new Error('The journal does not keep its records.');
    });
  }

  catchUp(): void {
    this.access(() => {
      this.segment?.read();
      this.current();
      return true;
    });
  }

  close(): void {
    this.leaveSegment();
    this.isClosed = true;
  }

  private access(action: () => boolean): boolean {
    if (this.isClosed) return false;
    try {
      return action();
    } catch (error) {
      this.options.log.warn(
        { err: error, file: this.file },
        'could not use the journal of an injected fault',
      );
      this.close();
      return false;
    }
  }

  private write(segment: JournalSegment, record: JournalRecord): boolean | null {
    writeSync(segment.descriptor, encodeRecord(record, this.writer));
    const own = segment.read(this.writer);
    this.summary = segment.summary;
    return own;
  }

  /** The segment to append to, as far as this node has read. */
  private current(): JournalSegment {
    for (;;) {
      const segment = this.segment ?? this.open();
      this.summary = segment.summary;
      if (!segment.isSealed && segment.recordBytes >= RECORD_BYTES_MAX) this.write(segment, { type: 'seal' });
      if (!segment.isSealed) return segment;
      this.create(segment.number + 1);
      this.leaveSegment();
    }
  }

  private open(): JournalSegment {
    const folder = this.options.journalsFolder;
    // Another node may create the folder at the same moment. That of a deleted cluster must not come back.
    if (existsSync(dirname(folder))) mkdirSync(folder, { recursive: true, mode: 0o700 });
    const segment = JournalSegment.openNewest(this.file, 'append', this.choice);
    this.segment = segment;
    segment.read();
    for (const name of readdirSync(folder)) {
      const number = segmentNumberOf(this.file, name);
      if (number !== null && number < segment.number) rmSync(join(folder, name), { force: true });
    }
    return segment;
  }

  /** A link makes the segment appear with its whole summary, and fails if another node was faster. */
  private create(number: number): void {
    if (newestSegment(this.file) >= number) return;
    const file = segmentFile(this.file, number);
    const draft = `${file}.draft-${this.writer}`;
    try {
      writeFileSync(draft, this.summary.encode(), { mode: 0o600 });
      linkSync(draft, file);
    } catch (error) {
      if (newestSegment(this.file) < number) throw error;
    } finally {
      rmSync(draft, { force: true });
    }
  }

  private leaveSegment(): void {
    this.segment?.close();
    this.segment = null;
  }
}
