/** A replica's end of the streams of keyspace notifications. It keeps the latest ones for readers whose former source has failed. */

import type { Commit } from '../../../../store/changes/change.js';
import { type KeyNotice, noticesOf } from '../../../../store/changes/key-events.js';
import type { Store } from '../../../../store/store.js';
import type { Host } from '../../../contract/host.js';
import { type Sink, WINDOW_BYTES } from '../../../contract/stream.js';

/** All that is kept must fit into the window of a stream that has just opened. */
const KEPT_BYTES_MAX = WINDOW_BYTES / 2;
/** The approximate size of a notice besides its key. */
const NOTICE_BYTES = 160;

interface Kept {
  readonly revision: number;
  readonly notices: readonly KeyNotice[];
  readonly bytes: number;
}

export class NoticeSource {
  private kept: Kept[] = [];
  private bytes = 0;
  /** The notices of all later revisions are kept. */
  private keptAfter = Number.POSITIVE_INFINITY;
  private keepers = 0;
  private unsubscribe: (() => void) | null = null;

  constructor(
    private readonly store: Pick<Store, 'changes' | 'history' | 'lastApplied'>,
    private readonly host: Pick<Host, 'defer'>,
  ) {}

  /** Keeps the latest notices until the returned function is called. */
  keep(): () => void {
    const { store } = this;
    if (this.keepers++ === 0) {
      this.restart(store.lastApplied);
      this.unsubscribe = store.changes.subscribe({
        changed: (commit) => this.add(commit),
        missed: () => this.restart(store.lastApplied),
      });
    }
    return () => {
      if (--this.keepers > 0) return;
      this.unsubscribe?.();
      this.restart(Number.POSITIVE_INFINITY);
    };
  }

  /** Reports what follows the revision `after`, or the present. The returned function ends that. */
  serve(after: number | null, sink: Sink): () => void {
    const { store } = this;
    let reported = after ?? store.lastApplied;
    let isEnded = false;
    const report = (revision: number, notices: readonly KeyNotice[]): void => {
      // This replica may lag behind the former source.
      if (isEnded || revision <= reported) return;
      for (const notice of notices) {
        if (sink.isFull()) {
          sink.giveUp();
          return;
        }
        sink.item(notice);
      }
      reported = revision;
      sink.item(revision);
    };
    if (reported < Math.min(this.keptAfter, store.lastApplied)) sink.item(null);
    else for (const { notices, revision } of this.kept) report(revision, notices);
    reported = Math.max(reported, store.lastApplied);
    sink.item(reported);
    const endings = [
      store.changes.subscribe({
        changed: ({ changes, revision }) => report(revision, noticesOf(changes)),
        missed: () => sink.item(null),
      }),
      // Entries without changes count too, or the reader of a quiet shard would seem to be behind a replica that has started since.
      store.history.subscribe(() => this.host.defer(() => report(store.lastApplied, []))),
    ];
    return () => {
      isEnded = true;
      for (const end of endings) end();
    };
  }

  private add({ changes, revision }: Commit): void {
    const notices = noticesOf(changes);
    const bytes = notices.reduce((sum, [, key]) => sum + NOTICE_BYTES + key.length, NOTICE_BYTES);
    this.kept.push({ revision, notices, bytes });
    this.bytes += bytes;
    while (this.bytes > KEPT_BYTES_MAX) {
      const oldest = this.kept.shift() as Kept;
      this.bytes -= oldest.bytes;
      this.keptAfter = oldest.revision;
    }
  }

  private restart(revision: number): void {
    this.kept = [];
    this.bytes = 0;
    this.keptAfter = revision;
  }
}
