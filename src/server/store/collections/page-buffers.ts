/**
 * The buffers of pages. A page outgrows its buffer several times before it is split, and the buffer is old by then, so only a full
 * garbage collection would free it. Therefore buffers come in a few sizes, and the next page that needs one takes it over.
 */

/** The sizes are the first multiples of this, up to the size of a page. */
const STEP_BYTES = 512;
const SIZES = 8;
/** Pages give up each size about as often as they need it, so a few are enough. */
const FREE_PER_SIZE_MAX = 16;

/** By their size in steps, from one on. */
const free: readonly Buffer[][] = Array.from({ length: SIZES }, () => []);

/** A buffer with any content, of the first size that has at least this many bytes. */
export function takeBuffer(bytesMin: number): Buffer {
  const steps = Math.ceil(bytesMin / STEP_BYTES);
  return free[steps - 1]?.pop() ?? Buffer.allocUnsafeSlow(steps * STEP_BYTES);
}

/** No one may use the buffer any more, or a view of it. */
export function releaseBuffer(buffer: Buffer): void {
  const buffers = buffer.length % STEP_BYTES === 0 ? free[buffer.length / STEP_BYTES - 1] : undefined;
  if (buffers !== undefined && buffers.length < FREE_PER_SIZE_MAX) buffers.push(buffer);
}
