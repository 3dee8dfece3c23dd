/** The values of a group's keys, and a working copy that a single operation reads and writes. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { Collection, CollectionType, ValueTable } from './value-table.js';

/** Null: the key does not exist. Equal values are identical. */
export type Value = BinaryString | Collection | null;

/** The value of each key in the group, indexed by key number. */
export type KeyState = readonly Value[];

/** Ends a command that finds another type of value than it needs. One instance, since the search throws it often. */
export const WRONG_TYPE = new Error('wrong type');

/** Copies the state on the first change, so an operation without effect returns the original object. */
export class Values {
  private state: KeyState = [];
  private copy: Value[] | null = null;
  private choices: readonly number[] = [];
  /** The number of options at each call of `choose` since the start. */
  readonly options: number[] = [];

  constructor(
    private readonly numberOf: ReadonlyMap<BinaryString, number>,
    private readonly table: ValueTable,
  ) {}

  /** `choices` are the results of `choose`, in turn; 0 after their end. */
  start(state: KeyState, choices: readonly number[] = []): void {
    this.state = state;
    this.copy = null;
    this.choices = choices;
    if (this.options.length > 0) this.options.length = 0;
  }

  end(): KeyState {
    return this.copy ?? this.state;
  }

  /** A number below `count`, where the store is free to choose. */
  choose(count: number): number {
    this.options.push(count);
    return this.choices[this.options.length - 1] ?? 0;
  }

  /** A value of any type. */
  find(key: BinaryString): Value {
    return (this.copy ?? this.state)[this.numberOf.get(key) ?? -1] ?? null;
  }

  /** Throws `WRONG_TYPE` for a collection. */
  read(key: BinaryString): BinaryString | null {
    const value = this.find(key);
    if (value !== null && typeof value !== 'string') throw WRONG_TYPE;
    return value;
  }

  /** None if the key does not exist. Throws `WRONG_TYPE` if it has another type. */
  items(key: BinaryString, type: CollectionType): readonly BinaryString[] {
    const value = this.find(key);
    if (value === null) return [];
    if (typeof value === 'string' || value.type !== type) throw WRONG_TYPE;
    return value.items;
  }

  /** Null removes the key. */
  write(key: BinaryString, value: Value): void {
    if (this.find(key) === value) return;
    this.copy ??= [...this.state];
    this.copy[this.numberOf.get(key) ?? -1] = value;
  }

  /** A collection without items does not exist. */
  writeItems(key: BinaryString, type: CollectionType, items: readonly BinaryString[]): void {
    this.write(key, items.length === 0 ? null : this.table.collection(type, items));
  }
}
