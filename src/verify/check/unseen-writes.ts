/**
 * Drops writes with an unknown outcome whose value no operation can have seen. Otherwise, each of them would
 * be tried at every later point of the history.
 *
 * This is sound for the following reason. Let `w` be an operation with an unknown outcome that either leaves
 * the value `v` in its key or changes nothing. Take any linearization in which it leaves `v`. The next
 * operation `q` on that key runs while the key has the value `v`.
 * - If `q` overwrites the key without reading it, the result is the same without `w`.
 * - If `q` has a known response that differs from the model's at `v`, it cannot run there.
 * - If `q` has an unknown outcome and changes nothing at `v`, remove it (it may never have happened), and
 *   consider the operation after it.
 *
 * So if every other operation on the key falls into one of these cases, `w` can be removed from any
 * linearization. The history is then linearizable with `w` if and only if it is linearizable without it. A
 * comparison that failed at another value is not one of these cases, because `v` may be what made it fail.
 */
import type { BinaryString } from '../../base/resp/reply.js';
import type { CompiledOperation } from './compiled-operation.js';
import type { KeyValueModel } from './model/key-value-model.js';
import { sameReply } from './same-reply.js';

/** After this many comparisons, the remaining writes are kept. That is never wrong, only slower. */
const COMPARISONS_MAX = 1_000_000;

export function withoutUnseenWrites(
  operations: readonly CompiledOperation[],
  model: KeyValueModel,
): CompiledOperation[] {
  const suspects = operations.filter((operation) => assignmentOf(operation) !== undefined);
  if (suspects.length === 0) return [...operations];
  const witnesses = witnessesByKey(operations);
  const dropped = new Set<CompiledOperation>();
  let comparisons = 0;
  for (const suspect of suspects) {
    const [key = ''] = suspect.keys;
    const value = assignmentOf(suspect) ?? null;
    const { seen, others } = witnesses.get(key) ?? NO_WITNESSES;
    comparisons += others.length;
    if (comparisons > COMPARISONS_MAX) break;
    if (seen.has(value)) continue;
    const state = model.holding(key, value);
    const isUnseen = others.every(
      (other) => other === suspect || dropped.has(other) || isIndistinguishable(other, state, model),
    );
    if (isUnseen) dropped.add(suspect);
  }
  return operations.filter((operation) => !dropped.has(operation));
}

/** The operations that may reveal the value of a key. */
interface Witnesses {
  /** The responses of plain reads. */
  readonly seen: Set<unknown>;
  readonly others: CompiledOperation[];
}

const NO_WITNESSES: Witnesses = { seen: new Set(), others: [] };

function witnessesByKey(operations: readonly CompiledOperation[]): ReadonlyMap<BinaryString, Witnesses> {
  const byKey = new Map<BinaryString, Witnesses>();
  for (const operation of operations) {
    if (operation.effect === 'overwrite') continue;
    for (const key of operation.keys) {
      const witnesses = byKey.get(key) ?? { seen: new Set(), others: [] };
      byKey.set(key, witnesses);
      if (isPlainRead(operation)) witnesses.seen.add(operation.source.response);
      else witnesses.others.push(operation);
    }
  }
  return byKey;
}

function isPlainRead({ action, source }: CompiledOperation): boolean {
  const { response } = source;
  const isText = typeof response === 'string' || response === null;
  return !action.isTransaction && isText && action.commands[0]?.words[0] === 'GET';
}

/** The only value that an operation with an unknown outcome can leave in its only key, or undefined. */
function assignmentOf({ action, keys, isKnown }: CompiledOperation): BinaryString | null | undefined {
  const [command] = action.commands;
  if (isKnown || action.isTransaction || keys.length !== 1 || command === undefined) return undefined;
  return command.model.assigns?.(command.words);
}

/** Whether the operation cannot run in this state or, if its outcome is unknown, changes nothing in it. */
function isIndistinguishable(
  { action, keys, isKnown, source }: CompiledOperation,
  state: ReturnType<KeyValueModel['init']>,
  model: KeyValueModel,
): boolean {
  if (keys.length !== 1) return false;
  if (isKnown) return !sameReply(model.step(state, action).reply, source.response);
  for (const next of model.possibleSteps(state, action)) if (!model.equal(next.state, state)) return false;
  return true;
}
