/** The file in which this process notes the requests of one run, within limits; see `contracts/recording/recording.ts`. */
import { closeSync, openSync, writeSync } from 'node:fs';
import {
  COUNTS_BYTES,
  encodeCounts,
  kindOfRequest,
  type Note,
  type SentRequest,
  type TrafficCounts,
} from '../../../../contracts/recording/recording.js';

const KINDS_MAX = 5000;
const KIND_REQUESTS_MAX = 1000;
/** Beyond this size, only the first request of each kind is noted. */
const FRUGAL_BYTES = 4 * 1024 * 1024;
const FILE_BYTES_MAX = 8 * 1024 * 1024;

interface Kind {
  noted: number;
  /** The number of its last noted request; null once no more are noted. */
  last: number | null;
}

/** Writes at once, so that a kill loses nothing. All methods throw the errors of the file system. */
export class RecordingFile {
  private readonly descriptor: number;
  private readonly kinds = new Map<string, Kind>();
  private bytes = COUNTS_BYTES;
  private requests = 0;
  private isFull = false;

  constructor(file: string) {
    this.descriptor = openSync(file, 'w', 0o600);
    this.writeCounts({ commands: 0, connections: 0 });
  }

  get hasRoom(): boolean {
    return this.bytes < FILE_BYTES_MAX;
  }

  writeCounts(counts: TrafficCounts): void {
    writeSync(this.descriptor, encodeCounts(counts), 0);
  }

  /** Returns the number of the request; null if it was left out. `digest` is called only for one that is noted. */
  add(request: Omit<SentRequest, 'digest'>, digest: () => string): number | null {
    const name = kindOfRequest(request);
    const kind = this.kinds.get(name) ?? { noted: 0, last: null };
    if (kind.noted === 0 && (this.kinds.size === KINDS_MAX || !this.hasRoom)) {
      if (!this.isFull) this.write({ type: 'full' });
      this.isFull = true;
      return null;
    }
    if (kind.noted >= (this.bytes < FRUGAL_BYTES ? KIND_REQUESTS_MAX : 1)) {
      if (kind.last !== null) this.write({ type: 'enough', number: kind.last });
      kind.last = null;
      return null;
    }
    this.requests += 1;
    this.kinds.set(name, { noted: kind.noted + 1, last: this.requests });
    this.write({ type: 'sent', number: this.requests, request: { ...request, digest: digest() } });
    return this.requests;
  }

  write(note: Note): void {
    this.bytes += writeSync(this.descriptor, `${JSON.stringify(note)}\n`, this.bytes);
  }

  close(): void {
    closeSync(this.descriptor);
  }
}
