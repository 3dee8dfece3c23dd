/** What watchers need of an engine. A revision is the same change on every node: a log index, or a revision of etcd. */
import type { WatchScope } from '../../../base/resp/changes.js';
import type { ErrorReply } from '../../../base/resp/reply.js';
import type { WatchedChange, WatchedCommit } from '../../store/changes/change.js';

export interface Present {
  /** It includes every write that was answered before. */
  readonly revision: number;
  /** The identity of etcd, and its term, which falls only if etcd is restored. Empty and 0 under Raft. */
  readonly origin: string;
  readonly term: number;
}

export interface HistoryReader {
  /** In rising order, and valid only during the call. A commit without changes says how far the reading has come. */
  changed(commit: WatchedCommit): void;
  /** The next changes cannot be had. The reading has ended. `excess` says why, if they exist but are too large. */
  compacted(excess?: string): void;
}

export interface Reading {
  /** False while changes cannot arrive, although a majority may answer. */
  readonly isLive: boolean;
  end(): void;
}

export interface ScopeCopy {
  readonly revision: number;
  /** Answers with the next keys, which may be none, or null after the last ones. Wait for the answer before the next call. */
  read(answer: (keys: readonly WatchedChange[] | ErrorReply | null) => void): void;
  end(): void;
}

export interface ChangeHistory {
  /** Asks a majority. */
  confirm(done: (present: Present | ErrorReply) => void): void;
  /** Reports all changes after a revision that is not in the future, and goes on with new ones. Reports nothing before it returns. */
  read(after: number, reader: HistoryReader): Reading;
  /** The keys at `present`, or at a later revision. */
  copy(scope: WatchScope, present: Present, done: (copy: ScopeCopy) => void): void;
}
