/** What a Raft group shares with the other groups of its node. A node without shards is the case of one group, which gets everything. */
import { Batcher, IN_ORDER } from '../batcher.js';
import type { Host } from '../host.js';
import { APPLY_MS } from './applier.js';

export interface NodeShares {
  /** How long the group may apply entries in this turn. */
  applyMs(): number;
  /** The memory that the keys of the other groups take. */
  otherDataBytes(): number;
  /** The other groups announce the long work of this one, too. */
  announceLongWork(): void;
  batchesOf<Write>(group: BatchingGroup): Batches<Write>;
  /** Runs `action` ahead of the next tick if ticks are rare, together with those of the other groups. */
  aheadOfTick(action: () => void): void;
}

export interface BatchingGroup {
  /** How many entries of its newest batch are not committed. */
  undecided(): number;
  /** Schedules a turn of the group. */
  wake(): void;
}

/** How a leader collects writes before it proposes them. See `Batcher`. */
export interface Batches<Write> {
  readonly isEmpty: boolean;
  readonly isWaiting: boolean;
  /** Also schedules the turn in which the write may be due. */
  add(write: Write, bytes: number, count: number): void;
  takeDue(): readonly Write[];
  takeAll(): readonly Write[];
  started(size: number): void;
}

export function soleShares(host: Pick<Host, 'after' | 'nowMs'>): NodeShares {
  return {
    applyMs: () => APPLY_MS,
    otherDataBytes: () => 0,
    announceLongWork: () => {},
    batchesOf: (group) => new OwnBatches(host, group),
    aheadOfTick: () => {},
  };
}

class OwnBatches<Write> extends Batcher<Write> implements Batches<Write> {
  constructor(
    host: Pick<Host, 'after' | 'nowMs'>,
    private readonly group: BatchingGroup,
  ) {
    super(host, group.wake, IN_ORDER);
  }

  override add(write: Write, bytes: number, count: number): void {
    super.add(write, bytes, count);
    this.group.wake();
  }

  override takeDue(): readonly Write[] {
    return super.takeDue(this.group.undecided());
  }
}
