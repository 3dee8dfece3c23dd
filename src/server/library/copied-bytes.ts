/** Recognizes bytes in the forms that JSON and `structuredClone` give them. */

/** `instanceof` would reject the values of another realm, as under Jest. */
export function isBytes(value: unknown): value is Uint8Array {
  return Object.prototype.toString.call(value) === '[object Uint8Array]';
}

/** A Buffer, as most programs have proposed one, unless there is none, as in a browser. */
export function copyBytes(bytes: Uint8Array | readonly number[]): Uint8Array {
  return typeof Buffer === 'undefined' ? new Uint8Array(bytes) : Buffer.from(bytes);
}

/** Null if `value` is neither bytes, nor what JSON makes of a Buffer or a Uint8Array. */
export function restoreBytes(value: unknown): Uint8Array | null {
  if (isBytes(value)) return value;
  if (Object.prototype.toString.call(value) !== '[object Object]') return null;
  const fields = value as {
    readonly type?: unknown;
    readonly data?: unknown;
    readonly [at: number]: unknown;
  };
  const items = fields.type === 'Buffer' ? fields.data : Object.keys(fields).map((_, at) => fields[at]);
  return Array.isArray(items) && items.every(isByte) ? copyBytes(items) : null;
}

function isByte(value: unknown): boolean {
  return typeof value === 'number' && (value & 0xff) === value;
}
