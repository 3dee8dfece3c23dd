/** Requests that are encoded once. Only the number of the key changes from one to the next. */

/** A key of a benchmark is this and a number. */
export const KEY_PREFIX = 'bench:0';
const KEY_DIGITS = 9;
export const KEY_BYTES = KEY_PREFIX.length + KEY_DIGITS;
/** All keys have a number below this. */
export const KEY_NUMBERS = 10 ** KEY_DIGITS;
/** For one benchmark. */
export const KEYS_MAX = 10_000_000;

const KEY_NAME = new RegExp(`^${KEY_PREFIX}(\\d{${KEY_DIGITS}})$`);
const FIRST_KEY = benchKey(0);
const ZERO = 0x30;

export class RequestTemplate {
  private readonly keyEnd: number;

  /** `encode` returns the request for a given key. */
  constructor(
    encode: (key: string) => Buffer,
    readonly bytes = encode(FIRST_KEY),
  ) {
    this.keyEnd = bytes.indexOf(FIRST_KEY) + KEY_BYTES;
  }

  /** Changes the bytes to the request for another key. */
  setKey(number: number): void {
    let rest = number;
    for (let at = this.keyEnd - 1; at >= this.keyEnd - KEY_DIGITS; at -= 1) {
      this.bytes[at] = ZERO + (rest % 10);
      rest = Math.floor(rest / 10);
    }
  }
}

export function benchKey(number: number): string {
  return KEY_PREFIX + String(number).padStart(KEY_DIGITS, '0');
}

/** Null unless the name has the form of a benchmark's key. */
export function numberOfKey(name: string): number | null {
  const digits = KEY_NAME.exec(name)?.[1];
  return digits === undefined ? null : Number(digits);
}

/** The value of every put. */
export function benchValue(bytes: number): string {
  return 'x'.repeat(bytes);
}
