/**
 * The shards that a node leads batch their writes together, by the rules of `batcher.ts`. Each on its own would see too few
 * clients to wait for, and the node would pay a sync and a message to each peer for every write or two.
 */

import { Batcher, IN_ORDER } from '../batcher.js';
import type { Host } from '../host.js';
import type { Batches, BatchingGroup } from '../raft/node-shares.js';

/** Each node gets only a part of the requests, so the machine is busy at a lower rate. */
const LIMITS = { ...IN_ORDER, requestsPerMsMin: IN_ORDER.requestsPerMsMin / 4 };
const NONE: readonly never[] = [];

interface Member extends BatchingGroup {
  isDue: boolean;
}

export class SharedBatcher {
  /** Has a group once for each batch of its writes. */
  private readonly batcher: Batcher<Member>;
  /** The groups of the newest batch. Earlier ones do not count, so a shard without a majority delays no other. */
  private deciding: readonly Member[] = [];

  /** `wake` schedules a turn of the node. */
  constructor(
    host: Pick<Host, 'after' | 'nowMs'>,
    private readonly wake: () => void,
  ) {
    this.batcher = new Batcher(host, wake, LIMITS);
  }

  /** Whether the newest batch was for several shards. */
  get isLoaded(): boolean {
    return this.deciding.length > 1;
  }

  /** A group has left the node, and the newest batch must not keep its keys in memory. */
  forget(): void {
    this.deciding = [];
  }

  /** Call this at the beginning of each turn. It wakes the groups whose writes are due. */
  release(): void {
    let undecided = 0;
    for (const member of this.deciding) undecided += Math.max(member.undecided(), 0);
    const { count } = this.batcher;
    const due = this.batcher.takeDue(undecided);
    if (due.length === 0) return;
    this.deciding = [...new Set(due)];
    for (const member of this.deciding) {
      member.isDue = true;
      member.wake();
    }
    this.batcher.started(count);
  }

  batchesOf<Write>(group: BatchingGroup): Batches<Write> {
    const { batcher, wake } = this;
    const member: Member = { ...group, isDue: false };
    let writes: Write[] = [];
    const takeAll = (): readonly Write[] => {
      const taken = writes;
      writes = [];
      member.isDue = false;
      return taken;
    };
    return {
      get isEmpty() {
        return writes.length === 0;
      },
      get isWaiting() {
        return writes.length > 0 && batcher.isWaiting;
      },
      add: (write, bytes, count) => {
        writes.push(write);
        if (!member.isDue) batcher.add(member, bytes, count);
        wake();
      },
      takeDue: () => (member.isDue ? takeAll() : NONE),
      takeAll,
      started: () => {},
    };
  }
}
