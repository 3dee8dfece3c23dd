/**
 * What a snapshot consists of: a mark, the log index and the clock; then, for each database that was ever used,
 * its number, its versions and its records; then an end mark. The length of the receipts and
 * the receipts follow (`receipts/receipt-table.ts`). Never change the meaning of these numbers.
 *
 * A record is its head (`record-head.ts`), version, expiry time if any, key and value. The value of a collection is its
 * packed form, after its length as a float64.
 */
import { magicOf } from '../../../contracts/versions/formats.js';

export const SNAPSHOT_MARK: string = magicOf('store');
export const END_OF_DATABASES = 255;
