/**
 * Tells the clients of a node which keys they must drop from their caches. The rule: after the reply to a read, its client gets an
 * invalidation for any change that the reply may not show. One too many does no harm, so each doubt is decided that way.
 *
 * Nothing about this is replicated. The node notes the keys of a request before it starts. If one of them changes before the
 * reply is known, an invalidation follows the reply. An invalidation takes its place behind the replies that are known, and ahead
 * of requests that still run or block.
 */

import { countStep } from '../../../../base/progress/work-meter.js';
import {
  type BinaryString,
  ErrorReply,
  isError,
  NULL_ARRAY,
  type Reply,
} from '../../../../base/resp/reply.js';
import type { ClientCommand } from '../../../store/command.js';
import { hasScripts } from '../../../store/commands/scripts/script-entries.js';
import { isLongRead } from '../../../store/long-commands.js';
import { isRead } from '../../../store/reply-room.js';
import type { Answer } from '../../contract/engine.js';
import type { Host } from '../../contract/host.js';
import { KeyFeeds, TICK_MS, type TrackedEngine } from './key-feeds.js';
import { certainlyChanged, type KeyUse, keyUseOf } from './key-use.js';
import { OwnWrites } from './own-writes.js';
import { TrackedKeys } from './tracked-keys.js';
import { type Invalidate, Tracker } from './tracker.js';

/** A feed counts for this long without a confirmation, which outlasts a failover. */
const DOUBT_MS_MIN = 2000;
const DOUBT_ELECTIONS = 5;
const OPENING_POLL_MS = 5;

export interface TrackingHost extends Pick<Host, 'after' | 'nowMs'> {
  /** Runs an action before the next input is handled. */
  soon(action: () => void): void;
}

/** A request of a client, from its start to its reply. */
export interface TrackedRequest {
  readonly command: ClientCommand;
  /** Whether it may wait for as long as it takes. */
  readonly isBlocking: boolean;
  /** Asked when the reply is known: whether the client may cache what it has read. */
  isCached(): boolean;
}

/** A key that running requests use. */
interface BusyKey {
  users: number;
  /** The moment of its latest change. */
  changed: number;
}

export class Tracking {
  readonly table = new TrackedKeys();
  /** The longest time for which a cache stays stale while this node is cut off. */
  readonly doubtMs: number;
  /** What NOLOOP may add to that, for a key that the client is writing. */
  readonly hiddenMs: number;
  private readonly trackers = new Map<Tracker, OwnWrites>();
  private readonly broadcast = new Set<Tracker>();
  private readonly skippingOwn = new Map<Tracker, OwnWrites>();
  private readonly busy = new Map<BinaryString, BusyKey>();
  /** Null while no one tracks. */
  private feeds: KeyFeeds | null = null;
  private cancelTick = (): void => undefined;
  /** Rises with each report of a feed, which orders those with the starts of requests. */
  private moment = 0;
  private flushedMoment = 0;
  /** By feed. */
  private readonly missedMoments: number[] = [];

  constructor(
    private readonly engine: TrackedEngine,
    private readonly host: TrackingHost,
    electionTimeoutMs: number,
  ) {
    this.doubtMs = Math.max(DOUBT_MS_MIN, DOUBT_ELECTIONS * electionTimeoutMs);
    this.hiddenMs = this.doubtMs / 2;
  }

  get isActive(): boolean {
    return this.feeds !== null;
  }

  get clientCount(): number {
    return this.trackers.size;
  }

  get prefixCount(): number {
    return new Set([...this.broadcast].flatMap(({ prefixes }) => prefixes)).size;
  }

  add(send: Invalidate): Tracker {
    const tracker = new Tracker(send, (action) => this.host.soon(action));
    this.trackers.set(
      tracker,
      new OwnWrites(this.hiddenMs / TICK_MS, (key) => this.invalidate(tracker, key)),
    );
    if (this.feeds === null) this.open();
    return tracker;
  }

