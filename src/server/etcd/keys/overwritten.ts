/**
 * etcd changes a key at most once in a revision, but a gateway sends several writes of one key together. So that watchers
 * get each of them, the same transaction lists all but the last in a key outside the databases. Gateways of different
 * versions share it, so never change this layout: each change is `s` for a string, `c` for a collection or `d` for a
 * deletion, then its database and the lengths of its key and value in decimal, each followed by a colon, and then both.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { stringIn, type WatchedChange } from '../../store/changes/change.js';
import type { KeyRecord } from '../../store/keyspace/key-record.js';

/** After the prefix. A number follows, because a call may need several lists. */
export const OVERWRITTEN_NAME = 'watch/overwritten/';

export function encodeOverwritten(
  database: number,
  key: BinaryString,
  record: KeyRecord | null,
): BinaryString {
  const value = record && stringIn(record);
  const kind = record === null ? 'd' : value === null ? 'c' : 's';
  return `${kind}${database}:${key.length}:${value?.length ?? 0}:${key}${value ?? ''}`;
}

/** Ends at the first bytes that are no change: another program may have written the key. */
export function* decodeOverwritten(list: BinaryString): Iterable<WatchedChange> {
  const head = /([scd])(\d{1,2}):(\d{1,5}):(\d{1,9}):/y;
  for (let match = head.exec(list); match !== null; match = head.exec(list)) {
    const start = head.lastIndex;
    const middle = start + Number(match[3]);
    const end = middle + Number(match[4]);
    if (end > list.length) return;
    head.lastIndex = end;
    yield {
      type: match[1] === 'd' ? 'delete' : 'put',
      database: Number(match[2]),
      key: list.slice(start, middle),
      value: match[1] === 's' ? list.slice(middle, end) : null,
    };
  }
}
