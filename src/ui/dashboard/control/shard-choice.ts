/** Selects, opens and closes the shards of a cluster. */

import { toBinary } from '../../../base/text/binary-text.js';
import { type ShardId, shardOfKey } from '../../../contracts/shards/slots.js';
import { shardRows } from '../model/shards/shard-rows.js';
import type { DashboardStore } from '../store.js';
import type { ActingView } from './acting.js';
import { selectsShards, type ViewState } from './view-state.js';

/**
 * Where the user is. `closed`: in a view of all shards. `opened`: in one shard. `elsewhere`: in another view of the whole cluster.
 * `fixed`: in a replay, whose shards cannot be opened.
 */
export type ShardPlace = 'closed' | 'opened' | 'elsewhere' | 'fixed';

export class ShardChoice {
  /** The user has opened a shard for all views. Otherwise, the selected one is open only while its log or its messages are shown. */
  private isOpenedByUser = false;

  constructor(
    private readonly store: DashboardStore,
    private readonly view: ActingView,
  ) {}

  /** Whether keys that move the selection choose a shard. While the user chooses a partition, they choose nodes. */
  get isActive(): boolean {
    const ui = this.view.current();
    return ui.group === null && selectsShards(this.store.current(), ui);
  }

  /** Whether the open shard is only the selected one, whose log or messages are shown. */
  get isFollowing(): boolean {
    return !this.isOpenedByUser && this.store.current().opened !== null;
  }

  get canOpen(): boolean {
    return this.store.source.ofShard !== undefined;
  }

  /** Undefined without shards. The help is about the view behind it. */
  get place(): ShardPlace | undefined {
    const state = this.store.current();
    if (state.shards === null) return undefined;
    if (!this.canOpen) return 'fixed';
    if (state.opened !== null) return 'opened';
    return selectsShards(state, { ...this.view.current(), overlay: null }) ? 'closed' : 'elsewhere';
  }

  /** Stops at the first and the last shard. The ring then shows that shard instead of a key. */
  move(rows: number): void {
    this.view.change({ shard: this.existing(this.view.current().shard + rows), key: '' });
  }

  /** Looking up a key selects its shard. */
  ofKey(key: string): Partial<ViewState> {
    const { shards } = this.store.current();
    return shards === null || key === '' ? {} : { shard: shardOfKey(toBinary(key), shards) };
  }

  /** The past has no details of the shard, so a frozen screen continues. */
  open(): void {
    const { selected, shard } = this.view.current();
    const leader = shardRows(this.store.current())[shard]?.leader;
    this.view.change({ view: 'overview', selected: leader ?? selected, frozen: null, scroll: 0 });
    this.isOpenedByUser = true;
    this.store.openShard(shard);
  }

  close(): void {
    const { opened } = this.store.current();
    this.view.change({ view: 'overview', shard: opened?.shard?.id ?? this.view.current().shard });
    this.store.openShard(null);
  }

  /** Switches the log and the messages between the selected shard and the metadata group. */
  toggleMetadata(): void {
    if (this.isOpenedByUser) this.view.change({ remark: 'A shard is open. Close it with Esc first.' });
    else this.view.change({ showsMetadata: !this.view.current().showsMetadata });
  }

  /** Opens or closes the shard that the views of the log and of the messages need. Call it after each change of the view or of the cluster. */
  follow(): void {
    const { opened, shards } = this.store.current();
    this.isOpenedByUser &&= opened !== null;
    if (this.isOpenedByUser || !this.canOpen) return;
    const { shard, showsMetadata, view } = this.view.current();
    const isOfOneGroup = view === 'log' || view === 'messages';
    const wanted = shards !== null && isOfOneGroup && !showsMetadata ? this.existing(shard) : null;
    if (wanted === (opened?.shard?.id ?? null)) return;
    this.store.openShard(wanted);
    // The frozen frames and the selected entry are those of another log.
    this.view.change({ frozen: null, entry: null });
  }

  /** A new cluster of the same name may have fewer shards. */
  keepSelection(): void {
    const { shard } = this.view.current();
    if (this.existing(shard) !== shard) this.view.change({ shard: this.existing(shard) });
    this.follow();
  }

  private existing(shard: ShardId): ShardId {
    return Math.max(0, Math.min((this.store.current().shards ?? 1) - 1, shard));
  }
}