  /** Calls `done` once changes are arriving, or should have. Until then, clients would have to drop everything again. */
  whenOpen(done: () => void): void {
    if (this.feeds?.isOpening === true) this.host.after(OPENING_POLL_MS, () => this.whenOpen(done));
    else done();
  }

  configure(tracker: Tracker, prefixes: readonly BinaryString[], skipsOwn: boolean): void {
    const own = this.trackers.get(tracker);
    if (own === undefined) return;
    own.giveUpAll();
    tracker.prefixes = prefixes;
    if (tracker.isBroadcast) this.broadcast.add(tracker);
    if (skipsOwn) this.skippingOwn.set(tracker, own);
    else this.skippingOwn.delete(tracker);
  }

  remove(tracker: Tracker): void {
    this.trackers.delete(tracker);
    this.broadcast.delete(tracker);
    this.skippingOwn.delete(tracker);
    this.table.removeAll(tracker);
    if (this.trackers.size > 0) return;
    this.cancelTick();
    this.feeds?.close();
    this.feeds = null;
  }

  /** Call it before the request starts. It returns what must get the reply instead of `answer`. */
  follow(tracker: Tracker, request: TrackedRequest, answer: Answer): Answer {
    const { command } = request;
    const use = keyUseOf(command);
    const began = this.moment;
    const isAtOnce = this.isReadAtOnce(request);
    const keys = isAtOnce ? [] : [...use.read, ...use.written];
    for (const key of keys) this.occupy(key);
    const own = request.isBlocking ? undefined : this.skippingOwn.get(tracker)?.begin(use.written);
    const finish: Answer = (reply) => {
      if (isAtOnce) tracker.sendDue();
      if (this.trackers.has(tracker)) {
        this.wrote(tracker, use, reply, began);
        // The feed has yet to report what a transaction wrote after reading it, and on etcd it may never.
        const unreported = new Set(this.knowsChanges || hasScripts(command) ? [] : use.written);
        for (const key of request.isCached() ? use.read : []) {
          const isCurrent = isAtOnce || own?.covers(key) === true;
          this.read(tracker, key, !isCurrent && (unreported.has(key) || this.mayHaveChanged(key, began)));
        }
        own?.end(this.ownChanges(command, use, reply));
      }
      for (const key of keys) this.release(key);
      answer(reply);
      tracker.sendDue();
    };
    if (!hasScripts(command)) return finish;
    // A script may write keys that it does not declare, and only the feed names those.
    return (reply) => {
      const { feeds } = this;
      if (feeds === null || this.knowsChanges || isUndecided(reply)) finish(reply);
      else feeds.catchUp(keys[0], () => finish(reply));
    };
  }

  /** Like `follow`, for a flush by a client that does not track. */
  followFlush(answer: Answer): Answer {
    const began = this.moment;
    return (reply) => {
      this.wasFlushed(reply, began);
      answer(reply);
    };
  }

  /** Whether this node evaluates the request on the keys whose changes it reports, in the moment in which it answers. */
  private isReadAtOnce({ command, isBlocking }: TrackedRequest): boolean {
    const { hasOwnLog, shards } = this.engine;
    if (!hasOwnLog || shards !== null || isBlocking || command.kind !== 'single') return false;
    return isRead(command) && !isLongRead(command);
  }

  /** Whether the feed has already reported the changes of the write that is being answered. */
  private get knowsChanges(): boolean {
    return (this.feeds?.answeredChanges ?? null) !== null;
  }

  private ownChanges(command: ClientCommand, use: KeyUse, reply: Reply): readonly BinaryString[] {
    const changes = this.feeds?.answeredChanges ?? null;
    if (changes === null || reply instanceof ErrorReply) return certainlyChanged(command, use, reply);
    return changes.flatMap((change) => ('cause' in change ? change.key : []));
  }

  /** The feed may report a write only after its reply, but its own client must not read the old value from its cache. */
  private wrote(tracker: Tracker, use: KeyUse, reply: Reply, began: number): void {
    if (use.flushes) this.wasFlushed(reply, began);
    if (this.skippingOwn.has(tracker) || reply === NULL_ARRAY) return;
    if (this.knowsChanges && !(reply instanceof ErrorReply)) return;
    for (const key of use.written) if (!this.mayHaveChanged(key, began)) this.invalidate(tracker, key);
  }

