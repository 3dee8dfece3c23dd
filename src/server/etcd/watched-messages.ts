/**
 * Receives the messages of all gateways from the feed of changes, for as long as this one has subscribers. While the feed does not
 * deliver, it reads them from the history of their key.
 */

import type { ErrorReply } from '../../base/resp/reply.js';
import type { MessageSource } from '../replica/contract/engine.js';
import type { Host } from '../replica/contract/host.js';
import { hasTimedOut } from '../replica/contract/timeouts.js';
import type { Commit } from '../store/changes/change.js';
import type { Audience } from '../store/publication.js';
import type { ChangeWatch } from './change-watch.js';
import type { EtcdClient } from './client/etcd-client.js';
import { noMajority, withObstacle } from './error-replies.js';
import type { GatewayListeners } from './gateways/gateway-listeners.js';
import type { KeyNames } from './keys/key-names.js';
import { decodeMessages, MESSAGES_NAME } from './keys/message-list.js';
import type { KeyReader } from './reads/key-reader.js';
import type { PastValues } from './reads/past-values.js';

export interface MessageParts {
  readonly changes: Pick<
    ChangeWatch,
    'isPolled' | 'reachedRevision' | 'skippedMessageRevision' | 'subscribe'
  >;
  readonly client: Pick<EtcdClient, 'obstacle'>;
  readonly reader: Pick<KeyReader, 'read'>;
  /** Reads the past values of the key that carries the messages. */
  readonly readPast: (after: () => number) => Promise<PastValues | null>;
  readonly listeners?: GatewayListeners | undefined;
  readonly names: KeyNames;
  readonly host: Pick<Host, 'nowMs'>;
  readonly timeoutMs: number;
}

interface Waiter {
  /** Of the newest messages when it began; Infinity until etcd has answered. */
  revision: number;
  readonly startedMs: number;
  readonly done: (failure: ErrorReply | null) => void;
}

export class WatchedMessages implements MessageSource {
  private audience: Audience | null = null;
  private readonly waiters = new Set<Waiter>();
  private stopWatching: (() => void) | null = null;
  /** The messages up to this revision were read without the feed, which may still bring them. */
  private polledRevision = 0;
  private isPollDue = false;
  private isPolling = false;

  constructor(private readonly parts: MessageParts) {}

  get gateways(): GatewayListeners | undefined {
    return this.parts.listeners;
  }

  listen(audience: Audience): void {
    this.audience = audience;
  }

  catchUp(done: Waiter['done']): void {
    const { changes, host, names, reader } = this.parts;
    const waiter = { revision: Number.POSITIVE_INFINITY, startedMs: host.nowMs(), done };
    this.waiters.add(waiter);
    this.stopWatching ??= changes.subscribe({
      changed: (commit) => this.deliver(commit),
      missed: () => changes.skippedMessageRevision <= this.polledRevision || this.missed(0),
      poll: () => {
        this.isPollDue = true;
      },
      live: () => this.endReached(),
    });
    void this.gateways?.show(true).then(() => this.endReached());
    reader.read(
      [names.messages],
      (states) => {
        waiter.revision = states.get(names.messages)?.modRevision ?? 0;
        if (this.isReached(waiter)) this.end(waiter, null);
      },
      (refusal, waitedMs) => this.end(waiter, refusal ?? noMajority(waitedMs)),
    );
  }

  /** Call it regularly. */
  tick(): void {
    const { host, timeoutMs } = this.parts;
    if (this.isPollDue && !this.isPolling) void this.poll();
    this.endReached();
    for (const waiter of this.waiters) {
      const waitedMs = host.nowMs() - waiter.startedMs;
      if (hasTimedOut(host, waiter.startedMs, timeoutMs)) this.end(waiter, noMajority(waitedMs));
    }
    if (this.waiters.size > 0 || this.audience?.isEmpty !== true) return;
    void this.gateways?.show(false);
    this.stopWatching?.();
    this.stopWatching = null;
    this.polledRevision = 0;
  }

  private get reachedRevision(): number {
    return Math.max(this.parts.changes.reachedRevision, this.polledRevision);
  }

  private async poll(): Promise<void> {
    const { changes, readPast } = this.parts;
    const { stopWatching } = this;
    this.isPollDue = stopWatching !== null && changes.isPolled;
    // Until the feed has begun, no revision separates the new messages from the old ones.
    if (!this.isPollDue || changes.reachedRevision < 0) return;
    this.isPollDue = false;
    this.isPolling = true;
    const past = await readPast(() => this.reachedRevision);
    this.isPolling = false;
    if (
      past === null ||
      stopWatching !== this.stopWatching ||
      !changes.isPolled ||
      changes.reachedRevision < 0
    ) {
      this.isPollDue = true;
      return;
    }
    // Only a restored etcd is behind an earlier read.
    if (!past.isComplete || past.revision < this.polledRevision) this.missed(past.revision);
    for (const { modRevision, value } of past.values)
      if (modRevision > this.reachedRevision) this.publish(value);
    this.polledRevision = past.revision;
    this.endReached();
  }

  private missed(polledRevision: number): void {
    this.polledRevision = polledRevision;
    this.audience?.missed();
  }

  private publish(list: string): void {
    for (const publication of decodeMessages(list)) this.audience?.deliver(publication);
  }

  private deliver({ changes, revision }: Commit): void {
    for (const change of changes) {
      if (change.kind !== 'note' || change.name !== MESSAGES_NAME) continue;
      if (revision > this.polledRevision) this.publish(change.value);
      this.endReached();
    }
  }

  private endReached(): void {
    for (const waiter of this.waiters) if (this.isReached(waiter)) this.end(waiter, null);
  }

  private isReached({ revision }: Waiter): boolean {
    return revision <= this.reachedRevision && this.gateways?.isShown !== false;
  }

  private end(waiter: Waiter, failure: ErrorReply | null): void {
    if (this.waiters.delete(waiter))
      waiter.done(failure && withObstacle(failure, this.parts.client.obstacle));
  }
}
