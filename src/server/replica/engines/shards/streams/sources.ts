/** What a replica reports on a stream. Requests and items travel between nodes, so they are made of replies. */

import { ErrorReply, type Reply } from '../../../../../base/resp/reply.js';
import type { Change } from '../../../../store/changes/change.js';
import { DATABASE_COUNT } from '../../../../store/keyspace/keyspace.js';
import { encodeLock } from '../../../../store/locks/lock.js';
import { type Host, randomFirstNumber } from '../../../contract/host.js';
import {
  type KeyItem,
  LOCKS_REQUEST,
  NOTICES_REQUEST,
  type Sink,
  type WatchWords,
} from '../../../contract/stream.js';
import { Watchers } from '../../../shared/watch/watchers.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import { NoticeSource } from './notice-source.js';

/** An entry with more changes is reported as one that may have changed any key. */
const KEYS_MAX = 1000;

export class Sources {
  private readonly watchers = new WeakMap<RaftEngine, Watchers>();
  private readonly notices = new WeakMap<RaftEngine, NoticeSource>();
  private lastStreamId: number | null = null;

  constructor(
    private readonly host: Pick<Host, 'after' | 'defer' | 'random'>,
    private readonly revisionOffset?: number,
  ) {}

  /** For a stream from a source on another node. */
  newStreamId(): number {
    this.lastStreamId = (this.lastStreamId ?? randomFirstNumber(this.host)) + 1;
    return this.lastStreamId;
  }

  noticesOf(engine: RaftEngine): NoticeSource {
    const source = this.notices.get(engine) ?? new NoticeSource(engine.store, this.host);
    this.notices.set(engine, source);
    return source;
  }

  /** The returned function ends the source. */
  serve(engine: RaftEngine, request: readonly Reply[], sink: Sink): () => void {
    if (request[0] === 'watch') return this.serveWatch(engine, request as WatchWords, sink);
    // The others cannot pause. Their readers learn of the gap when the stream opens again.
    const report = (item: Reply): void => (sink.isFull() ? sink.giveUp() : sink.item(item));
    const missed = (): void => report(null);
    if (request[0] === LOCKS_REQUEST[0]) {
      return engine.locks.waits.follow({
        changed: (name, { leases, token }) =>
          report([name, encodeLock({ token, leases: leases.slice(0, 1) })]),
        missed,
      });
    }
    if (request[0] === NOTICES_REQUEST[0])
      return this.noticesOf(engine).serve(typeof request[1] === 'number' ? request[1] : null, sink);
    return engine.changes.subscribe({
      changed: ({ changes }) => {
        const keys = changedKeys(changes);
        if (keys?.length !== 0) report(keys);
      },
      missed,
    });
  }

  private serveWatch(engine: RaftEngine, words: WatchWords, sink: Sink): () => void {
    const [, database, text, isPrefix, from, isInitial] = words;
    const watchers =
      this.watchers.get(engine) ?? new Watchers(engine.history, this.host, '', this.revisionOffset);
    this.watchers.set(engine, watchers);
    const request = { scope: { database, text, isPrefix }, from, isInitial, history: null };
    let isEnded = false;
    const output = { push: (push: Reply) => sink.item(push), isFull: () => sink.isFull() };
    const watcher = watchers.add(request, output, (reply) => {
      if (reply instanceof ErrorReply && !isEnded) sink.item(reply);
    });
    return () => {
      isEnded = true;
      watcher.end(null);
    };
  }
}

function changedKeys(changes: readonly Change[]): readonly KeyItem[] | null {
  if (changes.length > KEYS_MAX) return null;
  const keys: KeyItem[] = [];
  for (const change of changes) {
    if (!('key' in change)) return null;
    if (change.database < DATABASE_COUNT) keys.push([change.database, change.key]);
  }
  return keys;
}
