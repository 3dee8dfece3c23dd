/** What a node says about a copy of all keys, before it sends them: the answer to `BACKUP BEGIN`. */
import { type Described, number, optionalNumber } from './fields.js';

export const BACKUP_FIELDS = {
  /** The log entry up to which everything is included, and its term. Null if the engine has no common log. */
  index: optionalNumber,
  term: optionalNumber,
  /** Roughly how many keys there are. */
  keyCount: number,
  /** No lock has had a higher token. Null if none has had any. */
  highestToken: optionalNumber,
};

export type BackupReport = Described<typeof BACKUP_FIELDS>;
