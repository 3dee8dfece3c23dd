/** The values of a group's keys, and a working copy that a single operation reads and writes. */
import type { BinaryString } from '../../../base/resp/reply.js';

/** The value of each key in the group, indexed by key number; null if the key does not exist. */
export type KeyState = readonly (BinaryString | null)[];

/** Copies the state on the first change, so an operation without effect returns the original object. */
export class Values {
  private state: KeyState = [];
  private copy: (BinaryString | null)[] | null = null;

  constructor(private readonly numberOf: ReadonlyMap<BinaryString, number>) {}

  start(state: KeyState): void {
    this.state = state;
    this.copy = null;
  }

  end(): KeyState {
    return this.copy ?? this.state;
  }

  read(key: BinaryString): BinaryString | null {
    return (this.copy ?? this.state)[this.numberOf.get(key) ?? -1] ?? null;
  }

  /** Null removes the key. */
  write(key: BinaryString, value: BinaryString | null): void {
    if (this.read(key) === value) return;
    this.copy ??= [...this.state];
    this.copy[this.numberOf.get(key) ?? -1] = value;
  }
}
