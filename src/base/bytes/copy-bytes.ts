/** Copies a range of bytes in the cheapest way for its length. */

/** Up to this length, copying bytes one by one beats making a view of them. */
export const SHORT_COPY_BYTES_MAX = 48;

export function copyBytes(
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  to: number,
): void {
  if (end - start > SHORT_COPY_BYTES_MAX) target.set(viewOf(source, start, end), to);
  else for (let at = start; at < end; at += 1) target[to + at - start] = source[at] as number;
}

/** Like `subarray`, which for a Buffer takes twice as long, because it makes another Buffer. */
function viewOf(bytes: Uint8Array, start: number, end: number): Uint8Array {
  if (end - start === bytes.length) return bytes;
  return new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start);
}
