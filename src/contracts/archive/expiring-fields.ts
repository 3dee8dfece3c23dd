/** The fields of archived hashes that expire. A copy may still have fields whose time has come, so whoever uses it leaves them out. */
import { type Element, packElement, unpackElements } from './elements.js';
import type { ArchivedKey } from './record.js';

/** The expiry time of a hash's element, which is infinite if it has none. */
export function fieldExpiry([, , time]: Element): number {
  return time === undefined ? Number.POSITIVE_INFINITY : Number(time);
}

/** Removes expired fields from consecutive records, and hashes that have no others. */
export class LiveFields {
  /** Whether a part of the present key has been passed on. */
  private hasBegun = false;

  constructor(private readonly onExpiredKey: () => void = () => undefined) {}

  filter<Key extends ArchivedKey>(records: readonly Key[], nowMs: number): readonly Key[] {
    return records.map((record) => this.livePart(record, nowMs)).filter((record) => record !== null);
  }

  private livePart<Key extends ArchivedKey>(record: Key, nowMs: number): Key | null {
    const { part } = record;
    if (part?.type !== 'hash') return record;
    const isFirst = part.isFirst || !this.hasBegun;
    const value = part.hasFieldTimes
      ? unpackElements('hash', record.value)
          .filter((element) => fieldExpiry(element) > nowMs)
          .map(packElement)
          .join('')
      : record.value;
    this.hasBegun = !isFirst || value !== '';
    if (this.hasBegun) return { ...record, value, part: { ...part, isFirst } };
    if (part.isLast) this.onExpiredKey();
    return null;
  }
}
