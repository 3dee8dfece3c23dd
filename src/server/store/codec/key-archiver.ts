/** Turns keys of any engine into the pieces of a backup. A collection may take many pieces. */

import { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import { flatReply } from '../../../base/resp/flat-reply.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import { type Reading, readParts } from '../../../contracts/archive/collection-parts.js';
import {
  type ArchivedKey,
  type ArchivedPiece,
  endsKey,
  writeRecord,
} from '../../../contracts/archive/record.js';
import { hasFieldTimes, ownExpiry } from '../commands/hashes/field-times.js';
import { FetchedKeysMachine } from '../fetched-keys.js';
import { typeName } from '../keyspace/key-record.js';
import { type Keys, NO_KEYS } from '../keyspace/keys.js';
import { SingleRecord } from '../keyspace/single-record.js';

/** Collections cost more for each byte than strings. This keeps a piece of them within a few milliseconds. */
const PIECE_BYTES = 64 * 1024;
const PIECE_COLLECTIONS_MAX = 256;
/** Later than every delivery of a stream's entry, so that the time of each follows exactly from how long it is idle. */
const STREAM_READING_MS = 2 ** 48;

interface Waiting {
  readonly key: BinaryString;
  readonly keys: Keys;
  readonly reading: Reading;
  readonly readingMs: number;
}

export class KeyArchiver {
  /** Whole strings may be written here directly while the archiver is idle. Count them in `keyCount`. */
  readonly output = new OutputBuffer();
  keyCount = 0;
  private readonly machine = new FetchedKeysMachine(() => 0);
  /** The last one is being read. */
  private readonly waiting: Waiting[] = [];
  private failure: ErrorReply | null = null;

  /** Whether all keys are in the pieces that were taken. */
  get isIdle(): boolean {
    return this.waiting.length === 0;
  }

  /**
   * Add keys only if the archiver was idle after the last piece: nothing may come between two parts of a collection. Fields that are due at
   * `nowMs` are left out.
   */
  add(database: number, key: BinaryString, record: SingleRecord, nowMs = 0): void {
    const head = { database, key, expiresAtMs: ownExpiry(record) };
    const type = typeName(record.encoding);
    if (type === 'string') this.write({ ...head, value: record.value });
    else {
      const lasting = new SingleRecord(record.content, record.encoding, null);
      const keys = { ...NO_KEYS, find: () => lasting };
      const readingMs = type === 'stream' ? STREAM_READING_MS : nowMs;
      const reading = readParts(head, type, () => readingMs, hasFieldTimes(record));
      this.waiting.push({ key, keys, reading, readingMs });
    }
  }

  /** The next piece, which may be empty. An error is final. */
  take(): ArchivedPiece | ErrorReply {
    const bytesMax = this.output.length + PIECE_BYTES;
    for (let left = PIECE_COLLECTIONS_MAX; left > 0 && this.output.length < bytesMax; left -= 1) {
      const next = this.waiting.at(-1);
      if (next === undefined || this.failure !== null) break;
      this.writePart(next);
    }
    const { keyCount } = this;
    this.keyCount = 0;
    return this.failure ?? { keyCount, bytes: Buffer.concat(this.output.take()) };
  }

  /** Frees the collections that were not read. */
  end(): void {
    this.waiting.length = 0;
  }

  private writePart({ key, keys, reading, readingMs }: Waiting): void {
    try {
      let step = reading.next(null);
      while (!step.done && 'command' in step.value)
        step = reading.next(this.run(step.value.command, keys, readingMs));
      const record = !step.done && 'record' in step.value ? step.value.record : null;
      if (record !== null) this.write(record);
      if (record === null || endsKey(record)) this.waiting.pop();
    } catch (error) {
      if (!(error instanceof ErrorReply)) throw error;
      this.failure = new ErrorReply(`ERR the key ${toPrintable(key)} cannot be copied: ${error.detail}`);
    }
  }

  private run(words: readonly BinaryString[], keys: Keys, nowMs: number): Reply {
    return flatReply(this.machine.run({ kind: 'single', database: 0, arguments: words }, keys, nowMs));
  }

  private write(record: ArchivedKey): void {
    writeRecord(this.output, record);
    if (endsKey(record)) this.keyCount += 1;
  }
}
