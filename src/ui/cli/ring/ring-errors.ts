/** Converts errors of the ring library to usage errors. */

import { usageError } from '../../../base/errors/user-error.js';
import { RingError, type RingErrorCode } from '../../../protocols/ring/index.js';

const HINTS: Partial<Readonly<Record<RingErrorCode, string>>> = {
  NO_NODES: 'List nodes with --nodes a,b,c.',
  DUPLICATE_NODE: 'List each node once. To give it more keys, set a weight, such as a=2.',
  BAD_WEIGHT: 'Write weights like a=2 or a:0.5.',
  MALFORMED_RING: 'Create a valid file with: conclave ring show --json > FILE',
};

/** Runs `work` and converts a `RingError` to a usage error. */
export function withRingErrors<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof RingError)) throw error;
    throw usageError(error.code, error.message, HINTS[error.code] ?? null);
  }
}
