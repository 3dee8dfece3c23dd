/**
 * What a snapshot consists of: a mark, the log index and the clock; then, for each database that was ever used,
 * its number, its versions and its records; then an end mark. In version 4, the length of the receipts and
 * the receipts follow (`receipts/receipt-table.ts`). Never change the meaning of these numbers.
 *
 * A record is its head (`record-head.ts`), version, expiry time if any, key and value. The value of a collection is its
 * packed form, after its length as a float64.
 */
import { FORMATS, magicOf } from '../../../contracts/versions/formats.js';
import { INTERNAL_DATABASE, type Keyspace } from '../keyspace/keyspace.js';

export const RECEIPTS_MARK: string = magicOf('store');
export const SNAPSHOT_MARKS: readonly string[] = [
  `${FORMATS.store.magic}1`,
  `${FORMATS.store.magic}2`,
  `${FORMATS.store.magic}3`,
  RECEIPTS_MARK,
];
export const END_OF_DATABASES = 255;

/**
 * A snapshot has the oldest version that can hold it, so that older nodes can receive it during an upgrade. `lastNumber` is that of its last
 * database. This is the mark of one without receipts.
 */
export function markFor({ databases }: Keyspace, lastNumber: number | undefined): string {
  if (databases.some(({ keys }) => keys.fields?.size)) return `${FORMATS.store.magic}3`;
  const hasOnlyStrings =
    lastNumber !== INTERNAL_DATABASE && databases.every(({ keys }) => keys.collectionCount === 0);
  return `${FORMATS.store.magic}${hasOnlyStrings ? 1 : 2}`;
}
