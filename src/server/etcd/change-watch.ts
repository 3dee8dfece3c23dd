/**
 * The feed of changes on etcd: one watch stream on the prefix, open while there are listeners. When the stream fails or falls silent,
 * a new one continues with the revision after the last that it has reported, so each change is reported once.
 *
 * While no stream works, the listeners _poll_ whenever the revision of etcd has changed. Blocked clients and waiters
 * for locks read their keys again, subscribers get their messages from the history of `pubsub/messages`, and the caches
 * of clients are invalidated. Keyspace notifications and `watch` need the changes themselves, so they wait for a
 * stream.
 */

import { countStep } from '../../base/progress/work-meter.js';
import {
  DELETED,
  type KeyValue,
  METHODS,
  type WatchAnswer,
  type WatchEvent,
} from '../../contracts/etcd/messages.js';
import type { Host } from '../replica/contract/host.js';
import type { Change, ChangeFeed, ChangeListener } from '../store/changes/change.js';
import { ChangeListeners } from '../store/changes/change-listeners.js';
import { isDue } from '../store/keyspace/key-record.js';
import type { EtcdClient, OpenStream } from './client/etcd-client.js';
import { STREAMED_BYTES_MAX } from './client/open-channel.js';
import { ABSENT, type HeldKey, heldKeyOf } from './keys/held-key.js';
import type { KeyNames, NameRange } from './keys/key-names.js';
import { expiryOf } from './keys/lease-ids.js';
import { decodeOverwritten, OVERWRITTEN_NAME } from './keys/overwritten.js';
import {
  BACKLOG_BYTES_MAX,
  MEBIBYTE,
  OPEN_MS_MAX,
  type Position,
  refusalOf,
  SilenceCheck,
  UNCONFIRMED,
  type WatchClient,
} from './silence-check.js';

/** A worker that blocks again and again keeps its stream. */
const LINGER_MS = 5000;
const RETRY_MS = 100;
const POLL_MS = 200;
const TAG_BYTES = 8;
const UNKNOWN = Number.POSITIVE_INFINITY;

export class ChangeWatch implements ChangeFeed {
  /** Why changes were last skipped, if it was for their size. */
  excess: string | null = null;
  /** The revision of the newest message in the last gap. It is 0 if there is none, and infinite after a restore. */
  skippedMessageRevision = 0;
  /** Gets each event as etcd reports it, with the state of its key if that is in a database. */
  onEvent: ((keyValue: KeyValue, held: HeldKey | null) => void) | null = null;
  private readonly listeners = new ChangeListeners(false);
  private readonly silence: SilenceCheck;
  private stream: OpenStream | null = null;
  private isAsking = false;
  /** When the stream was opened; null once it is confirmed. */
  private openedMs: number | null = null;
  private retryMs = 0;
  private neededMs = 0;
  /** The revision of etcd and the time at which the listeners last had to poll. */
  private polled = { revision: 0, timeMs: 0 };
  /** Where a gap begins that the listeners have yet to learn of. */
  private gap: Position | null = null;
  /** The next answer was too large with previous values, as that for a large flush is. */
  private omitsPrevious = false;

  constructor(
    private readonly client: WatchClient & Pick<EtcdClient, 'ask' | 'estimateHistory'>,
    private readonly names: KeyNames,
    private readonly host: Pick<Host, 'log' | 'nowMs' | 'randomBytes' | 'wallMs'>,
    /** Null if the next stream starts at the present. */
    private position: Position | null = null,
    /** Otherwise an expiry is reported as a deletion. To tell them apart, etcd has to read the previous value for each event. */
    private readonly reportsExpiry: boolean = false,
  ) {
    this.silence = new SilenceCheck(client, host, this.newRange(), reportsExpiry);
  }

  get isLive(): boolean {
    return this.listeners.isLive;
  }

  get isPolled(): boolean {
    return this.silence.isSuspicious || this.client.watchFailures.isLasting;
  }

  /** Everything up to this revision was reported, or came before the feed began. -1 until it has begun. */
  get reachedRevision(): number {
    return this.position?.revision ?? -1;
  }

  subscribe(listener: ChangeListener): () => void {
    const end = this.listeners.subscribe(listener);
    this.polled.revision = 0;
    this.tendStream();
    return end;
  }

  followReads(): void {
    if (this.stream?.isPreferred() === false) this.close();
  }

  /** Call it regularly. */
  tick(): void {
    this.tendStream();
    if (this.isPolled) this.pollIfDue();
  }

