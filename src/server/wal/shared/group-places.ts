/** Where in the shared log the entries of one group are. Plain numbers, because there is a place for each of its appends. */
import type { LogIndex } from '../../../protocols/consensus/types.js';

/** A part of the shared log. It has the entries of the group from `firstIndex` up to where the next place begins. */
export interface Place {
  readonly firstIndex: LogIndex;
  /** The entry of the shared log, and the offset of the part within its data. */
  readonly sharedIndex: LogIndex;
  readonly offset: number;
}

const STRIDE = 3;

export class GroupPlaces {
  private readonly numbers: number[] = [];
  private lastIndex: LogIndex = 0;

  /** Null if the group needs nothing of the shared log. */
  get oldest(): Place | null {
    return this.numbers.length === 0 ? null : this.at(0);
  }

  /** The entries from `place.firstIndex` to `lastIndex` replace those that were there. */
  add({ firstIndex, offset, sharedIndex }: Place, lastIndex: LogIndex): void {
    const { numbers } = this;
    while ((numbers.at(-STRIDE) ?? 0) >= firstIndex) numbers.length -= STRIDE;
    numbers.push(firstIndex, sharedIndex, offset);
    this.lastIndex = lastIndex;
  }

  clear(): void {
    this.numbers.length = 0;
  }

  /** Forgets the places that have nothing beyond `index`. */
  release(index: LogIndex): void {
    if (index >= this.lastIndex) this.clear();
    else this.numbers.splice(0, Math.max(this.positionOf(index + 1), 0) * STRIDE);
  }

  /** The place of an entry, and the last entry there that was not replaced later; null if it is released. */
  find(index: LogIndex): (Place & { readonly lastIndex: LogIndex }) | null {
    const position = this.positionOf(index);
    if (position < 0 || index > this.lastIndex) return null;
    const next = this.numbers[(position + 1) * STRIDE];
    return { ...this.at(position), lastIndex: next === undefined ? this.lastIndex : next - 1 };
  }

  /** Of the last place that begins at or before `index`; -1 if there is none. */
  private positionOf(index: LogIndex): number {
    let low = 0;
    let high = this.numbers.length / STRIDE;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.numbers[middle * STRIDE] ?? 0) <= index) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  private at(position: number): Place {
    const [firstIndex = 0, sharedIndex = 0, offset = 0] = this.numbers.slice(
      position * STRIDE,
      (position + 1) * STRIDE,
    );
    return { firstIndex, sharedIndex, offset };
  }
}
