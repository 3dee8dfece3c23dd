/**
 * Fingerprints of keys, and a digest of many that does not depend on their order. A field that expires has a fingerprint of its own, and is
 * no part of its key's. Otherwise a hash would seem changed whenever a field expires between two readings.
 */

import { hash } from 'node:crypto';
import {
  type CollectionType,
  type Element,
  packElement,
  unpackElements,
} from '../../../contracts/archive/elements.js';
import { fieldExpiry } from '../../../contracts/archive/expiring-fields.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';

/** 64 bits of a SHA-256 of everything that is copied of a key. */
export interface Fingerprint {
  readonly low: number;
  readonly high: number;
}

export interface FieldFingerprint extends Fingerprint {
  /** The field ends then, by its own time or with its key. */
  readonly expiresAtMs: number;
}

const NO_FIELDS: readonly FieldFingerprint[] = [];

/** The fingerprints of a record's fields that expire. */
export function fieldFingerprints({
  database,
  expiresAtMs,
  key,
  part,
  value,
}: ArchivedKey): readonly FieldFingerprint[] {
  if (!part?.hasFieldTimes) return NO_FIELDS;
  return unpackElements('hash', value)
    .filter((element) => Number.isFinite(fieldExpiry(element)))
    .map((element) => ({
      ...hashOf(`field ${database} ${packElement([key, ...element])}`),
      expiresAtMs: Math.min(fieldExpiry(element), expiresAtMs ?? Number.POSITIVE_INFINITY),
    }));
}

/** Of a string. */
export function fingerprintOf({ database, expiresAtMs, key, value }: ArchivedKey): Fingerprint {
  // The length keeps the key and the value apart.
  return hashOf(`${database} ${expiresAtMs} ${key.length} ${key}${value}`);
}

/** That of a collection depends neither on where its parts are cut, nor on the order in which a scan finds its elements. */
export class Fingerprinter {
  private elements = new KeyDigest();
  private lastElementMs = 0;

  /** When the key of the record that was just added ends, by its own time or with its last field. That may be never. */
  endOf({ expiresAtMs, part }: ArchivedKey): number {
    const ownMs = expiresAtMs ?? Number.POSITIVE_INFINITY;
    return part === undefined ? ownMs : Math.min(ownMs, this.lastElementMs);
  }

  /** Call it with the records in their order. Null until the last part of a key. */
  add(record: ArchivedKey): Fingerprint | null {
    const { database, expiresAtMs, key, part, value } = record;
    if (part === undefined) return fingerprintOf(record);
    if (part.isFirst) {
      this.elements = new KeyDigest();
      this.lastElementMs = 0;
    }
    const { elements } = this;
    for (const element of unpackElements(part.type, value)) {
      const timeMs = part.hasFieldTimes ? fieldExpiry(element) : Number.POSITIVE_INFINITY;
      this.lastElementMs = Math.max(this.lastElementMs, timeMs);
      if (!Number.isFinite(timeMs)) elements.add(hashOf(comparedText(part.type, element, elements.keys)));
    }
    if (!part.isLast) return null;
    return hashOf(`${part.type} ${database} ${expiresAtMs} ${elements.keys} ${elements.text} ${key}`);
  }
}

/** The time of a delivery is left out: Redis reports it only relative to its own clock. */
function comparedText(type: CollectionType, element: Element, position: number): string {
  if (type === 'list') return `${position} ${element[0]}`;
  return packElement(type === 'stream' && element[0] === 'pending' ? element.slice(0, -1) : element);
}

function hashOf(text: string): Fingerprint {
  const bytes = hash('sha256', text, 'binary');
  return { low: wordAt(bytes, 0), high: wordAt(bytes, 4) };
}

/** A buffer for each hash would take three times as long. */
function wordAt(bytes: string, at: number): number {
  const upper = bytes.charCodeAt(at) * 256 + bytes.charCodeAt(at + 1);
  return upper * 65_536 + bytes.charCodeAt(at + 2) * 256 + bytes.charCodeAt(at + 3);
}

/** Adds fingerprints up, so any order gives the same digest. */
export class KeyDigest {
  private count = 0;
  private low = 0;
  private high = 0;

  get keys(): number {
    return this.count;
  }

  /** A field counts as 0 keys. */
  add({ high, low }: Fingerprint, keys = 1): void {
    this.count += keys;
    this.low = (this.low + low) >>> 0;
    this.high = (this.high + high) >>> 0;
  }

  remove({ high, low }: Fingerprint, keys = 1): void {
    this.count -= keys;
    this.low = (this.low - low) >>> 0;
    this.high = (this.high - high) >>> 0;
  }

  equals(other: KeyDigest): boolean {
    return this.count === other.count && this.text === other.text;
  }

  /** 16 hexadecimal digits. */
  get text(): string {
    return [this.high, this.low].map((word) => word.toString(16).padStart(8, '0')).join('');
  }
}
