/**
 * What a snapshot consists of: a mark, the log index and the clock; then, for each database that was ever used,
 * its number, its versions and its records; then an end mark. Never change the meaning of these numbers.
 */
import { magicOf } from '../../../contracts/versions/formats.js';

export const SNAPSHOT_MARK = magicOf('store');
export const END_OF_DATABASES = 255;
/** Set in the byte before a record, together with the encoding. */
export const EXPIRES_FLAG = 4;
export const ENCODING_MASK = 3;
