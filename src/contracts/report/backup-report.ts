/** What a node says about a copy of all keys, before it sends them: the answer to `BACKUP BEGIN`. */
import { type Described, listOf, number, optionalNumber, text } from './fields.js';

export const BACKUP_FIELDS = {
  /** The log entry up to which everything is included, and its term. Null if the engine has no common log. */
  index: optionalNumber,
  term: optionalNumber,
  /** Roughly how many keys there are. */
  keyCount: number,
  /** No lock has had a higher token. Null if none has had any. */
  highestToken: optionalNumber,
};

/** What a replica of Raft adds to that answer. */
export const WRITTEN_FIELDS = {
  /** If two copies from one replica have the same, only expiries lie between them. */
  lastWritten: optionalNumber,
};

export type BackupReport = Described<typeof BACKUP_FIELDS>;

/** The answer to `BACKUP FREEZE`: the members as a Paxos acceptor knew them when it froze. */
export const ACCEPTOR_FIELDS = {
  /** It rises with each change of the members. */
  version: number,
  voters: listOf(text),
  votersOutgoing: listOf(text),
};

export type AcceptorReport = Described<typeof ACCEPTOR_FIELDS>;

/** The longest time that `BACKUP HOLD` takes. */
export const HOLD_MS_MAX = 60_000;
