/**
 * The latest short writes to a long string, newest first. Copying a page for each would cost more than the rest of its command, most of all
 * in the garbage collector. So they wait here until enough have come together. Like its string, a list of patches never changes.
 */
import type { BinaryString } from '../../../base/resp/reply.js';

/** About what a patch takes besides its text. */
export const PATCH_BYTES = 64;
/** A list is on JavaScript's heap, and each read of its string passes it. */
export const PATCHES_BYTES_MAX = 1024;

export class Patch {
  /** The memory of this patch and all older ones. */
  readonly bytes: number;

  constructor(
    readonly offset: number,
    readonly text: BinaryString,
    readonly older: Patch | null,
  ) {
    this.bytes = PATCH_BYTES + text.length + (older?.bytes ?? 0);
  }

  /** Undefined if no patch has written the byte. */
  byteAt(index: number): number | undefined {
    for (let patch: Patch | null = this; patch !== null; patch = patch.older) {
      const at = index - patch.offset;
      if (at >= 0 && at < patch.text.length) return patch.text.charCodeAt(at);
    }
    return undefined;
  }

  /** `target` has the bytes of the string from `start` on. */
  applyTo(start: number, target: Buffer): void {
    const { offset, older, text } = this;
    older?.applyTo(start, target);
    const end = Math.min(offset + text.length, start + target.length);
    for (let at = Math.max(offset, start); at < end; at += 1)
      target[at - start] = text.charCodeAt(at - offset);
  }
}
