/**
 * The model: the responses of a store with a few keys when operations run one after another. It shares no
 * code with the real store, so that the two cannot share a bug. Left out on purpose: keys that expire.
 */
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { CommandWords } from '../history.js';
import type { CommandModel } from './command-model.js';
import { ValueTable } from './value-table.js';
import { type KeyState, type Value, Values, WRONG_TYPE } from './values.js';

const WRONG_TYPE_REPLY = new ErrorReply('WRONGTYPE Operation against a key holding the wrong kind of value');

/** A command with its model. */
export interface ModelledCommand {
  readonly words: CommandWords;
  readonly model: CommandModel;
  /** Its response in the history, if it has one. */
  readonly recorded?: Reply | undefined;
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
  readonly table = new ValueTable();
  private readonly values: Values;

  /** `numberOf` numbers the keys, starting at 0. */
  constructor(private readonly numberOf: ReadonlyMap<BinaryString, number>) {
    this.values = new Values(numberOf, this.table);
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

  valueOf(state: KeyState, key: BinaryString): Value {
    this.values.start(state);
    return this.values.find(key);
  }

  /** Where the store is free to choose, the model follows the recorded response, or else `choices`. */
  step(state: KeyState, action: Action, choices?: readonly number[]): Step {
    const { values } = this;
    values.start(state, choices);
    const [first] = action.commands;
    const reply =
      action.isTransaction || first === undefined
        ? action.commands.map((command) => this.apply(command))
        : this.apply(first);
    return { state: values.end(), reply };
  }

  /** All that an action without a recorded response may do: SPOP may have removed any member. */
  *possibleSteps(state: KeyState, action: Action): Generator<Step> {
    for (let choices: readonly number[] | null = []; choices !== null;) {
      const step = this.step(state, action, choices);
      choices = nextChoices(choices, this.values.options);
      yield step;
    }
  }

  equal(left: KeyState, right: KeyState): boolean {
    return left === right || left.every((value, at) => value === right[at]);
  }

  /** States have the same fingerprint if and only if they are equal. */
  fingerprint(state: KeyState): string {
    let text = '';
    for (const value of state) text += `${this.table.numberOf(value)},`;
    return text;
  }

  private apply({ model, words, recorded }: ModelledCommand): Reply {
    try {
      return model.apply(this.values, words, recorded);
    } catch (error) {
      if (error !== WRONG_TYPE) throw error;
      return WRONG_TYPE_REPLY;
    }
  }
}

/** Counts up like an odometer whose wheels have `options` positions. Null after the last combination. */
function nextChoices(choices: readonly number[], options: readonly number[]): readonly number[] | null {
  const last = options.findLastIndex((count, at) => (choices[at] ?? 0) + 1 < count);
  if (last < 0) return null;
  return options.slice(0, last + 1).map((_, at) => (choices[at] ?? 0) + (at === last ? 1 : 0));
}
