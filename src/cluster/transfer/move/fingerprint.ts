/** Fingerprints of keys, and a digest of many that does not depend on their order. */
import { hash } from 'node:crypto';
import type { ArchivedKey } from '../../../contracts/archive/record.js';

/** 64 bits of a SHA-256 of everything that is copied of a key. */
export interface Fingerprint {
  readonly low: number;
  readonly high: number;
}

export function fingerprintOf({ database, expiresAtMs, key, value }: ArchivedKey): Fingerprint {
  // The length keeps the key and the value apart.
  const bytes = hash('sha256', `${database} ${expiresAtMs} ${key.length} ${key}${value}`, 'binary');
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

  add({ high, low }: Fingerprint): void {
    this.count += 1;
    this.low = (this.low + low) >>> 0;
    this.high = (this.high + high) >>> 0;
  }

  remove({ high, low }: Fingerprint): void {
    this.count -= 1;
    this.low = (this.low - low) >>> 0;
    this.high = (this.high - high) >>> 0;
  }

  /** 16 hexadecimal digits. */
  get text(): string {
    return [this.high, this.low].map((word) => word.toString(16).padStart(8, '0')).join('');
  }
}
