/**
 * The state of a search at one event of a history: the state of the model, and which open operations have
 * been placed in the order so far. An operation is open if it was invoked and has not completed before the
 * event.
 *
 * Two ideas keep the number of configurations small:
 * - A read is placed as soon as its response matches the state. It changes nothing, so any order that places
 *   it later could place it here instead.
 * - If an open overwrite is followed by another that overwrites all of its keys, it can be assumed to have
 *   happened just before that one, unseen. It then no longer needs a place, but may still get one.
 */
import type { Group, GroupOperation } from './group.js';
import type { KeyState } from './model/values.js';
import { sameReply } from './same-reply.js';
import { inserted, removed, type SortedNumbers } from './sorted-numbers.js';

/** An order of operations, as a linked list from last to first. */
interface Placed {
  readonly operation: GroupOperation;
  readonly count: number;
  /** Overwrites that happened just before this operation, unseen, unless they are placed later. */
  readonly unseen: readonly GroupOperation[];
  readonly before: Placed | null;
}

/** All numbers are ids of open operations, except in `used`. */
export interface Configuration {
  readonly state: KeyState;
  /** Updates with a known outcome. They must get a place of their own. */
  readonly updates: SortedNumbers;
  /** Reads and overwrites that still need a place. */
  readonly owed: SortedNumbers;
  /** Overwrites that can still get a place. */
  readonly overwrites: SortedNumbers;
  /** The class number of each placed operation with an unknown outcome. */
  readonly used: SortedNumbers;
  readonly placed: Placed | null;
}

export function initialConfiguration({ model }: Group): Configuration {
  return { state: model.init(), updates: [], owed: [], overwrites: [], used: [], placed: null };
}

/** Whether the operation can still get a place. */
export function isOpen({ updates, owed, overwrites }: Configuration, { id }: GroupOperation): boolean {
  return updates.includes(id) || owed.includes(id) || overwrites.includes(id);
}

/** Whether the operation needs a place before it completes. */
export function isOwed({ updates, owed }: Configuration, { id }: GroupOperation): boolean {
  return updates.includes(id) || owed.includes(id);
}

/** Applies single operations to configurations. Every call to the model costs a step. */
export class Moves {
  constructor(
    private readonly group: Group,
    /** Returns false once the search has to stop. */
    private readonly spendStep: () => boolean,
  ) {}

  /** Handles the invocation of an operation with a known outcome. */
  invoke(configuration: Configuration, operation: GroupOperation): Configuration {
    const { id, effect } = operation;
    if (effect === 'update') return { ...configuration, updates: inserted(configuration.updates, id) };
    const owed = inserted(configuration.owed, id);
    if (effect === 'read') return this.settle({ ...configuration, owed }, [id]);
    return { ...configuration, owed, overwrites: inserted(configuration.overwrites, id) };
  }

  /** Handles the completion of an operation that needs no place: it happened unseen. */
  pass(configuration: Configuration, { id }: GroupOperation): Configuration {
    const overwrites = removed(configuration.overwrites, id);
    return overwrites === configuration.overwrites ? configuration : { ...configuration, overwrites };
  }

  /** Places an operation with a known outcome, other than a read. Returns null if its response contradicts the state. */
  place(configuration: Configuration, operation: GroupOperation): Configuration | null {
    this.spendStep();
    const { state, reply } = this.group.model.step(configuration.state, operation.action);
    return sameReply(reply, operation.response) ? this.leadingTo(state, configuration, operation) : null;
  }

  /**
   * Places an operation with an unknown outcome, in each way in which it may have run. Leaves out a way that neither changes
   * the state nor hides another operation, because then it might as well not happen.
   */
  *placeUnknown(
    configuration: Configuration,
    operation: GroupOperation,
    classNumber: number,
  ): Generator<Configuration> {
    const { model } = this.group;
    for (const { state } of model.possibleSteps(configuration.state, operation.action)) {
      if (!this.spendStep()) return;
      const isIdle =
        model.equal(state, configuration.state) && this.overwrittenBy(operation, configuration).length === 0;
      if (isIdle) continue;
      const used = inserted(configuration.used, classNumber);
      yield this.leadingTo(state, { ...configuration, used }, operation);
    }
  }

  private leadingTo(state: KeyState, configuration: Configuration, operation: GroupOperation): Configuration {
    const { id } = operation;
    const unseen = this.overwrittenBy(operation, configuration);
    const next = {
      state,
      updates: removed(configuration.updates, id),
      owed: unseen.reduce((owed, each) => removed(owed, each.id), removed(configuration.owed, id)),
      overwrites: removed(configuration.overwrites, id),
      used: configuration.used,
      placed: after(configuration.placed, operation, unseen),
    };
    return state === configuration.state ? next : this.settle(next, next.owed);
  }

  /** The overwrites that no longer need a place once `operation` has overwritten their keys. */
  private overwrittenBy(operation: GroupOperation, { owed }: Configuration): readonly GroupOperation[] {
    if (operation.effect !== 'overwrite') return [];
    return owed.flatMap((id) => {
      const other = this.group.operations[id];
      if (other === undefined || other === operation || other.effect === 'read') return [];
      return covers(operation, other) ? [other] : [];
    });
  }

  /** Places the reads among `ids` whose responses match the state. */
  private settle(configuration: Configuration, ids: SortedNumbers): Configuration {
    const { model, operations } = this.group;
    let { owed, placed } = configuration;
    for (const id of ids) {
      const operation = operations[id];
      if (operation?.effect !== 'read') continue;
      this.spendStep();
      const { reply } = model.step(configuration.state, operation.action);
      if (!sameReply(reply, operation.response)) continue;
      owed = removed(owed, id);
      placed = after(placed, operation, []);
    }
    return owed === configuration.owed ? configuration : { ...configuration, owed, placed };
  }
}

/** Whether `operation` includes all keys of `other`. */
export function covers(operation: GroupOperation, other: GroupOperation): boolean {
  return other.keys.every((key) => operation.keys.includes(key));
}

/** The placed operations from first to last, including those that happened unseen. */
export function orderOf({ placed }: Configuration): readonly GroupOperation[] {
  const visibly = new Set<GroupOperation>();
  for (let at = placed; at !== null; at = at.before) visibly.add(at.operation);
  const order: GroupOperation[] = [];
  for (let at = placed; at !== null; at = at.before) {
    order.push(at.operation, ...at.unseen.filter((operation) => !visibly.has(operation)));
  }
  return order.reverse();
}

function after(before: Placed | null, operation: GroupOperation, unseen: readonly GroupOperation[]): Placed {
  return { operation, count: (before?.count ?? 0) + 1 + unseen.length, unseen, before };
}
