/**
 * A gateway before 0.9.0 takes the head of a large collection on etcd for a short string. A copy of such a _bare head_ has lost the
 * content. This file finds them in the backups that earlier releases have saved.
 */
import { formatCount } from '../../../../base/text/count.js';
import type { ArchiveDescription } from '../../../../contracts/archive/description.js';
import type { ArchivedKey } from '../../../../contracts/archive/record.js';
import { looksLikeHead } from '../../../../contracts/etcd/value-marks.js';
import { type KeyName, shownKeyName } from '../refused-keys.js';

export const SAVE_AGAIN =
  'The content may still be in etcd.\nTo save it, upgrade the gateway and make a new backup.';

/** Any other backup can have a real string with the same bytes. */
export function isBareHead({ engine, hasWholeKeys }: ArchiveDescription, record: ArchivedKey): boolean {
  return engine === 'etcd' && !hasWholeKeys && record.part === undefined && looksLikeHead(record.value);
}

/** A sentence, and then each key on a line of its own. */
export function describeBareHeads(file: string, heads: readonly KeyName[], listedMax = heads.length): string {
  const list = heads
    .slice(0, listedMax)
    .map((head) => `\n  ${shownKeyName(head)}`)
    .join('');
  const rest = heads.length > listedMax ? `\nOnly the first ${listedMax} are listed.` : '';
  return `${file} lacks the content of ${formatCount(heads.length, 'large collection')}.\nIt was saved through a gateway before 0.9.0, which could not read:${list}${rest}`;
}
