/** What `move` prints. */
import { toText } from '../../../base/text/binary-text.js';
import { formatCount } from '../../../base/text/count.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { MoveRequest } from '../../../cluster/transfer/move/claim-target.js';
import type { Moved } from '../../../cluster/transfer/move/run-move.js';

export function formatMoved({ from, to }: MoveRequest, moved: Moved): string {
  const { deleted, isComplete, names, source, written } = moved;
  if (isComplete) {
    const removal =
      deleted === 0 ? '' : ` Deleted ${formatCount(deleted, 'key')} that "${from.name}" does not have.`;
    return `"${to.name}" has the same ${formatCount(source.keys, 'key')} as "${from.name}": both have the digest ${source.text}.${removal}
To copy later changes, run the same command with --wipe.
`;
  }
  return `Copied ${formatCount(written, 'key')}, but "${from.name}" is still being changed. Among the last changes: ${names.map(toPrintable).join(', ')}.
Stop the applications that write to "${from.name}", then run the same command again: it copies only what has changed.
`;
}

export function movedToJson({ from, to }: MoveRequest, moved: Moved): unknown {
  const { deleted, isComplete, names, source, target, written } = moved;
  return {
    from: { cluster: from.name, engine: from.engine, keys: source.keys, digest: source.text },
    to: { cluster: to.name, engine: to.engine, keys: target.keys, digest: target.text },
    copied: written,
    deleted,
    complete: isComplete,
    ...(isComplete ? {} : { changing: names.map((name) => toText(name) ?? toPrintable(name)) }),
  };
}
