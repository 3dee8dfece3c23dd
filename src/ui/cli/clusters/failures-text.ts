/** Warnings about nodes that did not start although others did. */
import type { NodeFailure } from '../../../cluster/api/control.js';

/** Empty if all nodes started. */
export function formatFailures(failed: readonly NodeFailure[]): string {
  return failed
    .map(
      ({ id, message, hint }) =>
        `Warning: ${id} is not running. ${message}\n${hint === null ? '' : `${hint}\n`}`,
    )
    .join('');
}
