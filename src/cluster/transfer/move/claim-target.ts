/** Decides whether a move may change the target: it is empty, belongs to this move already, or may lose keys. */

import { UserError, usageError } from '../../../base/errors/user-error.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { formatCount } from '../../../base/text/count.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { Backend } from '../../api/backend.js';
import { clusterOption } from '../../api/clusters.js';
import { requireRestored } from '../../api/operation.js';
import { withOwnKeys } from '../backup/own-keys.js';
import { clusterSource, fingerprintsOf, readLiveKeys } from './live-keys.js';
import { addToJournal, refuseNewerJournal } from './move-journal.js';

export interface MoveRequest {
  readonly from: Backend;
  readonly to: Backend;
  readonly prefix: BinaryString;
  /** The target may lose keys. */
  readonly wipe: boolean;
  /** How long to wait for each answer of a cluster. */
  readonly timeoutMs: number;
}

/** Throws `TARGET_NOT_EMPTY`. A move that continues checks in each pass whose keys the target has. */
export async function claimTarget(request: MoveRequest, signal: AbortSignal): Promise<void> {
  const { from, prefix, to, wipe } = request;
  if (from.clusterId === to.clusterId) {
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
  await withOwnKeys(to, { nodes: null, timeoutMs: request.timeoutMs }, signal, async (keys) => {
    for await (const part of readLiveKeys(
      clusterSource(keys),
      ({ key }) => key.startsWith(prefix),
      () => undefined,
    )) {
      if (wipe) addToJournal(to.moveJournalFile, fingerprintsOf(part));
      else count += fingerprintsOf(part).length;
    }
  });
  if (count > 0) throw targetNotEmpty(request, count, '. Nothing was done.');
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
  throw new UserError(
    'UNFINISHED_OPERATION',
    `The move from "${to.name}" to "${from.name}" is not finished, so moving back may delete keys that were never copied. Nothing was done.`,
    `To finish it: ${begun.command} ; to give it up: conclave doctor --abandon${clusterOption(from.name)}`,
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
