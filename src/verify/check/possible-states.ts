/**
 * Explains a violation by the states in which its last operation can have found its keys. Without the response
 * of that operation, the illegal prefix is legal: some orders explain it. Each of them leads to a state and to the
 * response that the operation should have had.
 */
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import { type CompiledOperation, compileOperation } from './compiled-operation.js';
import type { Operation } from './history.js';
import { KeyValueModel } from './model/key-value-model.js';
import type { KeyState, Value } from './model/values.js';
import { sameReply } from './same-reply.js';
import { inserted, removed, type SortedNumbers } from './sorted-numbers.js';
import type { Violation } from './verdict.js';

/** After this many calls of the model, there is no explanation. Takes about a second. */
const STEPS_MAX = 200_000;

export interface LastOperation {
  /** The operation whose response makes the history illegal. */
  readonly operation: Operation;
  /** At least one. */
  readonly states: readonly PossibleState[];
}

interface PossibleState {
  /** The values of the operation's keys just before it took effect; null if a key did not exist. */
  readonly values: ReadonlyMap<BinaryString, Value>;
  readonly expected: Reply;
}

/** Null if there are too many orders, or if several operations that completed at the same time are to blame. */
export function possibleStates(
  { keys, prefix, prefixEnd }: Violation,
  stepsMax = STEPS_MAX,
): LastOperation | null {
  const operations = prefix.map(compileOperation);
  const last = operations.filter(({ source }) => source.completed === prefixEnd);
  for (const suspect of last) {
    const states = new Orders(keys, operations, suspect, stepsMax).statesBefore();
    if (states.length > 0) return { operation: suspect.source, states };
  }
  return null;
}

/** What an order of the operations so far has led to. */
interface Branch {
  readonly state: KeyState;
  /** The numbers of the open operations that have taken effect. */
  readonly done: SortedNumbers;
  /** The state just before the suspect took effect; null if it has not. */
  readonly found: KeyState | null;
}

/** Follows all orders at once, from completion to completion. */
class Orders {
  private readonly model: KeyValueModel;
  /** The numbers of operations that were invoked and have not completed. */
  private open: SortedNumbers = [];
  private branches: readonly Branch[];
  private steps = 0;

  constructor(
    keys: readonly BinaryString[],
    /** Sorted by `invoked`. */
    private readonly operations: readonly CompiledOperation[],
    private readonly suspect: CompiledOperation,
    private readonly stepsMax: number,
  ) {
    this.model = new KeyValueModel(new Map(keys.map((key, number) => [key, number])));
    this.branches = [{ state: this.model.init(), done: [], found: null }];
  }

  statesBefore(): readonly PossibleState[] {
    let invoked = 0;
    for (const number of this.inOrderOfCompletion()) {
      const end = this.operations[number]?.source.completed ?? 0;
      for (; (this.operations[invoked]?.source.invoked ?? Number.POSITIVE_INFINITY) <= end; invoked += 1) {
        this.open = inserted(this.open, invoked);
      }
      this.complete(number);
      if (this.steps > this.stepsMax) return [];
    }
    return this.found();
  }

  /** The suspect comes last, even if others completed at the same time. */
  private inOrderOfCompletion(): readonly number[] {
    const endOf = (number: number): number => this.operations[number]?.source.completed ?? 0;
    const suspect = this.operations.indexOf(this.suspect);
    const others = [...this.operations.keys()].filter(
      (number) => number !== suspect && this.operations[number]?.isKnown === true,
    );
    return [...others.sort((one, other) => endOf(one) - endOf(other)), suspect];
  }

  /** Keeps the orders in which the operation takes effect by now. */
  private complete(target: number): void {
    const queue = new Map<string, Branch>();
    const add = (branch: Branch): void => {
      const settled = this.withReads(branch);
      queue.set(this.keyOf(settled), settled);
    };
    this.branches.forEach(add);
    const completed: Branch[] = [];
    // A map yields what is added to it meanwhile, and an existing key keeps its place.
    for (const branch of queue.values()) {
      if (branch.done.includes(target)) {
        completed.push({ ...branch, done: removed(branch.done, target) });
        continue;
      }
      for (const number of this.open) {
        if (!branch.done.includes(number)) for (const next of this.after(branch, number)) add(next);
      }
      if (this.steps > this.stepsMax) return;
    }
    this.open = removed(this.open, target);
    this.branches = completed;
  }

  /** Nothing if the operation cannot take effect here, or if that would make no difference. */
  private *after(branch: Branch, number: number): Generator<Branch> {
    const operation = this.operations[number];
    if (operation === undefined) return;
    const done = inserted(branch.done, number);
    for (const { state, reply } of this.model.possibleSteps(branch.state, operation.action)) {
      this.steps += 1;
      if (this.steps > this.stepsMax) return;
      if (operation === this.suspect) yield { state, done, found: branch.state };
      else if (operation.isKnown ? sameReply(reply, operation.source.response) : state !== branch.state)
        yield { ...branch, state, done };
    }
  }

  /** A read changes nothing, so it takes effect as soon as its response matches. */
  private withReads(branch: Branch): Branch {
    let { done } = branch;
    for (const number of this.open) {
      const operation = this.operations[number];
      if (operation?.effect !== 'read' || !operation.isKnown || operation === this.suspect) continue;
      if (done.includes(number)) continue;
      const { reply } = this.step(branch.state, operation);
      if (sameReply(reply, operation.source.response)) done = inserted(done, number);
    }
    return { ...branch, done };
  }

  private step(state: KeyState, { action }: CompiledOperation) {
    this.steps += 1;
    return this.model.step(state, action);
  }

  private keyOf({ state, done, found }: Branch): string {
    const { model } = this;
    return `${model.fingerprint(state)}/${done.join()}/${found === null ? '' : model.fingerprint(found)}`;
  }

  /** Without duplicates: states may differ only in keys that the suspect does not use. */
  private found(): readonly PossibleState[] {
    const { action, keys } = this.suspect;
    const states = this.branches.map(({ found }) => found).filter((found) => found !== null);
    const possible = states.map(
      (state): PossibleState => ({
        values: new Map(keys.map((key) => [key, this.model.valueOf(state, key)])),
        expected: this.model.step(state, action).reply,
      }),
    );
    return [...new Map(possible.map((each) => [JSON.stringify([...each.values]), each])).values()];
  }
}
