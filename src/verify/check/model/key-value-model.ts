/**
 * The model: the responses of a store with a few keys when operations run one after another. It shares no
 * code with the real store, so that the two cannot share a bug. Left out on purpose: keys that expire.
 */
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { CommandWords } from '../history.js';
import type { CommandModel } from './command-model.js';
import { type KeyState, Values } from './values.js';

/** A command with its model. */
export interface ModelledCommand {
  readonly words: CommandWords;
  readonly model: CommandModel;
}

/** A single command, or several that are applied atomically. */
export interface Action {
  readonly isTransaction: boolean;
  readonly commands: readonly ModelledCommand[];
}

export interface Step {
  /** The identical object as the input state if nothing changed. */
  readonly state: KeyState;
  readonly reply: Reply;
}

export class KeyValueModel {
  private readonly values: Values;
  /** A small number for each value, so that states are cheap to compare. */
  private readonly nameOf = new Map<BinaryString | null, number>();

  /** `numberOf` numbers the keys, starting at 0. */
  constructor(private readonly numberOf: ReadonlyMap<BinaryString, number>) {
    this.values = new Values(numberOf);
  }

  /** The state in which no key exists. */
  init(): KeyState {
    return Array.from(this.numberOf, () => null);
  }

  /** The state in which only this key exists, or none if `value` is null. */
  holding(key: BinaryString, value: BinaryString | null): KeyState {
    this.values.start(this.init());
    this.values.write(key, value);
    return this.values.end();
  }

  /** Null if the key does not exist. */
  valueOf(state: KeyState, key: BinaryString): BinaryString | null {
    this.values.start(state);
    return this.values.read(key);
  }

  step(state: KeyState, action: Action): Step {
    const { values } = this;
    values.start(state);
    const [first] = action.commands;
    if (!action.isTransaction && first !== undefined) {
      const reply = first.model.apply(values, first.words);
      return { state: values.end(), reply };
    }
    const reply = action.commands.map(({ model, words }) => model.apply(values, words));
    return { state: values.end(), reply };
  }

  equal(left: KeyState, right: KeyState): boolean {
    return left === right || left.every((value, at) => value === right[at]);
  }

  /** States have the same fingerprint if and only if they are equal. */
  fingerprint(state: KeyState): string {
    let text = '';
    for (const value of state) text += `${this.shortName(value)},`;
    return text;
  }

  private shortName(value: BinaryString | null): number {
    const known = this.nameOf.get(value);
    if (known !== undefined) return known;
    this.nameOf.set(value, this.nameOf.size);
    return this.nameOf.size - 1;
  }
}
