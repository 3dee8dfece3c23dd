/** Decides whether a move may change the target: it is empty, belongs to this move already, or may lose keys. */

import { dirname } from 'node:path';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { replyText } from '../../../base/resp/reply-text.js';
import { formatCount } from '../../../base/text/count.js';
import { toPrintable } from '../../../base/text/printable.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { clusterOption } from '../../api/clusters.js';
import { requireRestored } from '../../api/operation.js';
import { fingerprintsOf, readLiveKeys } from './live-keys.js';
import { addToJournal, refuseNewerJournal } from './move-journal.js';
import { databaseOf, type MoveRequest, type SideConnection, scopeOf } from './move-side.js';
import { withSide } from './with-side.js';

/** Throws `TARGET_NOT_EMPTY`. A move that continues checks in each pass whose keys the target has. */
export async function claimTarget(request: MoveRequest, signal: AbortSignal): Promise<void> {
  const { from, prefix, to, wipe } = request;
  if (from.clusterId === to.clusterId || (await isSameServer(request, signal))) {
    throw usageError('SAME_CLUSTER', `"${from.name}" cannot be moved to itself.`, 'Name two clusters.');
  }
  for (const cluster of [from, to]) requireRestored(cluster);
  refuseNewerJournal(to.moveJournalFile);
  refuseReversal(request);
  const isContinued = to.operations.some(
    (one) => one.kind === 'move' && one.from === from.clusterId && one.prefix === prefix,
  );
  if (isContinued && !wipe) return;
  let count = 0;
  await withSide(to, request, signal, async ({ source }) => {
    for await (const part of readLiveKeys(source, scopeOf(request), () => undefined)) {
      if (wipe) addToJournal(to.moveJournalFile, fingerprintsOf(part));
      else count += part.filter(({ fingerprint }) => fingerprint !== null).length;
    }
  });
  if (count > 0) throw targetNotEmpty(request, count, '. Nothing was done.');
}

/** A URL may be another address of the other side, or that of its replica. Two databases of one server are different sides. */
async function isSameServer(request: MoveRequest, signal: AbortSignal): Promise<boolean> {
  const { from, to } = request;
  if (from.engine !== 'redis' && to.engine !== 'redis') return false;
  if ((databaseOf(from) ?? 0) !== (databaseOf(to) ?? 0)) return false;
  const ids = await withSide(from, request, signal, serverIds);
  return (await withSide(to, request, signal, serverIds)).some((id) => ids.includes(id));
}

async function serverIds({ send }: SideConnection): Promise<readonly string[]> {
  const information = replyText(await send(['INFO']));
  // A standalone endpoint lists no nodes, so it shares only `conclave_id` with them.
  const ids = information.match(/(?<=^conclave_id:)\w+/gm) ?? [];
  if (!/^cluster_enabled:1/m.test(information))
    return [...ids, ...(information.match(/(?<=^master_replid:)\w+/gm) ?? [])];
  return [...ids, ...(replyText(await send(['CLUSTER', 'NODES'])).match(/^\w+/gm) ?? [])];
}

/** Moving an incomplete copy back would delete the keys that only the original has. */
function refuseReversal({ from, prefix, to, wipe }: MoveRequest): void {
  const begun = from.operations.find(
    (one) =>
      one.kind === 'move' &&
      one.from === to.clusterId &&
      (one.prefix.startsWith(prefix) || prefix.startsWith(one.prefix)),
  );
  if (begun === undefined || !wipe) return;
  const abandon =
    from.engine === 'redis'
      ? `rm -r ${shellWord(dirname(from.moveJournalFile))}`
      : `conclave doctor --abandon${clusterOption(from)}`;
  throw new UserError(
    'UNFINISHED_OPERATION',
    `The move from "${to.name}" to "${from.name}" is not finished, so moving back may delete keys that were never copied. Nothing was done.`,
    `To finish it: ${begun.command} ; to give it up: ${abandon}`,
  );
}

/** `rest` continues the sentence. */
export function targetNotEmpty({ from, prefix, to }: MoveRequest, count: number, rest: string): UserError {
  const which = prefix === '' ? '' : ` with the prefix ${toPrintable(prefix)}`;
  return new UserError(
    'TARGET_NOT_EMPTY',
    `"${to.name}" already has ${formatCount(count, 'key')}${which}${rest}`,
    `To overwrite them, and delete those that "${from.name}" does not have, add --wipe.`,
  );
}
