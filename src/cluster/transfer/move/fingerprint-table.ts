/**
 * A set of fingerprints with the expiry times of their keys. It takes 20 to 43 bytes a key, in typed arrays: an object for
 * each of millions of keys would take ten times as much.
 */
import type { Fingerprint } from './fingerprint.js';

const SLOTS_MIN = 1024;
const FILLED_MAX = 0.75;
/** Instead of the expiry time of a slot. New arrays are free. */
const FREE = 0;
const TAKEN = -1;

export class FingerprintTable {
  private lows = new Uint32Array(SLOTS_MIN);
  private highs = new Uint32Array(SLOTS_MIN);
  /** Infinity: the key does not expire. */
  private expiries = new Float64Array(SLOTS_MIN);
  private filled = 0;
  private left = 0;

  /** Fingerprints that were added and not taken. */
  get size(): number {
    return this.left;
  }

  add({ high, low }: Fingerprint, expiresAtMs: number | null): void {
    if (this.filled >= this.expiries.length * FILLED_MAX) this.grow();
    this.insert(low, high, expiresAtMs ?? Number.POSITIVE_INFINITY);
    this.left += 1;
  }

  /** A table to take from without changing this one. They share memory, so nothing may be added to either afterwards. */
  fork(): FingerprintTable {
    const fork = Object.assign(new FingerprintTable(), this);
    fork.expiries = this.expiries.slice();
    return fork;
  }

  /** Removes a fingerprint. Returns whether it was there. */
  take({ high, low }: Fingerprint): boolean {
    const { expiries, highs, lows } = this;
    for (let at = low % expiries.length; expiries[at] !== FREE; at = (at + 1) % expiries.length) {
      if (lows[at] !== low || highs[at] !== high || expiries[at] === TAKEN) continue;
      expiries[at] = TAKEN;
      this.left -= 1;
      return true;
    }
    return false;
  }

  /** Removes the fingerprints of keys that have expired, and passes each to `use`. */
  takeExpired(nowMs: number, use: (fingerprint: Fingerprint) => void): void {
    for (const [at, expiresAtMs] of this.expiries.entries()) {
      if (expiresAtMs <= FREE || expiresAtMs > nowMs) continue;
      this.expiries[at] = TAKEN;
      this.left -= 1;
      use({ low: this.lows[at] ?? 0, high: this.highs[at] ?? 0 });
    }
  }

  private insert(low: number, high: number, expiry: number): void {
    const { expiries } = this;
    let at = low % expiries.length;
    while (expiries[at] !== FREE) at = (at + 1) % expiries.length;
    this.lows[at] = low;
    this.highs[at] = high;
    expiries[at] = expiry;
    this.filled += 1;
  }

  private grow(): void {
    const { expiries, highs, lows } = this;
    this.lows = new Uint32Array(2 * lows.length);
    this.highs = new Uint32Array(2 * highs.length);
    this.expiries = new Float64Array(2 * expiries.length);
    this.filled = 0;
    for (const [at, expiry] of expiries.entries()) {
      if (expiry > FREE) this.insert(lows[at] ?? 0, highs[at] ?? 0, expiry);
    }
  }
}
