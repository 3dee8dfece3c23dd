/**
 * The hashes that have expiring fields, by when the first of these is due, and then by name, so that all replicas sweep them in the same
 * order. It follows from the records, and is never stored. Collections keep it outside JavaScript's heap.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { Collection } from '../collections/collection.js';
import { readTime, sortableTime, TIME_BYTES } from '../commands/hashes/field-times.js';

const ONLY_BY_FIELDS = 'f';

export class FieldSchedule {
  /** Infinity if it is empty. */
  nextMs: number = Number.POSITIVE_INFINITY;
  /** How many of the hashes end with their last field, and have no expiry time of their own. */
  onlyByFieldsCount = 0;
  private readonly byName = new Collection();
  private readonly byTime = new Collection();

  get size(): number {
    return this.byName.size;
  }

  /** The hash that is due at `nextMs`. */
  get first(): BinaryString {
    return this.byTime.keyAt(0).slice(TIME_BYTES);
  }

  get last(): BinaryString {
    return this.byTime.keyAt(this.size - 1).slice(TIME_BYTES);
  }

  isDue(name: BinaryString, nowMs: number): boolean {
    const entry = this.nextMs <= nowMs ? this.byName.get(name) : null;
    return entry !== null && readTime(entry) <= nowMs;
  }

  set(name: BinaryString, dueMs: number, endsOnlyByFields = false): void {
    const time = sortableTime(dueMs);
    const entry = endsOnlyByFields ? time + ONLY_BY_FIELDS : time;
    if (this.byName.get(name) === entry) return;
    this.delete(name);
    this.byName.set(name, entry);
    this.byTime.set(time + name, '');
    if (endsOnlyByFields) this.onlyByFieldsCount += 1;
    this.nextMs = Math.min(this.nextMs, dueMs);
  }

  delete(name: BinaryString): void {
    const entry = this.byName.get(name);
    if (entry === null) return;
    this.byName.delete(name);
    this.byTime.delete(entry.slice(0, TIME_BYTES) + name);
    if (entry.length > TIME_BYTES) this.onlyByFieldsCount -= 1;
    this.nextMs = this.size === 0 ? Number.POSITIVE_INFINITY : readTime(this.byTime.keyAt(0));
  }
}
