/** Conditions that must always hold. If one does not, there is a bug, and continuing could lose data. */

export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/**
 * Throws `InvariantError` unless `condition` holds. It is never caught, so the process ends. Pass a function for a
 * message with values: many invariants are checked for each entry, and the text would be built each time.
 */
export function invariant(condition: boolean, message: string | (() => string)): asserts condition {
  if (!condition) throw new InvariantError(typeof message === 'string' ? message : message());
}
