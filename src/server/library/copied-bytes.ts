/** Recognizes bytes in the forms that JSON and `structuredClone` give them. */
import { types } from 'node:util';

/** Null if `value` is neither bytes, nor what JSON makes of a Buffer or a Uint8Array. */
export function restoreBytes(value: unknown): Uint8Array | null {
  // `instanceof` would reject the values of another realm, as under Jest.
  if (types.isUint8Array(value)) return value;
  if (Object.prototype.toString.call(value) !== '[object Object]') return null;
  const fields = value as {
    readonly type?: unknown;
    readonly data?: unknown;
    readonly [at: number]: unknown;
  };
  const items = fields.type === 'Buffer' ? fields.data : Object.keys(fields).map((_, at) => fields[at]);
  return Array.isArray(items) && items.every(isByte) ? Buffer.from(items) : null;
}

function isByte(value: unknown): boolean {
  return typeof value === 'number' && (value & 0xff) === value;
}
