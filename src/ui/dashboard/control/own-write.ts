/**
 * Finds the log entry of the user's latest write. No reply names its index, so the leader's log is searched for the command. If an
 * application sends the same command at the same time, its entry may be taken for the user's.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { type ShardId, shardOfKey } from '../../../contracts/shards/slots.js';
import { type ClusterState, highestCommit, leaderOf, newestTerm } from '../model/cluster-state.js';
import { type ShardRow, shardRows } from '../model/shards/shard-rows.js';
import type { DashboardStore } from '../store.js';
import type { ActingView } from './acting.js';
import { subjectOf } from './view-state.js';

/** A write that waits for a majority is already in the leader's log, so it is looked for this often until it has its answer. */
const SEARCH_PAUSE_MS = 300;

interface Write {
  readonly command: readonly BinaryString[];
  readonly identity: ClusterState['identity'];
  readonly shard: ShardId | undefined;
  /** The entries before this index were there before the write was sent. */
  readonly fromIndex: number;
  readonly isAnswered: boolean;
}

export class OwnWrite {
  private write: Write | null = null;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly store: DashboardStore,
    private readonly view: ActingView,
  ) {}

  /** Call it just before a write is sent. `key` is its first key, or null if it has none. */
  sent(command: readonly BinaryString[], key: BinaryString | null): void {
    this.close();
    const state = this.store.current();
    if (subjectOf(state.engine) !== 'log') return;
    const { identity, shards } = state;
    const shard = shards === null ? undefined : shardOfKey(key ?? '', shards);
    const { written } = this.view.current();
    // The reports may be older than the previous write, which may have had the same text.
    const previous = written?.identity === identity && written?.shard === shard ? written : null;
    const isOfThisTerm = previous !== null && previous.term === groupOf(state, shard).term;
    const fromIndex = Math.max(groupOf(state, shard).commitIndex ?? 0, isOfThisTerm ? previous.index : 0) + 1;
    this.write = { command, identity, shard, fromIndex, isAnswered: false };
    if (written !== null) this.view.change({ written: null });
    this.searchAfter(SEARCH_PAUSE_MS, this.write);
  }

  /** Call it when the write has succeeded or failed. */
  answered(): void {
    if (this.write === null || this.write.isAnswered) return;
    // A search that is under way may have come too early, and ends because the write is another object.
    this.write = { ...this.write, isAnswered: true };
    this.searchAfter(0, this.write);
  }

  close(): void {
    clearTimeout(this.timer);
    this.write = null;
  }

  private searchAfter(ms: number, write: Write): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.search(write), ms);
  }

  private async search(write: Write): Promise<void> {
    const { command, fromIndex, identity, shard } = write;
    const { source } = this.store;
    const state = this.store.current();
    if (source.findWrite === undefined || state.identity !== identity) return;
    const { leader } = groupOf(state, shard);
    const entry =
      leader === null
        ? 'unknown'
        : await source.findWrite(leader, { command, fromIndex, shard }).catch(() => 'unknown' as const);
    if (this.write !== write) return;
    if (entry === 'unknown' || (entry === null && !write.isAnswered))
      this.searchAfter(SEARCH_PAUSE_MS, write);
    else if (entry !== null) this.view.change({ written: { ...entry, identity, shard } });
  }
}

/** The Raft group that orders the write. */
function groupOf(
  state: ClusterState,
  shard: ShardId | undefined,
): Pick<ShardRow, 'commitIndex' | 'leader' | 'term'> {
  const row = shard === undefined ? undefined : shardRows(state)[shard];
  return (
    row ?? { commitIndex: highestCommit(state), leader: leaderOf(state)?.id ?? null, term: newestTerm(state) }
  );
}
