/**
 * The difference between two collections, as _splices_. A splice is three counts and some entries: the rank at which it applies, how many
 * entries it removes there, and the length of the packed entries that it inserts. Each rank counts after the splices before it.
 * Gateways store splices in etcd, so never change this layout.
 *
 * A collection shares all unchanged nodes with the one that it was forked from. Finding the difference therefore takes time only for the
 * pages that have changed, and commands need not record what they do.
 */
import { PayloadReader, TruncatedBytesError } from '../../../base/bytes/payload-reader.js';
import { PayloadWriter } from '../../../base/bytes/payload-writer.js';
import { countStep } from '../../../base/progress/work-meter.js';
import { Branch, type TreeNode } from './branch.js';
import type { Collection, ReadonlyCollection } from './collection.js';
import { checkEntry, countEntries, readKey, readValue, skipEntries } from './entry.js';
import { PAGE_BYTES } from './page.js';

const COUNTS_BYTES_MAX = 15;
/** The search for the next common entry remembers this many of each side. Missing one only makes a splice longer. */
const REMEMBERED_MAX = 4096;

/** Pieces of the splices that turn `before` into `after`, apart from the layout. They share memory with `after`, which must not change. */
export function splicesBetween(
  before: ReadonlyCollection | null,
  after: ReadonlyCollection,
): readonly Uint8Array[] {
  const difference = new Difference();
  difference.compareNodes(before === null ? [] : [before.tree], [after.tree]);
  return difference.pieces;
}

/** Applies the whole splices at the beginning of `bytes`, and returns the rest. Throws `MalformedBytesError`. */
export function applySplices(collection: Collection, bytes: Buffer): Buffer {
  const reader = new PayloadReader(bytes);
  while (reader.position < bytes.length) {
    const { position } = reader;
    const splice = readSplice(reader);
    if (splice === null) return bytes.subarray(position);
    const { rank, removed, start } = splice;
    if (rank + removed > collection.size) reader.fail('a splice is outside its collection');
    if (removed > 0) collection.removeRange(rank, rank + removed);
    insert(collection, rank, bytes, start, reader.position);
  }
  return bytes.subarray(bytes.length);
}

/** Null if the bytes end within it. */
function readSplice(reader: PayloadReader): { rank: number; removed: number; start: number } | null {
  try {
    return { rank: reader.readCount(), removed: reader.readCount(), start: reader.pass(reader.readCount()) };
  } catch (error) {
    if (error instanceof TruncatedBytesError) return null;
    throw error;
  }
}

function insert(collection: Collection, first: number, bytes: Buffer, start: number, end: number): void {
  if (first === collection.size && end - start >= PAGE_BYTES / 4) {
    collection.appendPacked(bytes.subarray(start, end));
    return;
  }
  const reader = new PayloadReader(bytes, start, end);
  for (let rank = first; reader.position < end; rank += 1) {
    const { position } = reader;
    checkEntry(reader);
    collection.insertAt(rank, readKey(bytes, position), readValue(bytes, position));
  }
}

class Difference {
  readonly pieces: Uint8Array[] = [];
  /** The entries before this rank are those of the later collection already. */
  private rank = 0;

  /** No change reorders nodes, so the shared ones divide both lists into gaps that belong together. */
  compareNodes(olds: readonly TreeNode[], news: readonly TreeNode[]): void {
    const shared = new Set(olds);
    let oldStart = 0;
    let newStart = 0;
    news.forEach((node, at) => {
      const oldAt = shared.has(node) ? olds.indexOf(node, oldStart) : -1;
      if (oldAt < 0) return;
      if (oldAt > oldStart || at > newStart)
        this.compareGap(olds.slice(oldStart, oldAt), news.slice(newStart, at));
      this.rank += node.size;
      oldStart = oldAt + 1;
      newStart = at + 1;
    });
    this.compareGap(olds.slice(oldStart), news.slice(newStart));
  }

