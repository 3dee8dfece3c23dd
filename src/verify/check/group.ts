/** Prepares a key group for the search: numbers its operations and sorts its events by time. */
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import type { CompiledOperation } from './compiled-operation.js';
import type { Effect } from './model/command-model.js';
import { type Action, KeyValueModel } from './model/key-value-model.js';
import { sameReply } from './same-reply.js';
import { withoutUnseenWrites } from './unseen-writes.js';

export interface GroupOperation {
  /** Numbered from 0, in the order of invocation. */
  readonly id: number;
  readonly compiled: CompiledOperation;
  readonly action: Action;
  readonly effect: Effect;
  readonly isKnown: boolean;
  readonly response: Reply;
  /** Key numbers, as used by the model. */
  readonly keys: readonly number[];
  /** The position of the invocation in `events`. */
  invocation: number;
}

/** An invocation, or the completion of an operation with a known outcome. */
interface TimelineEvent {
  readonly isCompletion: boolean;
  readonly operation: GroupOperation;
}

export interface Group {
  readonly model: KeyValueModel;
  /** Indexed by `id`. */
  readonly operations: readonly GroupOperation[];
  readonly events: readonly TimelineEvent[];
  /**
   * Operations with an unknown outcome, grouped by identical commands and sorted by invocation. Identical
   * commands are interchangeable: if a later one may take effect, an earlier one may do so instead.
   */
  readonly unknownClasses: readonly (readonly GroupOperation[])[];
  /** The first operation of each of these classes that uses several keys. */
  readonly unknownOfSeveralKeys: readonly GroupOperation[];
  readonly hasOneKey: boolean;
}

/**
 * Leaves out reads with an unknown outcome. They change nothing and their result is unknown, so they never
 * make a history illegal. The same goes for writes that no operation can have seen.
 */
export function prepareGroup(keys: readonly BinaryString[], compiled: readonly CompiledOperation[]): Group {
  const numberOf = new Map(keys.map((key, number) => [key, number]));
  const model = new KeyValueModel(numberOf);
  const relevant = compiled.filter(({ isKnown, effect }) => isKnown || effect !== 'read');
  const operations = withoutUnseenWrites(relevant, model)
    .sort((one, other) => one.source.invoked - other.source.invoked)
    .map((each, id) => groupOperation(each, id, numberOf, model));
  const events = inOrderOfTime(operations);
  events.forEach(({ isCompletion, operation }, at) => {
    if (!isCompletion) operation.invocation = at;
  });
  const unknownClasses = classesOf(operations);
  const firstUnknown = unknownClasses.flatMap(([first]) => first ?? []);
  return {
    model,
    operations,
    events,
    unknownClasses,
    unknownOfSeveralKeys: firstUnknown.filter((operation) => operation.keys.length > 1),
    hasOneKey: keys.length === 1,
  };
}

function groupOperation(
  compiled: CompiledOperation,
  id: number,
  numberOf: ReadonlyMap<BinaryString, number>,
  model: KeyValueModel,
): GroupOperation {
  const { action, isKnown } = compiled;
  const keys = compiled.keys.map((key) => numberOf.get(key) ?? -1);
  const { response } = compiled.source;
  const effect = effectThatHolds(compiled, model);
  return { id, compiled, action, effect, isKnown, response, keys, invocation: 0 };
}

/**
 * The search treats an overwrite as done if another one follows it, without comparing its response, which
 * never depends on the state. An overwrite with a wrong response must therefore not be classified as one.
 */
function effectThatHolds(
  { action, effect, isKnown, source }: CompiledOperation,
  model: KeyValueModel,
): Effect {
  if (effect !== 'overwrite' || !isKnown) return effect;
  return sameReply(model.step(model.init(), action).reply, source.response) ? 'overwrite' : 'update';
}

/** At equal times, invocations come before completions, so operations that touch are concurrent. */
function inOrderOfTime(operations: readonly GroupOperation[]): readonly TimelineEvent[] {
  const completed = operations
    .filter(({ isKnown }) => isKnown)
    .sort((one, other) => completionOf(one) - completionOf(other));
  const events: TimelineEvent[] = [];
  let next = 0;
  for (const operation of completed) {
    for (; next < operations.length; next += 1) {
      const invoked = operations[next];
      if (invoked === undefined || invoked.compiled.source.invoked > completionOf(operation)) break;
      events.push({ isCompletion: false, operation: invoked });
    }
    events.push({ isCompletion: true, operation });
  }
  for (const operation of operations.slice(next)) events.push({ isCompletion: false, operation });
  return events;
}

export function completionOf({ compiled }: GroupOperation): number {
  return compiled.source.completed ?? Number.POSITIVE_INFINITY;
}

function classesOf(operations: readonly GroupOperation[]): readonly (readonly GroupOperation[])[] {
  const classes = new Map<string, GroupOperation[]>();
  for (const operation of operations) {
    if (operation.isKnown) continue;
    const { isTransaction, commands } = operation.action;
    const signature = JSON.stringify([isTransaction, commands.map(({ words }) => words)]);
    const members = classes.get(signature);
    if (members === undefined) classes.set(signature, [operation]);
    else members.push(operation);
  }
  return [...classes.values()];
}
