/**
 * Decides when the groups that a node leads propose their writes, by the rules of `batcher.ts`. Shards do so together. Each on its own would
 * see too few clients to wait for, and the node would pay a sync and a message to each peer for every write or two.
 */
import { Batcher, IN_ORDER } from '../../batcher.js';
import type { Host } from '../../host.js';

/** With shards, each node gets only a part of the requests, so the machine is busy at a lower rate. */
const SHARED = { ...IN_ORDER, requestsPerMsMin: IN_ORDER.requestsPerMsMin / 4 };

export interface BatchingGroup {
  /** Its writes are to be proposed in its next turn. The group clears this. */
  isDue: boolean;
  /** How many of its proposed entries are not committed. */
  undecided(): number;
  /** Schedules a turn of the group. */
  wake(): void;
}

export class GroupBatcher {
  private readonly batcher: Batcher<BatchingGroup>;
  /** The groups of the newest batch. Earlier ones do not count, so a shard without a majority delays no other. */
  private deciding: readonly BatchingGroup[] = [];

  constructor(
    host: Pick<Host, 'after' | 'nowMs'>,
    /** Schedules a turn of the node. */
    private readonly wake: () => void,
    /** The node has one group, whose turns are those of the node. */
    readonly isSole: boolean,
  ) {
    this.batcher = new Batcher(host, wake, isSole ? IN_ORDER : SHARED);
  }

  get isWaiting(): boolean {
    return this.batcher.isWaiting;
  }

  /** Whether the newest batch was for several shards. */
  get isLoaded(): boolean {
    return this.deciding.length > 1;
  }

  add(group: BatchingGroup, bytes: number, count: number): void {
    if (!group.isDue) this.batcher.add(group, bytes, count);
    this.wake();
  }

  /** A group has left the node, and the newest batch must not keep its keys in memory. */
  forget(): void {
    this.deciding = [];
  }

  /** Call this at the beginning of each turn of the node. It marks the groups whose writes are due. */
  release(): void {
    let undecided = 0;
    for (const group of this.deciding) undecided += Math.max(group.undecided(), 0);
    const { count } = this.batcher;
    const due = this.batcher.takeDue(undecided);
    if (due.length === 0) return;
    this.deciding = [...new Set(due)];
    for (const group of this.deciding) {
      group.isDue = true;
      if (!this.isSole) group.wake();
    }
    this.batcher.started(count);
  }
}
