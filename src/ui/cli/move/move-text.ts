/** What `move` prints. */

import { toText } from '../../../base/text/binary-text.js';
import { formatCount } from '../../../base/text/count.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { NamedKeys } from '../../../cluster/transfer/move/equalize.js';
import type { Loss } from '../../../cluster/transfer/move/live-keys.js';
import { hasOneDatabase, type MoveRequest } from '../../../cluster/transfer/move/move-side.js';
import type { Moved } from '../../../cluster/transfer/move/run-move.js';

const CONSEQUENCES: Readonly<Record<Loss, string>> = {
  XNACK:
    'In the copy, the released entries are pending for a consumer with an empty name. XAUTOCLAIM takes them over.',
  IDMP: 'If a producer sends one of its recent entries again, the copy will have it twice.',
  XCFGSET: 'If the target has XCFGSET, repeat it there.',
};

export function hasCarriedAll({ isComplete, losses, unsupported }: Moved): boolean {
  return isComplete && unsupported.size === 0 && losses.size === 0;
}

export function formatMoved(request: MoveRequest, moved: Moved): string {
  const scope = hasOneDatabase(request)
    ? 'A URL names a database, so no other database was compared or copied.\n'
    : '';
  const left = [...moved.unsupported].map(
    ([type, keys]) =>
      `Not copied: ${formatCount(keys.count, 'key')} of the type ${toPrintable(type)}, which conclave lacks: ${listOf(keys)}\n`,
  );
  const lost = [...moved.losses].map(
    ([loss, keys]) =>
      `Not copied: the state of ${loss} in ${formatCount(keys.count, 'stream')}: ${listOf(keys)}\n  ${CONSEQUENCES[loss]}\n`,
  );
  const tags = moved.hasSlots
    ? `"${request.to.name}" spreads its keys over slots, so commands on several keys will need hash tags, as in {user:1}:name and {user:1}:mail.\n`
    : '';
  return formatOutcome(request, moved) + scope + tags + [...left, ...lost].join('');
}

function listOf({ count, names }: NamedKeys): string {
  return names.map(toPrintable).join(', ') + (count > names.length ? ', …' : '');
}

function formatOutcome({ from, to }: MoveRequest, moved: Moved): string {
  const { deleted, isComplete, names, obstacle, source, written } = moved;
  if (isComplete) {
    const removal =
      deleted === 0 ? '' : ` Deleted ${formatCount(deleted, 'key')} that "${from.name}" does not have.`;
    if (moved.refused.length > 0)
      return `"${to.name}" has the ${formatCount(source.keys, 'key')} of "${from.name}" that can be copied.${removal}\n`;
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
  const lost = [...moved.losses].map(([state, keys]) => ({
    state,
    keys: keys.count,
    names: keys.names.map(nameText),
  }));
  return {
    from: { cluster: from.name, engine: from.engine, keys: source.keys, digest: source.text },
    to: { cluster: to.name, engine: to.engine, keys: target.keys, digest: target.text },
    copied: written,
    deleted,
    complete: hasCarriedAll(moved),
    ...(lost.length === 0 ? {} : { lost }),
    ...(unsupported.length === 0 ? {} : { unsupported }),
    ...(isComplete ? {} : { obstacle, changing: names.map(nameText) }),
  };
}

function nameText(name: string): string {
  return toText(name) ?? toPrintable(name);
}
