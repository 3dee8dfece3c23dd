/**
 * The watchers of a node. Each begins at a revision that a majority has confirmed. While there are any, the node keeps
 * asking a majority, because one that is cut off would otherwise look like a cluster in which nothing changes.
 */
import { WATCH_PROGRESS_MS } from '../../../../base/resp/changes.js';
import { ErrorReply, OK } from '../../../../base/resp/reply.js';
import type { Answer } from '../../contract/engine.js';
import type { ChangeHistory, Present, ScopeCopy } from '../../contract/history.js';
import type { Host } from '../../contract/host.js';
import type { WatchRequest } from '../../contract/watch-request.js';
import { SharedReadings } from './shared-readings.js';
import { changeReply, compacted, Watcher, type WatchHandle, type WatchOutput, watchPush } from './watcher.js';

export const WATCHERS_MAX = 3000;
/** Each visits a whole database, and keeps what is replaced meanwhile. */
const COPIES_MAX = 16;
/** How often the output of a slow client is looked at. */
const PAUSE_MS = 10;

export const OTHER_HISTORY = compacted(
  'the cluster was restored, recovered or replaced, so its revisions are other ones',
);
export const TOO_MANY_WATCHERS = new ErrorReply(
  `TRYAGAIN a node serves at most ${WATCHERS_MAX} watchers; end some, or use another node`,
);
const TOO_MANY_COPIES = new ErrorReply(
  `TRYAGAIN a node sends the initial keys of a prefix to at most ${COPIES_MAX} watchers at a time`,
);

export class Watchers {
  private readonly all = new Set<Watcher>();
  private readonly copying = new Set<Watcher>();
  private readonly history: ChangeHistory;
  private readonly readings: SharedReadings;
  private isChecking = false;

  /** `clusterId` must change whenever revisions may be used again. For `offset`, see `contracts/past/revision-offset.ts`. */
  constructor(
    history: ChangeHistory,
    private readonly host: Pick<Host, 'after' | 'defer'>,
    private readonly clusterId: string,
    private readonly offset: number = 0,
  ) {
    this.history = offset === 0 ? history : withOffset(history, offset);
    this.readings = new SharedReadings(this.history, (watcher) =>
      this.whenRead(watcher, () => this.readings.add(watcher)),
    );
  }

  /** Answers `OK` before the first push, or an error. */
  add(request: WatchRequest, output: WatchOutput, answer: Answer): WatchHandle {
    const watcher: Watcher = new Watcher(request.scope, output, () => {
      this.all.delete(watcher);
      this.copying.delete(watcher);
    });
    const begin = (present: Present | ErrorReply): void => {
      const refusal = present instanceof ErrorReply ? present : this.refusalOf(request, present);
      if (refusal !== null) watcher.end(null);
      answer(refusal ?? OK);
      if (!watcher.isEnded && !(present instanceof ErrorReply)) this.begin(watcher, request, present);
    };
    this.history.confirm(begin);
    return watcher;
  }

  private refusalOf({ from, history, isInitial, scope }: WatchRequest, present: Present): ErrorReply | null {
    if (history !== null && !this.continues(history, present)) return OTHER_HISTORY;
    // 0 and 1 are the beginning of any history.
    if (from !== null && from > 1 && from <= this.offset) return OTHER_HISTORY;
    if (from !== null && from > present.revision + 1) {
      return compacted(
        `revision ${from} is ahead of the cluster, which is at ${present.revision}; it may have been restored or recovered`,
      );
    }
    if (this.all.size >= WATCHERS_MAX) return TOO_MANY_WATCHERS;
    return isInitial && scope.isPrefix && this.copying.size >= COPIES_MAX ? TOO_MANY_COPIES : null;
  }

  private nameOf({ origin, term }: Present): string {
    return `${this.clusterId}${origin}.${term}`;
  }

  private continues(name: string, present: Present): boolean {
    const term = Number(name.slice(name.lastIndexOf('.') + 1));
    return term <= present.term && name === this.nameOf({ ...present, term });
  }

  private begin(watcher: Watcher, { from, isInitial, scope }: WatchRequest, present: Present): void {
    this.all.add(watcher);
    this.checkSoon();
    const follow = (revision: number): void => {
      this.copying.delete(watcher);
      watcher.revision = revision;
      watcher.send(watchPush('following', revision, this.nameOf(present)));
      if (!watcher.isEnded) this.readings.add(watcher);
    };
    if (!isInitial) {
      follow(from === null ? present.revision : Math.max(from - 1, this.offset));
      return;
    }
    if (scope.isPrefix) this.copying.add(watcher);
    this.history.copy(scope, present, (copy) => {
      watcher.leave = () => copy.end();
      if (watcher.isEnded) copy.end();
      else this.sendKeys(watcher, copy, () => follow(copy.revision));
    });
  }

  private sendKeys(watcher: Watcher, copy: ScopeCopy, done: () => void): void {
    copy.read((keys) => {
      if (watcher.isEnded) return;
      if (keys instanceof ErrorReply) watcher.end(keys);
      else if (keys === null) done();
      else {
        watcher.send(watchPush('keys', copy.revision, keys.map(changeReply)));
        this.whenRead(watcher, () => this.sendKeys(watcher, copy, done));
      }
    });
  }

  /** Runs `action` in a later turn, once the client has read enough. Its connection ends if it reads nothing. */
  private whenRead(watcher: Watcher, action: () => void): void {
    const attempt = (): void => {
      if (watcher.isEnded) return;
      if (watcher.output.isFull()) this.host.after(PAUSE_MS, attempt);
      else action();
    };
    this.host.defer(attempt);
  }

  private checkSoon(): void {
    if (this.isChecking || this.all.size === 0) return;
    this.isChecking = true;
    const checked = (present: Present | ErrorReply): void => {
      this.isChecking = false;
      if (present instanceof ErrorReply) for (const watcher of this.all) watcher.end(present);
      else this.readings.reportProgress();
      this.checkSoon();
    };
    this.host.after(WATCH_PROGRESS_MS, () => this.history.confirm(checked));
  }
}

function withOffset(history: ChangeHistory, offset: number): ChangeHistory {
  const moved = <T extends { readonly revision: number }>(one: T, by: number = offset): T => ({
    ...one,
    revision: one.revision + by,
  });
  return {
    confirm: (done) =>
      history.confirm((present) => done(present instanceof ErrorReply ? present : moved(present))),
    read: (after, reader) =>
      history.read(after - offset, {
        changed: ({ changes, revision }) => reader.changed({ changes, revision: revision + offset }),
        compacted: (excess) => reader.compacted(excess),
      }),
    copy: (scope, present, done) => history.copy(scope, moved(present, -offset), (copy) => done(moved(copy))),
  };
}
