/**
 * Watches a prefix in all shards. Their changes have no common order, so each is passed on as it comes, with the position of all
 * shards. It begins once all of them have; after that, a shard without a majority holds up no other.
 */
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { ChangesRequest, KeyChange, WatchState } from '../../api/changes.js';
import { GroupWatch, type WatchOptions } from './group-watch.js';

export class MergedWatch {
  /** By shard; null for one that is left out. */
  private readonly watches: readonly (GroupWatch | null)[];
  /** The latest state of each shard that is live. */
  private readonly live = new Map<ShardId, Extract<WatchState, { readonly kind: 'live' }>>();
  /** The watches that are waiting for changes, also while the consumer is busy. */
  private readonly running = new Set<GroupWatch>();
  private hasBegun = false;
  private failure: { readonly error: unknown } | null = null;
  private wake: (() => void) | null = null;

  /** `from` has an item for each shard. */
  constructor(
    options: WatchOptions,
    private readonly request: ChangesRequest,
    from: readonly (number | undefined)[],
    private readonly signal: AbortSignal,
  ) {
    options.host.allowManyListeners(signal);
    this.watches = from.map((revision, shard) => {
      if (options.shards?.includes(shard) === false) return null;
      const onState = (state: WatchState): void => this.note(shard, state);
      return new GroupWatch({ ...options, shard }, { ...request, from: revision, onState }, signal);
    });
  }

  /** Null once the signal is aborted. */
  async next(): Promise<Iterable<KeyChange> | null> {
    const { signal, watches } = this;
    if (!this.hasBegun) await Promise.all(watches.map((watch) => watch?.begun()));
    this.hasBegun = true;
    while (!signal.aborted) {
      const batches = watches.map((watch) => watch?.take() ?? []);
      if (this.failure === null) for (const watch of watches) if (watch !== null) this.run(watch);
      if (batches.some(({ length }) => length > 0)) {
        return merged(
          batches,
          watches.map((watch) => (watch?.revision ?? 0) + 1),
        );
      }
      if (this.failure !== null) throw this.failure.error;
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    return null;
  }

  private run(watch: GroupWatch): void {
    if (this.running.has(watch)) return;
    this.running.add(watch);
    void watch
      .ready()
      .catch((error: unknown) => {
        this.failure ??= { error };
      })
      .then(() => {
        this.running.delete(watch);
        this.wake?.();
      });
  }

  /** The watch is live while all shards are. */
  private note(shard: ShardId, state: WatchState): void {
    const { live, request, watches } = this;
    const count = watches.filter((watch) => watch !== null).length;
    const wasLive = live.size === count;
    if (state.kind === 'lost') {
      live.delete(shard);
      if (wasLive) request.onState?.(state);
      return;
    }
    live.set(shard, state);
    if (live.size < count) return;
    const node = [...new Set([...live.values()].map((each) => each.node))].sort().join(', ');
    const revisions = watches.map((_, id) => live.get(id)?.revision ?? 0);
    request.onState?.({ kind: 'live', node, revision: Math.max(...revisions), revisions });
  }
}

/** `ends`: where each shard continues after its batch. Initial keys come first, and only the last of them has a position. */
function* merged(batches: readonly (readonly KeyChange[])[], ends: readonly number[]): Iterable<KeyChange> {
  const later = batches.map((batch) => batch.filter(({ initial }) => initial !== true));
  let position = ends.map((end, shard) => later[shard]?.[0]?.revision ?? end);
  const keys = batches
    .flatMap((batch, shard) => batch.flatMap((change) => (change.initial ? { ...change, shard } : [])))
    .sort((one, other) => ((one.key ?? '') < (other.key ?? '') ? -1 : 1));
  for (const key of keys) yield key === keys.at(-1) ? { ...key, position } : key;
  for (const [shard, changes] of later.entries()) {
    for (const change of changes) {
      position = position.with(shard, change.revision + Number(change.last));
      yield { ...change, shard, position };
    }
  }
}