  /** No new stream may help: after a restart of etcd, the gRPC proxy of 3.4.23 keeps asking for all watchers with a token that is gone. */
  private pollIfDue(): void {
    const revision = this.client.decidedHeader?.revision ?? 0;
    const timeMs = this.host.nowMs();
    if (revision === this.polled.revision || timeMs - this.polled.timeMs < POLL_MS) return;
    this.polled = { revision, timeMs };
    this.listeners.poll();
  }

  /** Opens the stream, replaces one that does not deliver, and closes a stream without listeners. */
  private tendStream(): void {
    const nowMs = this.host.nowMs();
    const { listeners, stream } = this;
    if (!listeners.isEmpty) this.neededMs = nowMs;
    if (stream !== null) {
      if (!stream.isUsable() || nowMs - this.neededMs > LINGER_MS) this.close();
      else this.checkSilence();
    } else if (listeners.isEmpty) {
      this.position = null;
      this.silence.forget();
    } else if (!this.isAsking && nowMs >= this.retryMs) void this.askRevision();
  }

  private checkSilence(): void {
    const { openedMs, position, silence } = this;
    if (openedMs !== null) {
      if (silence.givesUpOpening(openedMs)) this.abandon(UNCONFIRMED);
      return;
    }
    const verdict = position && silence.judge(position);
    if (verdict === 'silent') this.abandon('it does not deliver changes that etcd has stored');
    else if (verdict === 'unconfirmed') this.abandon(UNCONFIRMED);
    else if (verdict === 'restored') this.close();
    else if (!this.isLive && !silence.isPersistent) this.listeners.setLive(true);
  }

  private abandon(reason: string): void {
    this.host.log.warn({ after: this.reachedRevision, reason }, 'replacing a silent watch on etcd');
    this.client.watchFailures.failed(reason);
    if (this.silence.isPersistent) this.stream?.blame();
    this.close(true);
  }

  private newRange(): NameRange {
    return this.names.watchedAlone(Buffer.from(this.host.randomBytes(TAG_BYTES)).toString('hex'));
  }

  /** A linearizable read shows the present revision. A member's own may be old, which would look like a restored etcd. */
  private async askRevision(): Promise<void> {
    const { gap, names } = this;
    const request = { key: gap === null ? names.rangeOf(0).key : names.messages, keysOnly: true };
    this.isAsking = true;
    const answer = await this.client.ask(METHODS.range, request, { timeoutMs: OPEN_MS_MAX });
    this.isAsking = false;
    if ('type' in answer) return this.close();
    const { header, keyValues } = answer;
    const revision = gap && header && !isBefore(header, gap) ? (keyValues[0]?.modRevision ?? 0) : UNKNOWN;
    this.skippedMessageRevision = revision < UNKNOWN && revision <= (gap?.revision ?? 0) ? 0 : revision;
    if (header === null || this.listeners.isEmpty) this.close();
    else await this.openUnlessFarBehind(header);
  }

  private async openUnlessFarBehind(present: Position): Promise<void> {
    const { revision } = this.position ?? present;
    if (revision >= present.revision) return this.open(present, 0);
    this.isAsking = true;
    const bytes = await this.client.estimateHistory(revision, OPEN_MS_MAX);
    this.isAsking = false;
    if (this.listeners.isEmpty) this.close();
    else if (bytes <= BACKLOG_BYTES_MAX) this.open(present, bytes);
    else
      this.skip(
        `etcd has stored about ${Math.ceil(bytes / MEBIBYTE)} MiB since then, and a watch catches up on at most ${BACKLOG_BYTES_MAX / MEBIBYTE} MiB`,
      );
  }

  private open(present: Position, backlogBytes: number): void {
    const last = this.position ?? present;
    // etcd was restored from a snapshot, and would wait silently for a revision that it uses for other changes.
    const isRestored = isBefore(present, last);
    if (isRestored) [this.gap, this.skippedMessageRevision] = [{ ...last, revision: UNKNOWN }, UNKNOWN];
    const { revision } = isRestored ? present : last;
    this.position = { revision, raftTerm: present.raftTerm };
    this.openedMs = this.host.nowMs();
    this.silence.opened(present.revision, backlogBytes);
    // It does not ask for fragments: etcd measures a fragment again after each event that it adds (`sendFragments`), which takes
    // quadratic time if one revision deletes many keys.
    const create = {
      ...this.newRange(),
      startRevision: revision + 1,
      previous: this.reportsExpiry && !this.omitsPrevious,
      progressNotify: true,
    };
    this.stream = this.client.stream(
      METHODS.watch,
      { create },
      (answer) => this.receive(answer),
      (isUnreadable, reason) => (isUnreadable ? this.askForLess() : this.fail(reason)),
    );
  }

  private fail(reason: string): void {
    this.client.watchFailures.failed(reason);
    this.close();
  }

