/** 0.7 rewound key by key, and saved its intent meanwhile. A rewind to the same point finishes what it has left. */
import type { Operation } from '../../../api/operation.js';

/** The revision before the rewind that `command` finishes, to which undoing goes back; undefined if it finishes none. */
export function revisionBeforeUnfinished(
  superseded: readonly Operation[],
  command: string,
): number | undefined {
  const begun = superseded.find((operation) => operation.command === command);
  return begun?.kind === 'rewind' ? begun.undoRevision : undefined;
}
