/** Chooses the faults to heal: by their ids, or by nodes. */

import { findChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { splitList } from '../../../base/text/list.js';
import type { ClusterFault, HealChoice } from '../../../cluster/api/faults/fault-control.js';
import { aliasOf, idsMeantBy } from '../../../contracts/faults/fault-ids.js';
import { isFaultId } from '../../../contracts/report/node-names.js';

/** `text`: ids, aliases or a selector of nodes; null: all faults. Throws if one of the ids does not exist. */
export async function chooseFaults(
  text: string | null,
  faults: readonly ClusterFault[],
  resolve: (selector: string) => Promise<readonly string[]>,
): Promise<HealChoice> {
  if (text === null) return { ids: null, nodes: null };
  const ids = faults.map(({ id }) => id);
  const known = [...new Set([...ids, ...faults.map(aliasOf)])];
  const words = splitList(text).map((word) => findChoice(word, known) ?? word);
  const unknown = words.find((word) => !known.includes(word));
  if (unknown === undefined) return { ids: idsMeantBy(words, faults), nodes: null };
  if (!isFaultId(unknown)) return { ids: null, nodes: await resolve(text) };
  const hint = ids.length === 0 ? 'There are no faults.' : `Faults: ${ids.join(', ')}.`;
  throw usageError('UNKNOWN_FAULT', `There is no fault "${unknown}".`, hint);
}