  /** Redis announces every flush. The feed reports none of an empty database, and on etcd only the deleted keys. */
  private wasFlushed(reply: Reply, began: number): void {
    const isDone = !(reply instanceof ErrorReply) || isError(reply, 'UNKNOWNOUTCOME');
    if (isDone && reply !== NULL_ARRAY && this.flushedMoment <= began) this.flushed();
  }

  /** `isOutdated`: the key may have changed since it was read, and the invalidation for that must follow the reply. */
  private read(tracker: Tracker, key: BinaryString, isOutdated: boolean): void {
    if (!tracker.isBroadcast) {
      tracker.feeds.add(this.feeds?.feedOf(key) ?? 0);
      this.table.add(tracker, key);
    }
    if (isOutdated) this.invalidate(tracker, key);
  }

  private mayHaveChanged(key: BinaryString, since: number): boolean {
    const missed = this.missedMoments[this.feeds?.feedOf(key) ?? 0] ?? 0;
    return Math.max(this.busy.get(key)?.changed ?? 0, this.flushedMoment, missed) > since;
  }

  private occupy(key: BinaryString): void {
    const busy = this.busy.get(key);
    if (busy === undefined) this.busy.set(key, { users: 1, changed: 0 });
    else busy.users += 1;
  }

  private release(key: BinaryString): void {
    const busy = this.busy.get(key);
    if (busy === undefined || busy.users === 1) this.busy.delete(key);
    else busy.users -= 1;
  }

  private open(): void {
    const feeds = new KeyFeeds(this.engine, this.host, this.doubtMs, {
      changed: (key, isCounted) => this.changed(key, isCounted),
      flushed: () => this.flushed(),
      missed: (feed) => this.missed(feed),
    });
    const tick = (): void => {
      this.cancelTick = this.host.after(TICK_MS, tick);
      feeds.tick();
      for (const own of this.skippingOwn.values()) own.tick();
    };
    this.feeds = feeds;
    this.cancelTick = this.host.after(TICK_MS, tick);
    feeds.open();
  }

  private changed(key: BinaryString, isCounted: boolean): void {
    countStep();
    this.moment += 1;
    const busy = this.busy.get(key);
    if (busy !== undefined) busy.changed = this.moment;
    for (const [tracker, own] of this.skippingOwn)
      if (!own.hides(key, isCounted)) this.invalidate(tracker, key);
    for (const tracker of [...this.table.readersOf(key), ...this.broadcast])
      if (!this.skippingOwn.has(tracker)) this.invalidate(tracker, key);
  }

  private flushed(): void {
    this.moment += 1;
    this.flushedMoment = this.moment;
    this.table.clear(this.trackers.keys());
    for (const [tracker, own] of this.trackers) {
      own.giveUpAll();
      this.invalidateAll(tracker);
    }
  }

  private missed(feed: number): void {
    this.moment += 1;
    this.missedMoments[feed] = this.moment;
    if (this.engine.shards === null) this.table.clear(this.trackers.keys());
    for (const [tracker, own] of this.trackers) {
      own.giveUpAll();
      if (tracker.isBroadcast || tracker.feeds.has(feed)) this.invalidateAll(tracker);
    }
  }

  /** Does nothing if the client cannot have the key. */
  private invalidate(tracker: Tracker, key: BinaryString): void {
    if (tracker.prefixOf(key) !== undefined || this.table.remove(tracker, key)) tracker.invalidate(key);
  }

  private invalidateAll(tracker: Tracker): void {
    this.table.removeAll(tracker);
    tracker.feeds.clear();
    tracker.invalidate(null);
  }
}

/** After these errors, a read would probably wait for a majority in vain. */
function isUndecided(reply: Reply): boolean {
  return isError(reply, 'CLUSTERDOWN') || isError(reply, 'UNKNOWNOUTCOME');
}
