/** Checks keys at run time, for callers without types. A number would be hashed as an empty array. */
import type { Key } from './placement.js';
import { RingError } from './ring-error.js';

/** Throws `BAD_KEY` unless the key is a string or bytes. */
export function checkKey(key: Key): Key {
  if (typeof key === 'string' || key instanceof Uint8Array) return key;
  // In the sandbox of a test runner, bytes may come from another realm.
  if (Object.prototype.toString.call(key) === '[object Uint8Array]') return key;
  throw new RingError('BAD_KEY', `Expected a key that is a string or a Uint8Array; got ${describe(key)}.`);
}

/** Describes a value of any type for an error message. Never throws. */
export function describe(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (Array.isArray(value)) return 'an array';
  if (typeof value === 'object') return 'an object';
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  return typeof value === 'function' ? 'a function' : String(value);
}
