/**
 * A long string whose content never changes. A write makes another one, which shares all pages that it did not touch. So
 * snapshots, scripts, paused reads and the history for watchers keep the value that they saw, without a copy.
 */

import { copyBytes } from '../../../base/bytes/copy-bytes.js';
import { countStep } from '../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { type ByteRange, copyRange } from './key-bytes.js';
import type { Patch } from './patch.js';

export const STRING_PAGE_BYTES = 4096;
const CHILDREN = 16;
/** What each child of the root covers. The root has as many children as it needs. */
const TOP_SPAN = STRING_PAGE_BYTES * CHILDREN * CHILDREN;
/** About what the objects on the path to a page take. */
const PATH_BYTES = 1024;
/** About what a string takes that shares all its pages, with its origin. */
const OWN_BYTES = 256;
const ZEROS = Buffer.alloc(0);

/** A radix tree. A buffer may stand for a whole subtree. Missing children, and all after the end of a buffer, are zeros. */
type Tree = Buffer | (Tree | undefined)[];

/** The string from which another was made. It has only numbers, so that old strings can be freed. */
interface Origin {
  readonly id: number;
  /** About how much memory that string does not share with the new one. */
  readonly replacedBytes: number;
}

let lastId = 0;

export class LongString {
  private constructor(
    /** If it is a buffer, and there is no patch, it has exactly the bytes of the string. */
    private root: Tree,
    readonly length: number,
    public origin: Origin | null = null,
    /** Strings with the same id share all their memory. */
    public id: number = ++lastId,
    /** The writes that are not in the pages yet. */
    public patch: Patch | null = null,
  ) {}

  static copyOf(value: BinaryString | ByteRange): LongString {
    countStep(pagesIn(value.length));
    const bytes = Buffer.allocUnsafeSlow(value.length);
    if (typeof value === 'string') bytes.write(value, 0, value.length, 'latin1');
    else copyRange(value, bytes, 0);
    return new LongString(bytes, value.length);
  }

  /** The caller must not change the bytes afterwards. */
  static takeOver(bytes: Buffer): LongString {
    return new LongString(bytes, bytes.length);
  }

  /** All bytes, which must not be changed. The buffer replaces the pages, so only the first call after a write copies. */
  join(): Buffer {
    if (this.patch === null && !Array.isArray(this.root)) return this.root;
    const bytes = this.copyOut(0, Buffer.allocUnsafeSlow(this.length));
    this.id = ++lastId;
    this.origin = null;
    this.root = bytes;
    this.patch = null;
    return bytes;
  }

  /** The same string, which goes on sharing its pages when this one is joined. */
  share(): LongString {
    return new LongString(this.root, this.length, this.origin, this.id, this.patch);
  }

  /** As for a text, but neither position may be negative. */
  slice(start: number, end: number = this.length): BinaryString {
    const length = Math.min(end, this.length) - start;
    if (length <= 0) return '';
    countStep(pagesIn(length));
    if (this.patch === null && !Array.isArray(this.root))
      return this.root.toString('latin1', start, start + length);
    return this.copyOut(start, Buffer.allocUnsafe(length)).toString('latin1');
  }

  /** Zero after the end. */
  byteAt(index: number): number {
    const patched = this.patch?.byteAt(index);
    if (patched !== undefined) return patched;
    let tree = this.root;
    let at = index;
    for (let span = TOP_SPAN; Array.isArray(tree); span /= CHILDREN) {
      tree = tree[Math.floor(at / span)] ?? ZEROS;
      at %= span;
    }
    return tree[at] ?? 0;
  }

  /** Fills `target` with the bytes from `start` on, and with zeros after the end. Returns it. */
  copyOut(start: number, target: Buffer): Buffer {
    countStep(pagesIn(target.length));
    copyTree(this.root, TOP_SPAN, start, target.fill(0));
    this.patch?.applyTo(start, target);
    return target;
  }

  /** `patch` continues the list of this string. The new length must not be smaller. */
  withPatch(patch: Patch, length: number): LongString {
    // The new patches count already, since nothing is replaced before they move into pages.
    const replacedBytes = OWN_BYTES + patch.bytes - (this.patch?.bytes ?? 0);
    return new LongString(this.root, length, { id: this.id, replacedBytes }, ++lastId, patch);
  }

  /** Takes over at least one page, each by its offset. They must include what the patches wrote. The new length must not be smaller. */
  withPages(pages: ReadonlyMap<number, Buffer>, length: number): LongString {
    let { root } = this;
    for (const [offset, page] of pages) root = withPage(root, TOP_SPAN, offset, page);
    const replacedBytes = Math.min(pages.size * STRING_PAGE_BYTES, this.length) + pages.size * PATH_BYTES;
    return new LongString(root, length, { id: this.id, replacedBytes });
  }
}

function pagesIn(bytes: number): number {
  return Math.ceil(bytes / STRING_PAGE_BYTES);
}

/** `span` is what each child covers. `start` is where the target begins within the tree, and negative if it begins earlier. */
function copyTree(tree: Tree, span: number, start: number, target: Buffer): void {
  const from = Math.max(start, 0);
  const end = start + target.length;
  if (Array.isArray(tree)) {
    for (let child = Math.floor(from / span); child < tree.length && child * span < end; child += 1)
      copyTree(tree[child] ?? ZEROS, span / CHILDREN, start - child * span, target);
  } else if (from < tree.length) copyBytes(tree, from, Math.min(end, tree.length), target, from - start);
}

function withPage(tree: Tree, span: number, offset: number, page: Buffer): Tree {
  if (span < STRING_PAGE_BYTES) return page;
  const children = Array.isArray(tree) ? tree.slice() : split(tree, span);
  const child = Math.floor(offset / span);
  children[child] = withPage(children[child] ?? ZEROS, span / CHILDREN, offset % span, page);
  return children;
}

function split(bytes: Buffer, span: number): Tree[] {
  const children: Tree[] = [];
  for (let at = 0; at < bytes.length; at += span) children.push(bytes.subarray(at, at + span));
  return children;
}
