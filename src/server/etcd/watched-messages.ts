/** Receives the messages of all gateways from the feed of changes, for as long as this one has subscribers. */

import type { ErrorReply } from '../../base/resp/reply.js';
import type { MessageSource } from '../replica/contract/engine.js';
import type { Host } from '../replica/contract/host.js';
import { hasTimedOut } from '../replica/contract/timeouts.js';
import type { Commit } from '../store/changes/change.js';
import type { Audience } from '../store/publication.js';
import type { ChangeWatch } from './change-watch.js';
import { noMajority } from './error-replies.js';
import type { KeyNames } from './keys/key-names.js';
import { decodeMessages, MESSAGES_NAME } from './keys/message-list.js';
import type { KeyReader } from './reads/key-reader.js';

export interface MessageParts {
  readonly changes: Pick<ChangeWatch, 'subscribe' | 'reachedRevision'>;
  readonly reader: Pick<KeyReader, 'read'>;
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

  constructor(private readonly parts: MessageParts) {}

  listen(audience: Audience): void {
    this.audience = audience;
  }

  catchUp(done: Waiter['done']): void {
    const { changes, host, names, reader } = this.parts;
    const waiter = { revision: Number.POSITIVE_INFINITY, startedMs: host.nowMs(), done };
    this.waiters.add(waiter);
    this.stopWatching ??= changes.subscribe({
      changed: (commit) => this.deliver(commit),
      missed: () => this.audience?.missed(),
      live: () => this.endReached(),
    });
    reader.read(
      [names.messages],
      (states) => {
        waiter.revision = states.get(names.messages)?.modRevision ?? 0;
        if (waiter.revision <= changes.reachedRevision) this.end(waiter, null);
      },
      (refusal, waitedMs) => this.end(waiter, refusal ?? noMajority(waitedMs)),
    );
  }

  /** Call it regularly. */
  tick(): void {
    const { host, timeoutMs } = this.parts;
    for (const waiter of this.waiters) {
      const waitedMs = host.nowMs() - waiter.startedMs;
      if (hasTimedOut(host, waiter.startedMs, timeoutMs)) this.end(waiter, noMajority(waitedMs));
    }
    if (this.waiters.size > 0 || this.audience?.isEmpty !== true) return;
    this.stopWatching?.();
    this.stopWatching = null;
  }

  private deliver({ changes }: Commit): void {
    for (const change of changes) {
      if (change.kind !== 'note' || change.name !== MESSAGES_NAME) continue;
      for (const publication of decodeMessages(change.value)) this.audience?.deliver(publication);
      this.endReached();
    }
  }

  private endReached(): void {
    const { reachedRevision } = this.parts.changes;
    for (const waiter of this.waiters) if (waiter.revision <= reachedRevision) this.end(waiter, null);
  }

  private end(waiter: Waiter, failure: ErrorReply | null): void {
    if (this.waiters.delete(waiter)) waiter.done(failure);
  }
}