  private compareGap(olds: readonly TreeNode[], news: readonly TreeNode[]): void {
    const height = Math.max(heightOf(olds[0]), heightOf(news[0]));
    if (olds.length === 0 || news.length === 0) {
      this.splice(
        olds.reduce((sum, { size }) => sum + size, 0),
        Buffer.alloc(0),
        0,
      );
      for (const node of news) for (const page of node.pages()) this.splice(0, page.entries, page.size);
    } else if (height > 0) this.compareNodes(below(olds, height), below(news, height));
    else this.compareEntries(entriesOf(olds), entriesOf(news));
  }

  private compareEntries(olds: Buffer, news: Buffer): void {
    for (let from = 0, to = 0; from < olds.length || to < news.length;) {
      const equalEnd = to + equalLength(olds, from, news, to);
      while (to < equalEnd) {
        const next = skipEntries(news, to, 1);
        if (next > equalEnd) break;
        from += next - to;
        to = next;
        this.rank += 1;
      }
      const [oldEnd, newEnd] = nextCommonEntry(olds, from, news, to);
      this.splice(
        countEntries(olds, from, oldEnd),
        news.subarray(to, newEnd),
        countEntries(news, to, newEnd),
      );
      from = oldEnd;
      to = newEnd;
    }
  }

  private splice(removed: number, entries: Buffer, inserted: number): void {
    if (removed === 0 && inserted === 0) return;
    countStep();
    const counts = new PayloadWriter(COUNTS_BYTES_MAX);
    for (const count of [this.rank, removed, entries.length]) counts.writeCount(count);
    this.pieces.push(counts.take(), entries);
    this.rank += inserted;
  }
}

function heightOf(node: TreeNode | undefined): number {
  return node instanceof Branch ? 1 + heightOf(node.child(0)) : 0;
}

/** The nodes all have the same height. If it is this one, their children take their place. */
function below(nodes: readonly TreeNode[], height: number): readonly TreeNode[] {
  return heightOf(nodes[0]) < height ? nodes : nodes.flatMap((node) => (node as Branch).children);
}

function entriesOf(pages: readonly TreeNode[]): Buffer {
  const buffers = pages.map(({ first }) => first.entries);
  return buffers.length === 1 ? (buffers[0] as Buffer) : Buffer.concat(buffers);
}

function equalLength(olds: Buffer, from: number, news: Buffer, to: number): number {
  const lengthMax = Math.min(olds.length - from, news.length - to);
  if (olds.compare(news, to, to + lengthMax, from, from + lengthMax) === 0) return lengthMax;
  let length = 0;
  while (olds[from + length] === news[to + length]) length += 1;
  return length;
}

/** The offsets of the nearest entry that both sides have, or else their ends. */
function nextCommonEntry(olds: Buffer, from: number, news: Buffer, to: number): readonly [number, number] {
  if (from === olds.length || to === news.length) return [olds.length, news.length];
  const [oldOffsets, newOffsets] = [new Map<string, number>(), new Map<string, number>()];
  const visit = (bytes: Buffer, at: number, offsets: Map<string, number>): string => {
    const entry = bytes.toString('latin1', at, skipEntries(bytes, at, 1));
    if (offsets.size < REMEMBERED_MAX && !offsets.has(entry)) offsets.set(entry, at);
    return entry;
  };
  for (let oldAt = from, newAt = to; oldAt < olds.length || newAt < news.length; countStep()) {
    const oldEntry = oldAt < olds.length ? visit(olds, oldAt, oldOffsets) : '';
    const newEntry = newAt < news.length ? visit(news, newAt, newOffsets) : '';
    const [inNew, inOld] = [newOffsets.get(oldEntry), oldOffsets.get(newEntry)];
    if (inNew !== undefined) return [oldAt, inNew];
    if (inOld !== undefined) return [inOld, newAt];
    oldAt += oldEntry.length;
    newAt += newEntry.length;
  }
  return [olds.length, news.length];
}
