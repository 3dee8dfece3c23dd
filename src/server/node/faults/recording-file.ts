/** The file in which this process notes the requests of one run, within limits; see `contracts/recording/recording.ts`. */

import { closeSync, openSync, writeSync } from 'node:fs';
import {
  COUNTS_BYTES,
  encodeCounts,
  FAILURE_MARK,
  kindOfRequest,
  type Limit,
  type Note,
  type SentRequest,
  type TrafficCounts,
} from '../../../contracts/recording/recording.js';
import type { Recording } from '../../redis/host.js';

/** A client in an endless loop must not fill the disk. Beyond either of these, only the first requests of each kind are noted. */
const FRUGAL_REQUESTS = 20_000;
const FRUGAL_BYTES = 48 * 1024 * 1024;
const FRUGAL_KIND_REQUESTS = 100;
const FILE_BYTES_MAX = 64 * 1024 * 1024;

interface Kind {
  noted: number;
  /** The number of its last noted request; null once no more are noted. */
  last: number | null;
}

/** Writes at once, so that a kill loses nothing. All methods throw the errors of the file system. */
export class RecordingFile implements Recording {
  private readonly descriptor: number;
  private readonly kinds = new Map<string, Kind>();
  private bytes = COUNTS_BYTES;
  private requests = 0;
  private readonly reached = new Set<Limit>();

  constructor(
    file: string,
    private readonly frugalRequests = FRUGAL_REQUESTS,
  ) {
    this.descriptor = openSync(file, 'w', 0o600);
    this.writeCounts({ commands: 0, connections: 0 });
  }

  get hasRoom(): boolean {
    return this.bytes < FILE_BYTES_MAX;
  }

  writeCounts(counts: TrafficCounts): void {
    writeSync(this.descriptor, encodeCounts(counts), 0);
  }

  add(request: Omit<SentRequest, 'digest'>, digest: () => string): number | null {
    const name = kindOfRequest(request);
    const kind = this.kinds.get(name) ?? { noted: 0, last: null };
    const isFrugal = this.requests >= this.frugalRequests || this.bytes >= FRUGAL_BYTES;
    if (!this.hasRoom || (isFrugal && kind.noted >= FRUGAL_KIND_REQUESTS)) {
      this.noteLimit('requests');
      if (kind.last !== null) this.write({ type: 'enough', number: kind.last });
      kind.last = null;
      return null;
    }
    this.requests += 1;
    this.kinds.set(name, { noted: kind.noted + 1, last: this.requests });
    this.write({ type: 'sent', number: this.requests, request: { ...request, digest: digest() } });
    return this.requests;
  }

  noteLimit(limit: Limit): void {
    if (!this.reached.has(limit)) this.write({ type: 'limit', limit });
    this.reached.add(limit);
  }

  write(note: Note): void {
    const line = Buffer.from(`${JSON.stringify(note)}\n`);
    try {
      // A disk that fills up takes a part of the line, and fails only at the next write.
      for (let done = 0; done < line.length;)
        done += writeSync(this.descriptor, line, done, line.length - done, this.bytes + done);
      this.bytes += line.length;
    } catch (error) {
      writeSync(this.descriptor, FAILURE_MARK.text, FAILURE_MARK.offset);
      throw error;
    }
  }

  close(): void {
    closeSync(this.descriptor);
  }
}
