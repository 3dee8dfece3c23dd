/**
 * etcd changes a key at most once in a revision, but a gateway sends several writes of one key together. So that watchers
 * get each of them, the same transaction lists all but the last in keys outside the databases, which it puts between its other
 * changes in the order of the writes. Gateways of different versions share them, so never change this layout: each change is `s` for a
 * string, `c` for a collection or `d` for a deletion, then its database and the lengths of its key and value in decimal, each followed
 * by a colon, and then both.
 *
 * etcd has no event for a key that one revision creates and deletes, so a list may end with `v` for such a deletion. A reader that
 * does not know `v` stops there, and infers the deletion without its place in the order.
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

export function encodeVanished(database: number, key: BinaryString): BinaryString {
  return `v${database}:${key.length}:0:${key}`;
}

/** Ends at the first bytes that are no change: another program may have written the key. */
export function* decodeOverwritten(list: BinaryString): Iterable<WatchedChange> {
  const head = /([scdv])(\d{1,2}):(\d{1,5}):(\d{1,9}):/y;
  for (let match = head.exec(list); match !== null; match = head.exec(list)) {
    const start = head.lastIndex;
    const middle = start + Number(match[3]);
    const end = middle + Number(match[4]);
    if (end > list.length) return;
    head.lastIndex = end;
    yield {
      type: match[1] === 's' || match[1] === 'c' ? 'put' : 'delete',
      database: Number(match[2]),
      key: list.slice(start, middle),
      value: match[1] === 's' ? list.slice(middle, end) : null,
    };
  }
}
