/**
 * Brings the events of the keys of all shards to the subscribers that have come through the endpoint. Each shard has one stream, from
 * this node's replica if there is one, so an event arrives once, also if the shard changes its leader. If its source fails,
 * it continues at another replica. The streams are open only while someone listens.
 */

import type { Cancel, Scheduler } from '../../../base/host/scheduler.js';
import { every } from '../../../base/host/waiting.js';
import type { Reply } from '../../../base/resp/reply.js';
import type { Shard, Shards } from '../../replica/contract/engine.js';
import { NOTICES_REQUEST, type Stream } from '../../replica/contract/stream.js';
import type { KeyNotice } from '../../store/changes/key-events.js';
import { NoticeProgress } from './notice-progress.js';
import type { Receiver, Subscriptions } from './subscriptions.js';

/** A shard that is down must not keep a client from the events of the others. */
const READY_MS_MAX = 2000;
const SWEEP_MS = 2000;
const ANY_READ = { kind: 'single', database: 0, arguments: ['DBSIZE'] } as const;

export interface NoticeReader {
  notice(notice: KeyNotice): void;
  /** Some events of a shard will never arrive. */
  missed(): void;
  /** Whether someone can see the order of the events of writes. */
  needsOrder(): boolean;
}

export class AllShardNotices {
  readonly listeners = new Set<Receiver>();
  private streams: readonly Stream[] = [];
  private readonly unopened = new Set<Shard>();
  /** For each client that is about to listen, what to call when the last stream has opened. */
  private readonly joining = new Set<() => void>();
  private stopSweeping: Cancel | undefined;

  constructor(
    private readonly shards: Shards,
    private readonly subscriptions: Subscriptions,
    private readonly scheduler: Scheduler,
    private readonly reader: NoticeReader,
  ) {}

  /** Calls `subscribe` once the receiver will get the events of all later writes. */
  join(receiver: Receiver, subscribe: () => void): void {
    if (this.listeners.has(receiver)) {
      subscribe();
      return;
    }
    const { joining, shards } = this;
    const finish = (): void => {
      if (!joining.delete(catchUp)) return;
      timeout.cancel();
      this.listeners.add(receiver);
      subscribe();
    };
    // A replica that lags behind would otherwise report earlier writes, which the client may have seen on its last connection.
    const catchUp = (): void => shards.read(ANY_READ, 'linearizable', shards.all, finish);
    const timeout = this.scheduler.timeouts.start(READY_MS_MAX, finish, { keepsAlive: false });
    if (this.streams.length === 0) this.open();
    joining.add(catchUp);
    if (this.unopened.size === 0) catchUp();
  }

  private open(): void {
    const { shards, unopened } = this;
    for (const shard of shards.all) unopened.add(shard);
    this.streams = shards.all.map((shard) => this.follow(shard));
    this.stopSweeping = every(this.scheduler, SWEEP_MS, () => this.sweep());
  }

  private follow(shard: Shard): Stream {
    const { joining, reader, unopened } = this;
    /** Up to where the sources have reported. */
    let revision: number | null = null;
    let request: readonly Reply[] = NOTICES_REQUEST;
    const progress = new NoticeProgress(shard, this.scheduler);
    shard.delayReply = (reply) => (reader.needsOrder() ? progress.afterEvents(reply) : reply());
    return shard.follow({
      request: () => {
        if (revision !== null) request = [...NOTICES_REQUEST, revision];
        return request;
      },
      opened: () => {
        if (request === NOTICES_REQUEST) reader.missed();
        if (unopened.delete(shard) && unopened.size === 0) for (const catchUp of joining) catchUp();
      },
      item: (item) => {
        if (item === null) reader.missed();
        else if (typeof item === 'number') {
          revision = item;
          progress.reached(item);
        } else reader.notice(item as KeyNotice);
      },
    });
  }

  private sweep(): void {
    const { joining, listeners, subscriptions } = this;
    for (const listener of listeners) if (!subscriptions.has(listener)) listeners.delete(listener);
    if (listeners.size > 0 || joining.size > 0) return;
    this.stopSweeping?.();
    for (const stream of this.streams) stream.close();
    this.streams = [];
    for (const shard of this.shards.all) shard.delayReply = null;
  }
}
