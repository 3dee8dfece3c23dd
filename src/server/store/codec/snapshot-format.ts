/**
 * What a snapshot consists of: a mark, the log index and the clock; then, for each database that was ever used,
 * its number, its versions and its records; then an end mark. Never change the meaning of these numbers.
 *
 * A record is its head (`record-head.ts`), version, expiry time if any, key and value. The value of a collection is its
 * packed form, after its length as a float64.
 */
import { FORMATS, magicOf } from '../../../contracts/versions/formats.js';
import { INTERNAL_DATABASE, type Keyspace } from '../keyspace/keyspace.js';

export const SNAPSHOT_MARK = magicOf('store');
/** A store that has only strings keeps the first format, which older nodes can receive during an upgrade. */
export const STRINGS_SNAPSHOT_MARK = `${FORMATS.store.magic}1`;
export const END_OF_DATABASES = 255;

/** `lastNumber` is that of the last database in the snapshot. */
export function hasOnlyStrings(keyspace: Keyspace, lastNumber: number | undefined): boolean {
  return (
    lastNumber !== INTERNAL_DATABASE && keyspace.databases.every(({ keys }) => keys.collectionCount === 0)
  );
}
