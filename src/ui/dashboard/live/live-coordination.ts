/** Reads the locks of a running cluster and follows the changes of its keys, but only while someone looks: that costs a node or a process work. */
import { errorMessage, UserError } from '../../../base/errors/user-error.js';
import { pause } from '../../../base/system/poll.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { WatchState } from '../../../cluster/api/changes.js';
import type { Keys } from '../../../cluster/api/keys.js';
import type { Past } from '../../../cluster/api/past.js';
import { hasPast } from '../../../contracts/report/engines.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { CHANGES_KEPT, type Coordination, NOTHING_KNOWN, RecentChanges } from '../model/coordination.js';
import { Observable } from '../observable.js';
import type { CoordinationFeed } from '../source.js';
import { LivePast } from './live-past.js';

const FRAME_MS = 200;
const READ_PAUSE_MS = 400;
const RETRY_MS = 1000;
/** A short look at another view leaves no gap in the changes. */
const LINGER_MS = 30_000;

type Cluster = Pick<
  Backend,
  'answerTimeoutMs' | 'connectionKey' | 'keys' | 'past' | 'patienceMs' | 'sharding' | 'traits'
>;

export class LiveCoordination extends Observable implements CoordinationFeed {
  private known = NOTHING_KNOWN;
  private shown = NOTHING_KNOWN;
  private readonly changes = new RecentChanges();
  private following: AbortController | null = null;
  private shards: readonly ShardId[] | null = null;
  private lingering: NodeJS.Timeout | undefined;

  /** `open` finds the cluster that has the name at the moment. It throws if there is none. */
  constructor(private readonly open: () => Cluster) {
    super();
  }

  readonly current = (): Coordination => this.shown;

  follow(shards: readonly ShardId[] | null = null): () => void {
    if (shards?.join() !== this.shards?.join()) this.close('shards stopped or resumed serving');
    this.shards = shards;
    clearTimeout(this.lingering);
    if (this.following === null) {
      this.following = new AbortController();
      void this.run(this.following.signal);
    }
    const frames = setInterval(() => this.show(), FRAME_MS);
    this.show();
    return () => {
      clearInterval(frames);
      this.lingering = setTimeout(() => this.close(), LINGER_MS).unref();
    };
  }

  close(reason = 'not watched while the view was closed'): void {
    clearTimeout(this.lingering);
    this.following?.abort();
    this.following = null;
    this.known = NOTHING_KNOWN;
    this.changes.addGap(reason, Date.now());
  }

  private show(): void {
    this.shown = { ...this.known, changes: this.changes.newest, nowMs: Date.now() };
    this.notifyListeners();
  }

  private note(news: Partial<Coordination>, signal: AbortSignal): void {
    if (!signal.aborted) this.known = { ...this.known, ...news };
  }

  private async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await this.followCluster(this.open(), signal);
        this.note(NOTHING_KNOWN, signal);
      } catch (error) {
        const failure = errorMessage(error);
        this.note({ locks: null, failure, watch: { failure } }, signal);
        await pause(RETRY_MS, signal);
      }
      if (!signal.aborted) this.changes.addGap('the cluster was replaced or removed', Date.now());
    }
  }

  /** Until another cluster has the name. */
  private async followCluster(cluster: Cluster, signal: AbortSignal): Promise<void> {
    const keys = await cluster.keys({
      nodes: null,
      isProbe: true,
      shards: this.shards ?? undefined,
      consistency: 'linearizable',
      timeoutMs: cluster.answerTimeoutMs,
    });
    const ending = new AbortController();
    const end = (): void => {
      ending.abort();
      keys.close();
    };
    signal.addEventListener('abort', end);
    try {
      if (hasPast(cluster)) void this.followPast(cluster, ending.signal);
      else if (cluster.traits.hasSharedLog) void this.watch(keys, ending.signal);
      while (!signal.aborted && this.open().connectionKey === cluster.connectionKey) {
        const news = await keys.locks.list().then(
          (locks) => ({ locks, readMs: Date.now(), failure: null }),
          (error: unknown) => ({ failure: errorMessage(error) }),
        );
        this.note(news, signal);
        await pause(READ_PAUSE_MS, signal);
      }
    } finally {
      signal.removeEventListener('abort', end);
      end();
    }
  }

  private async followPast(cluster: Cluster, signal: AbortSignal): Promise<void> {
    const source = new LivePast(() => cluster);
    source.setNeeded(true);
    signal.addEventListener('abort', () => source.close());
    let last: number | null = null;
    this.note({ watch: { progress: 'Reading the log' } }, signal);
    while (!signal.aborted) {
      try {
        const after: number | null = last;
        // Only the first answer takes long, since the whole log is replayed for it.
        const onProgress = (progress: string): void => {
          if (after === null) this.note({ watch: { progress } }, signal);
        };
        last = await source.use((past) => this.readRevisions(past, after, signal), onProgress);
        this.note({ watch: { revision: last } }, signal);
      } catch (error) {
        last = null;
        this.note({ watch: { failure: errorMessage(error) } }, signal);
      }
      await pause(last === null ? RETRY_MS : READ_PAUSE_MS, signal);
    }
  }

  /** Returns the revision up to which the changes are now known. Without `last`, the recent ones replace all that were known. */
  private async readRevisions(past: Past, last: number | null, signal: AbortSignal): Promise<number> {
    const present = await past.refresh();
    if (present === last) return present;
    const since = last === null || last > present ? undefined : { revision: last };
    const { revisions, until } = await past.revisions({ since, limit: CHANGES_KEPT });
    signal.throwIfAborted();
    if (since === undefined) this.changes.clear();
    this.changes.addRevisions(revisions);
    return until.revision;
  }

  private async watch(keys: Keys, signal: AbortSignal): Promise<void> {
    const onState = (state: WatchState): void =>
      this.note({ watch: state.kind === 'live' ? { node: state.node } : { failure: state.reason } }, signal);
    while (!signal.aborted) {
      try {
        for await (const change of keys.watchChanges({ prefix: '', signal, onState }))
          this.changes.add(change, Date.now());
      } catch (error) {
        const isCompacted = error instanceof UserError && error.code === 'COMPACTED';
        this.changes.addGap(isCompacted ? 'COMPACTED' : 'the watch failed', Date.now());
        this.note({ watch: { failure: errorMessage(error) } }, signal);
      }
      await pause(RETRY_MS, signal);
    }
  }
}
