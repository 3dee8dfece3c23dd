/**
 * The changes of all keys, as the caches of clients need them: from the engine's feed, or from a stream for each shard. A node that is
 * cut off gets no changes and would not notice, so each feed counts only while reads confirm that it is current.
 *
 * A feed must therefore come from where those reads are answered: this node's replica, the leader of the shard, or the same
 * member of etcd.
 */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { shardOfKey } from '../../../../contracts/shards/slots.js';
import { type Change, type Commit, isExpiry } from '../../../store/changes/change.js';
import { DATABASE_COUNT } from '../../../store/keyspace/keyspace.js';
import { CATCH_UP_READ, type Engine, type Shard } from '../../contract/engine.js';
import type { Host } from '../../contract/host.js';
import { KEYS_REQUEST, type KeyItem } from '../../contract/stream.js';
import { askEach } from '../../shared/ask-all.js';

/** How often `tick` must be called. */
export const TICK_MS = 250;

export type TrackedEngine = Pick<Engine, 'answeringIndex' | 'changes' | 'hasOwnLog' | 'read' | 'shards'>;

export interface KeyNews {
  /** `isCounted`: it is one write's change of the key, so it may be matched with the writes of a client. */
  changed(key: BinaryString, isCounted: boolean): void;
  flushed(): void;
  /** Any key of this feed may have changed unreported. */
  missed(feed: number): void;
}

interface Feed {
  readonly number: number;
  readonly reader: Pick<Engine, 'read'>;
  isLive(): boolean;
  /** The caches know of everything that was acknowledged before this time. */
  currentMs: number;
  isConfirming: boolean;
}

export class KeyFeeds {
  /** By shard; one without shards. */
  private readonly feeds: Feed[] = [];
  private readonly endings: (() => void)[] = [];
  private readonly openedMs: number;
  private lastCommit: Commit | null = null;
  private isClosed = false;

  /** `doubtMs`: how long a feed counts without a confirmation. */
  constructor(
    private readonly engine: TrackedEngine,
    private readonly host: Pick<Host, 'nowMs'>,
    private readonly doubtMs: number,
    private readonly news: KeyNews,
  ) {
    this.openedMs = host.nowMs();
  }

  open(): void {
    const { shards } = this.engine;
    if (shards === null) this.followEngine();
    else for (const shard of shards.all) this.followShard(shard);
  }

  /** Whether some feed has not begun yet, and is still expected to. */
  get isOpening(): boolean {
    return this.host.nowMs() - this.openedMs < this.doubtMs && this.feeds.some((feed) => !feed.isLive());
  }

  feedOf(key: BinaryString): number {
    return this.feeds.length === 1 ? 0 : shardOfKey(key, this.feeds.length);
  }

  /** Call it while a write is answered. Null unless this node knows which of the reported changes are those of the write. */
  get answeredChanges(): readonly Change[] | null {
    const index = this.engine.answeringIndex;
    if (index === null) return null;
    return this.lastCommit?.revision === index ? this.lastCommit.changes : [];
  }

  /** Calls `done` after a read has confirmed the feed of `key`, or all feeds, or has failed to. */
  catchUp(key: BinaryString | undefined, done: () => void): void {
    const feeds = this.feeds.filter(({ number }) => key === undefined || number === this.feedOf(key));
    askEach(feeds, ({ reader }, answer) => reader.read(CATCH_UP_READ, 'linearizable', answer), done);
  }

  tick(): void {
    const nowMs = this.host.nowMs();
    this.lastCommit = null;
    for (const feed of this.feeds) {
      if (nowMs - feed.currentMs >= this.doubtMs - TICK_MS) this.missed(feed);
      if (!feed.isConfirming) this.confirm(feed, nowMs);
    }
  }

  close(): void {
    this.isClosed = true;
    for (const end of this.endings) end();
  }

  private confirm(feed: Feed, askedMs: number): void {
    feed.isConfirming = true;
    feed.reader.read(CATCH_UP_READ, 'linearizable', (reply) => {
      feed.isConfirming = false;
      this.engine.changes?.followReads?.();
      if (!(reply instanceof ErrorReply) && feed.isLive()) feed.currentMs = Math.max(feed.currentMs, askedMs);
    });
  }

  private missed(feed: Feed): void {
    feed.currentMs = this.host.nowMs();
    if (!this.isClosed) this.news.missed(feed.number);
  }

  private add(reader: Feed['reader'], isLive: Feed['isLive']): Feed {
    const feed = { number: this.feeds.length, reader, isLive, currentMs: this.openedMs, isConfirming: false };
    this.feeds.push(feed);
    return feed;
  }

  private followEngine(): void {
    const { changes } = this.engine;
    if (changes === null) return;
    const feed = this.add(this.engine, () => changes.isLive);
    let hasBegun = false;
    const end = changes.subscribe({
      changed: (commit) => {
        this.lastCommit = commit;
        for (const change of commit.changes) this.report(change);
      },
      missed: () => this.missed(feed),
      poll: () => this.missed(feed),
      // Later, the feed continues where it has stopped, or reports the gap.
      live: () => {
        if (!hasBegun) this.missed(feed);
        hasBegun = true;
      },
    });
    this.endings.push(end);
  }

  private report(change: Change): void {
    if (change.kind === 'note') for (const key of change.overwritten ?? []) this.news.changed(key, false);
    else if (change.database >= DATABASE_COUNT) return;
    else if ('key' in change) this.news.changed(change.key, !isExpiry(change));
    else this.news.flushed();
  }

  private followShard(shard: Shard): void {
    let isOpen = false;
    const feed = this.add(shard, () => isOpen);
    const setOpen = (value: boolean): void => {
      if (value || isOpen) this.missed(feed);
      isOpen = value;
    };
    const item = (keys: Reply): void => {
      if (keys === null) this.news.flushed();
      else for (const [, key] of keys as readonly KeyItem[]) this.news.changed(key, true);
    };
    const stream = shard.follow({
      request: () => KEYS_REQUEST,
      needsLeader: true,
      opened: () => setOpen(true),
      interrupted: () => setOpen(false),
      item,
    });
    this.endings.push(() => stream.close());
  }
}
