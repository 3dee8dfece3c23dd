/** Shows the user when a command waits for a leader, and which one it found. */

import type { Words } from '../../../base/resp/reply.js';
import { pause } from '../../../base/system/poll.js';
import { listed } from '../../../base/text/count.js';
import { seconds } from '../../../base/text/figures.js';
import { needsShard } from '../../../cluster/api/key-use.js';
import { ENGINES, type EngineName } from '../../../contracts/report/engines.js';
import type { ShardId, Sharding } from '../../../contracts/shards/slots.js';

export interface SeenLeader {
  readonly leader: string | null;
  /** Present if an attached etcd does not show who leads it. */
  readonly leaderUnknown?: true;
  readonly term: number | null;
  /** A majority of the nodes answers. */
  readonly quorum: boolean;
  /** Null if the cluster does not exist. */
  readonly engine: EngineName | null;
  /** Present if the cluster has shards. Keys then depend on the leaders of `shards`, not on `leader`. */
  readonly sharding?: Sharding;
  readonly shards?: readonly { readonly id: ShardId; readonly leader: string | null }[];
}

export function leaderlessShards({ shards = [] }: SeenLeader): readonly ShardId[] {
  return shards.filter(({ leader }) => leader === null).map(({ id }) => id);
}

/** Leaves out the shards that the commands do not wait for. */
export function asSeenBy(commands: readonly Words[], seen: SeenLeader): SeenLeader {
  const { shards = [] } = seen;
  return { ...seen, shards: shards.filter(({ id }) => needsShard(commands, id, shards.length)) };
}

/** Shorter waits are not reported. */
const QUIET_MS = 250;
const REFRESH_MS = 100;
const SHARDS_LISTED_MAX = 6;

/** Calls `report` with a sentence for each change until `work` is done. Returns the result of `work`. */
export async function withLeaderNews<T>(
  work: Promise<T>,
  look: () => Promise<SeenLeader>,
  report: (sentence: string) => void,
): Promise<T> {
  const news = new LeaderNews(look, report);
  // Nearly all commands end before this timer, and aborting a signal would cost more than they do.
  let done: AbortController | undefined;
  let following: Promise<void> | undefined;
  const quiet = setTimeout(() => {
    done = new AbortController();
    following = news.follow(done.signal);
  }, QUIET_MS);
  try {
    return await work;
  } finally {
    clearTimeout(quiet);
    done?.abort();
    if (news.isWaiting) {
      await following;
      await news.printNewest();
    }
  }
}

class LeaderNews {
  /** True after reporting that there is no leader, until one is found. */
  isWaiting = false;
  private readonly startedMs = performance.now();

  constructor(
    private readonly look: () => Promise<SeenLeader>,
    private readonly report: (sentence: string) => void,
  ) {}

  async follow(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await pause(REFRESH_MS, signal)) {
      const seen = await this.look();
      const { engine } = seen;
      // On engines without leaders, the command is not waiting for one.
      if (signal.aborted || (engine !== null && !ENGINES[engine].hasLeader)) return;
      const missing = missingText(seen);
      if (missing !== null && !this.isWaiting) this.report(missing);
      this.isWaiting ||= missing !== null;
      if (missing === null) await this.printNewest();
    }
  }

  async printNewest(): Promise<void> {
    if (!this.isWaiting) return;
    const seen = await this.look();
    if (missingText(seen) !== null || !this.isWaiting) return;
    this.isWaiting = false;
    const { leader, sharding, shards = [], term } = seen;
    const needed =
      shards.length === 1
        ? `shard ${shards[0]?.id}`
        : shards.length === sharding?.shards
          ? 'every shard'
          : 'these shards';
    const named = leader === null ? 'a leader' : `leader ${leader}`;
    const found = sharding === undefined ? `${named} (term ${term})` : `a leader for ${needed}`;
    this.report(`Found ${found} after ${seconds(performance.now() - this.startedMs)}.`);
  }
}

/** Null if no leader is missing. */
function missingText(seen: SeenLeader): string | null {
  if (seen.sharding === undefined)
    return seen.leader === null && !seen.leaderUnknown ? 'No leader; waiting for one …' : null;
  const shards = leaderlessShards(seen).map(String);
  if (shards.length === 0) return null;
  if (shards.length === 1) return `No leader for shard ${shards[0]}; its keys wait for one …`;
  const named = shards.length > SHARDS_LISTED_MAX ? `${shards.length} shards` : `shards ${listed(shards)}`;
  return `No leader for ${named}; their keys wait for one …`;
}
