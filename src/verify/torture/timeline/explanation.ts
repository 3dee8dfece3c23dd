/** Explains why a history is not linearizable, as far as its last operation shows it. */
import { compileOperation } from '../../check/compiled-operation.js';
import type { Operation } from '../../check/history.js';
import { missedChange } from '../../check/missed-change.js';
import { type LastOperation, possibleStates } from '../../check/possible-states.js';
import type { Violation } from '../../check/verdict.js';

const ORDER_MAX = 10;

export interface Explanation {
  /** The operation after which no order was possible, and what it should have found; null if that is unknown. */
  readonly last: LastOperation | null;
  /** The change that its response misses; null if the response is not an outdated one. */
  readonly missed: Operation | null;
  /** All operations that do not fit into the order. */
  readonly contradicting: readonly Operation[];
  /** The keys that they use. */
  readonly keys: readonly string[];
  /** The last operations on these keys, in the order that explains most responses. */
  readonly order: readonly Operation[];
}

export function explain(violation: Violation): Explanation {
  const last = possibleStates(violation);
  const unplaced = violation.unplaced.map(({ operation }) => operation);
  const contradicting = last === null ? unplaced : [...new Set([...unplaced, last.operation])];
  const keys = new Set((last === null ? unplaced : [last.operation]).flatMap(keysOf));
  const others = violation.placed.filter(
    (operation) => !contradicting.includes(operation) && keysOf(operation).some((key) => keys.has(key)),
  );
  return {
    last,
    missed: last === null ? null : missedChange(violation, last.operation),
    contradicting,
    keys: [...keys],
    order: others.slice(-ORDER_MAX),
  };
}

function keysOf(operation: Operation): readonly string[] {
  return compileOperation(operation).keys;
}
