/**
 * The watchers of a node with shards. Each reads one shard from a replica, here or on another node. If that fails or gives the shard
 * up, the watch continues on another one, at the next revision: revisions are log indexes, so all replicas have the same.
 */

import { WATCH_PROGRESS_MS, type WatchScope } from '../../../../base/resp/changes.js';
import { hasHashTag } from '../../../../base/resp/key-slot.js';
import { ErrorReply, isError, OK, type PushReply, type Reply } from '../../../../base/resp/reply.js';
import { type ShardScope, shardOfKey } from '../../../../contracts/shards/slots.js';
import type { Answer, Shard, Shards } from '../../contract/engine.js';
import { inShard, NOT_SERVING, readUnconfirmed } from '../../contract/error-replies.js';
import type { Host } from '../../contract/host.js';
import { type Stream, type StreamReader, watchWords } from '../../contract/stream.js';
import { timeLeftMs } from '../../contract/timeouts.js';
import type { WatchRequest } from '../../contract/watch-request.js';
import { type WatchHandle, type WatchOutput, watchPush } from '../../shared/watch/watcher.js';
import { OTHER_HISTORY, TOO_MANY_WATCHERS, WATCHERS_MAX } from '../../shared/watch/watchers.js';

const KEYS_LOST = new ErrorReply('TRYAGAIN the replica that sent the initial keys was lost; watch again');

type WatchHost = Pick<Host, 'after' | 'nowMs' | 'timeouts'>;

export class ShardWatchers {
  private count = 0;

  constructor(
    private readonly shards: Shards,
    private readonly host: WatchHost,
    private readonly clusterId: string,
    private readonly requestMs: number,
  ) {}

  add(request: WatchRequest, output: WatchOutput, answer: Answer, selected: ShardScope): WatchHandle | null {
    const { host, requestMs } = this;
    const refuse = (error: ErrorReply): null => {
      answer(error);
      return null;
    };
    const shard = this.shardOf(request.scope, selected);
    if (shard === undefined) return refuse(spansShards(this.shards.all.length));
    const history = `${this.clusterId}/${shard.id}`;
    if ((request.history ?? history) !== history) return refuse(OTHER_HISTORY);
    if (this.count >= WATCHERS_MAX) return refuse(TOO_MANY_WATCHERS);
    this.count += 1;
    const ended = (): void => {
      this.count -= 1;
    };
    const watch = new ShardWatch({ shard, request, history, output, answer, host, requestMs, ended });
    watch.begin();
    return watch;
  }

  private shardOf({ isPrefix, text }: WatchScope, selected: ShardScope): Shard | undefined {
    const { all } = this.shards;
    if (isPrefix && typeof selected === 'number') return all[selected];
    return !isPrefix || hasHashTag(text) || all.length === 1 ? all[shardOfKey(text, all.length)] : undefined;
  }
}

function spansShards(count: number): ErrorReply {
  return new ErrorReply(
    `CROSSSLOT the keys of a prefix are in ${count} shards, each with its own revisions; use a connection for each, and send SHARD SELECT id first`,
  );
}

interface WatchDependencies {
  readonly shard: Shard;
  readonly request: WatchRequest;
  readonly history: string;
  readonly output: WatchOutput;
  readonly answer: Answer;
  readonly host: WatchHost;
  readonly requestMs: number;
  ended(): void;
}

class ShardWatch implements StreamReader, WatchHandle {
  isEnded = false;
  private stream: Stream | null = null;
  private isAnswered = false;
  /** The client has all changes up to this one. Null until it was sent `following`. */
  private revision: number | null = null;
  /** What a replica has answered that lacks the next changes. Another may still have them. */
  private compacted: ErrorReply | null = null;
  private heardMs: number;
  private cancelCheck: () => void = () => undefined;

  constructor(private readonly dependencies: WatchDependencies) {
    this.heardMs = dependencies.host.nowMs();
  }

  begin(): void {
    this.stream = this.dependencies.shard.follow(this);
    this.check();
  }

  request(): readonly Reply[] {
    const { request } = this.dependencies;
    const { revision } = this;
    return watchWords(revision === null ? request : { ...request, from: revision + 1, isInitial: false });
  }

  /** Another replica would send the keys of another revision. */
  opened(): void {
    if (this.isAnswered && this.revision === null) this.end(KEYS_LOST);
  }

  item(item: Reply): void {
    if (item instanceof ErrorReply) {
      this.refused(item);
      return;
    }
    const push = item as PushReply;
    const [kind, revision, content] = push.items as readonly [string, number, Reply];
    if (kind === 'ended') this.refused(new ErrorReply(String(content), 'received'));
    else if (kind === 'keys') this.send(push);
    else if (kind !== 'following') {
      this.revision = revision;
      this.compacted = null;
      this.stream?.forgetRejections();
      this.send(push);
    } else if (this.revision === null) {
      this.revision = revision;
      this.send(watchPush('following', revision, this.dependencies.history));
    }
  }

  isFull(): boolean {
    return this.dependencies.output.isFull();
  }

  /** Without a reason, the client is not told. */
  end(reason: ErrorReply | null): void {
    if (this.isEnded) return;
    const { answer, ended, output, shard } = this.dependencies;
    this.isEnded = true;
    this.cancelCheck();
    this.stream?.close();
    ended();
    const error = reason && inShard(shard, reason);
    if (!this.isAnswered) answer(error ?? OK);
    else if (error !== null) output.push(watchPush('ended', this.revision ?? 0, error.message));
  }

  private send(push: PushReply): void {
    const { answer, host, output } = this.dependencies;
    this.heardMs = host.nowMs();
    if (!this.isAnswered) {
      this.isAnswered = true;
      answer(OK);
    }
    if (!this.isEnded) output.push(push);
  }

  private refused(error: ErrorReply): void {
    // The stream is about to leave that replica anyway.
    if (error.message === NOT_SERVING.message) return;
    if (isError(error, 'COMPACTED') && this.stream?.rejectSource() === true) this.compacted = error;
    else this.end(error);
  }

  /** A replica that is in touch with a majority reports progress, unless the client holds it up. */
  private check(): void {
    const { host, requestMs } = this.dependencies;
    if (this.isFull()) this.heardMs = host.nowMs();
    const waitedMs = host.nowMs() - this.heardMs;
    const leftMs = timeLeftMs(host, this.heardMs, requestMs + (this.isAnswered ? 2 * WATCH_PROGRESS_MS : 0));
    // A remainder too small to advance the clock would be waited for again and again, so it is rounded up.
    if (leftMs <= 0) this.end(this.compacted ?? readUnconfirmed(waitedMs));
    else this.cancelCheck = host.after(Math.min(Math.ceil(leftMs), WATCH_PROGRESS_MS), () => this.check());
  }
}
