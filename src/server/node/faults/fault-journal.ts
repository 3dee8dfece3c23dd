/** This node's access to the journal of one fault; see `contracts/faults/journal.ts`. */
import { closeSync, existsSync, mkdirSync, openSync, readSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { decodeRecords, encodeRecord, type JournalRecord } from '../../../contracts/faults/journal.js';
import type { NodeLog } from '../node-log.js';

const LINE_FEED = 10;
/** More than any record has. */
const chunk = Buffer.allocUnsafeSlow(64 * 1024);

/** All methods are synchronous, so that a request is decided in its turn. After an error of the disk they do nothing. */
export class FaultJournal {
  private descriptor: number | null = null;
  private readBytes = 0;
  private isClosed = false;

  /** `seen` gets every record once, of all nodes, in the order of the file. */
  constructor(
    private readonly file: string,
    private readonly log: NodeLog,
    private readonly seen: (record: JournalRecord) => void,
  ) {}

  /** When it returns, `seen` has got the record and all before it. */
  append(record: JournalRecord): void {
    this.access((descriptor) => writeSync(descriptor, encodeRecord(record)));
    this.catchUp();
  }

  /** Reads what the nodes have appended since the last call. */
  catchUp(): void {
    this.access((descriptor) => {
      for (;;) {
        const bytes = chunk.subarray(0, readSync(descriptor, chunk, 0, chunk.length, this.readBytes));
        const end = bytes.lastIndexOf(LINE_FEED) + 1;
        this.readBytes += end;
        for (const record of decodeRecords(bytes.toString('utf8', 0, end))) this.seen(record);
        if (end === 0 || bytes.length < chunk.length) return;
      }
    });
  }

  close(): void {
    if (this.descriptor !== null) closeSync(this.descriptor);
    this.descriptor = null;
    this.isClosed = true;
  }

  private access(action: (descriptor: number) => void): void {
    if (this.isClosed) return;
    try {
      this.descriptor ??= this.open();
      action(this.descriptor);
    } catch (error) {
      this.log.warn({ err: error, file: this.file }, 'could not use the journal of an injected fault');
      this.close();
    }
  }

  private open(): number {
    const folder = dirname(this.file);
    // Another node may create the folder at the same moment. That of a deleted cluster must not come back.
    if (existsSync(dirname(folder))) mkdirSync(folder, { recursive: true, mode: 0o700 });
    return openSync(this.file, 'a+', 0o600);
  }
}