  private askForLess(): void {
    if (this.reportsExpiry && !this.omitsPrevious) {
      this.omitsPrevious = true;
      this.close();
    } else
      this.skip(
        `etcd sends the next changes in one answer, and a watch accepts at most ${STREAMED_BYTES_MAX / MEBIBYTE} MiB at once`,
      );
  }

  private receive({ canceled, compactRevision, created, events, header, reason }: WatchAnswer): void {
    if (compactRevision > 0) this.skip(null);
    else if (canceled) {
      this.host.log.warn({ reason }, 'etcd refuses to watch the prefix');
      this.fail(refusalOf(reason));
      // A new login may be all that it takes.
      if (this.client.watchFailures.isLasting) this.retryMs += OPEN_MS_MAX;
    } else if (created) this.confirmed();
    // A stream that has lost its confirmation may have lost changes too.
    else if (this.openedMs !== null) this.abandon(UNCONFIRMED);
    else {
      this.silence.delivered();
      if (!this.isLive) this.listeners.setLive(true);
      if (events.length > 0) this.report(events);
      // A report of progress, which keeps a quiet prefix ahead of compaction.
      else if (header !== null) this.advance(header.revision);
    }
  }

  private confirmed(): void {
    const hasMissed = this.gap !== null;
    this.gap = null;
    this.openedMs = null;
    this.silence.confirmed();
    // Only now, so that listeners who read their keys again miss nothing after that.
    if (hasMissed) this.listeners.missed();
    // Otherwise caches would trust the feed, and watchers would wait without an error.
    if (!this.silence.isPersistent) this.listeners.setLive(true);
  }

  /** etcd never divides the events of one revision among answers. */
  private report(events: readonly WatchEvent[]): void {
    const { stream } = this;
    let changes: Change[] = [];
    for (const [at, event] of events.entries()) {
      // A listener has closed the stream.
      if (this.stream !== stream) return;
      countStep();
      const revision = event.keyValue?.modRevision ?? 0;
      changes.push(...this.changesOf(event));
      if (events[at + 1]?.keyValue?.modRevision === revision) continue;
      this.advance(revision);
      if (changes.length > 0) this.listeners.changed({ revision, changes });
      changes = [];
    }
    if (!this.omitsPrevious) return;
    // The next stream tells expiries from deletions again.
    this.omitsPrevious = false;
    this.close();
  }

  private changesOf({ keyValue, previous, type }: WatchEvent): readonly Change[] {
    if (keyValue === null) return [];
    const place = this.names.placeOf(keyValue.key);
    if (place === null) {
      this.onEvent?.(keyValue, null);
      const name = this.names.withoutPrefix(keyValue.key);
      const note = { kind: 'note', name, value: keyValue.value } as const;
      if (!name.startsWith(OVERWRITTEN_NAME)) return [note];
      return [{ ...note, overwritten: [...decodeOverwritten(note.value)].map(({ key }) => key ?? '') }];
    }
    // etcd keeps an expired key until its lease ends, or until it is overwritten.
    const hasExpired = previous !== null && isDue(expiryOf(previous.lease), this.host.wallMs());
    const expiry: Change[] = hasExpired ? [{ kind: 'expire', ...place }] : [];
    const held = type === DELETED ? ABSENT : heldKeyOf(keyValue);
    this.onEvent?.(keyValue, held);
    const { record } = held;
    if (record === null) return hasExpired ? expiry : [{ kind: 'delete', ...place, cause: null }];
    const isNew = hasExpired || keyValue.createRevision === keyValue.modRevision;
    return [...expiry, { kind: 'put', ...place, record, isNew, cause: null }];
  }

  private advance(revision: number): void {
    if (this.position !== null && revision > this.position.revision)
      this.position = { ...this.position, revision };
  }

  /**
   * Continues at the present, because the next changes cannot be had. The listeners learn that they have missed changes
   * once the next stream is confirmed.
   */
  private skip(excess: string | null): void {
    if (excess !== null)
      this.host.log.warn({ after: this.reachedRevision, reason: excess }, 'skipped changes of etcd');
    this.excess = excess;
    this.gap ??= this.position;
    this.position = null;
    this.close();
  }

  /** Ends the stream. The next tick opens another, if there are listeners. */
  close(isSilent = false): void {
    this.silence.reset();
    this.stream?.cancel(isSilent);
    this.stream = null;
    this.retryMs = this.host.nowMs() + RETRY_MS;
    this.listeners.setLive(false);
  }
}

function isBefore(one: Position, other: Position): boolean {
  return one.revision < other.revision || one.raftTerm < other.raftTerm;
}
