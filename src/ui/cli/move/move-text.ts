/** What `move` prints. */

import { toText } from '../../../base/text/binary-text.js';
import { formatCount } from '../../../base/text/count.js';
import { toPrintable } from '../../../base/text/printable.js';
import { hasOneDatabase, type MoveRequest } from '../../../cluster/transfer/move/move-side.js';
import type { Moved } from '../../../cluster/transfer/move/run-move.js';

export function formatMoved(request: MoveRequest, moved: Moved): string {
  const scope = hasOneDatabase(request)
    ? 'A URL names a database, so no other database was compared or copied.\n'
    : '';
  const left = [...moved.unsupported].map(
    ([type, { count, names }]) =>
      `Not copied: ${formatCount(count, 'key')} of the type ${toPrintable(type)}, which conclave lacks: ${names.map(toPrintable).join(', ')}${count > names.length ? ', …' : ''}\n`,
  );
  return formatOutcome(request, moved) + scope + left.join('');
}

function formatOutcome({ from, to }: MoveRequest, moved: Moved): string {
  const { deleted, isComplete, names, obstacle, source, written } = moved;
  if (isComplete) {
    const removal =
      deleted === 0 ? '' : ` Deleted ${formatCount(deleted, 'key')} that "${from.name}" does not have.`;
    return `"${to.name}" has the same ${formatCount(source.keys, 'key')} as "${from.name}": both have the digest ${source.text}.${removal}
To copy later changes, run the same command with --wipe.
`;
  }
  const copied = `Copied ${formatCount(written, 'key')}`;
  const some = names.map(toPrintable).join(', ');
  if (obstacle === 'eviction') {
    return `${copied}, but "${to.name}" evicts keys because its memory is full. Among those that differ: ${some}.
Raise its maxmemory, then run the same command again: it copies only what is missing.
`;
  }
  if (obstacle === 'target') {
    return `${copied}, but "${to.name}" does not keep them as they were written. Among those that differ: ${some}.
Stop the applications that write to "${to.name}" and check its clock, then run the same command again.
`;
  }
  return `${copied}, but "${from.name}" is still being changed. Among the last changes: ${some}.
Stop the applications that write to "${from.name}", then run the same command again: it copies only what has changed.
`;
}

export function movedToJson({ from, to }: MoveRequest, moved: Moved): unknown {
  const { deleted, isComplete, names, obstacle, source, target, written } = moved;
  const unsupported = [...moved.unsupported].map(([type, keys]) => ({
    type,
    keys: keys.count,
    names: keys.names.map(nameText),
  }));
  return {
    from: { cluster: from.name, engine: from.engine, keys: source.keys, digest: source.text },
    to: { cluster: to.name, engine: to.engine, keys: target.keys, digest: target.text },
    copied: written,
    deleted,
    complete: isComplete && unsupported.length === 0,
    ...(unsupported.length === 0 ? {} : { unsupported }),
    ...(isComplete ? {} : { obstacle, changing: names.map(nameText) }),
  };
}

function nameText(name: string): string {
  return toText(name) ?? toPrintable(name);
}
