/** Numbers as C converts them on the 64-bit machines that Redis runs on. */

const INT64_LIMIT = 2 ** 63;

/** The cast `(long long)`. What does not fit gives the smallest integer, as on x86. */
export function toInt64(value: number): bigint {
  return Math.abs(value) < INT64_LIMIT ? BigInt(Math.trunc(value)) : -BigInt(INT64_LIMIT);
}

/** The bits of the cast `(unsigned long long)`. */
export function toUint64(value: number): bigint {
  if (value >= 2 * INT64_LIMIT) return 0n;
  return value >= INT64_LIMIT ? BigInt(value) : BigInt.asUintN(64, toInt64(value));
}
