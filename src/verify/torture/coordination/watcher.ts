/** Watches the counters and records every revision. After COMPACTED it begins a new watch, as an application would. */
import { Random } from '../../../base/random/random.js';
import { pause } from '../../../base/system/poll.js';
import type { ChangesRequest, KeyChange } from '../../../cluster/api/changes.js';
import { isOperatingError } from '../../../cluster/api/client-error.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { type CoordinationContext, openKeys, RETRY_MS, someNodes } from './context.js';
import { MARK, type SeenRevision } from './records.js';

const STAY_MS_MAX = 6000;
const ABSENCE_MS_MAX = 2000;

/** Counters that rise together, and the marks of their writes. */
export interface Counters {
  /** Begins their names. */
  readonly prefix: string;
  /** Begins the names of the counters of all shards. */
  readonly commonPrefix: string;
  /** Left out without shards. */
  readonly shard?: ShardId;
}

export class Watcher {
  /** The value that it saw last. */
  count = 0;
  private readonly random: Random;
  private watches = 1;
  /** Up to which the present watch has all changes; null before the first. */
  private revision: number | null = null;

  /** One that `roams` leaves now and then, and asks other nodes for what it has missed. Otherwise only the client resumes. */
  constructor(
    private readonly context: CoordinationContext,
    private readonly name: string,
    readonly counters: Counters,
    private readonly roams: boolean,
  ) {
    this.random = new Random(context.seed, `watcher ${name}`);
  }

  /** What every record says about the present watch. */
  get present(): Pick<SeenRevision, 'atMs' | 'shard' | 'watch'> {
    return { watch: `${this.name}.${this.watches}`, shard: this.counters.shard, atMs: this.context.nowMs() };
  }

  /** Until `signal` is aborted. Rejects only for a bug. */
  async run(signal: AbortSignal): Promise<void> {
    const { random, roams, context } = this;
    while (!signal.aborted) {
      try {
        await this.follow(signal);
      } catch (error) {
        if (!isOperatingError(error)) throw error;
        if (error.code === 'COMPACTED') {
          context.record({ type: 'compacted', ...this.present });
          this.watches += 1;
          this.revision = null;
          this.count = 0;
        }
      }
      await pause(roams ? random.between(RETRY_MS, ABSENCE_MS_MAX) : RETRY_MS, signal);
    }
  }

  private async follow(signal: AbortSignal): Promise<void> {
    const { random, roams, context } = this;
    const { commonPrefix, prefix } = this.counters;
    const keys = await openKeys(context, roams ? someNodes(context, random) : null);
    const leaving = roams ? setTimeout(() => keys.close(), random.between(0, STAY_MS_MAX)) : undefined;
    const request: ChangesRequest = {
      ...(this.revision === null ? { initial: true } : { from: this.revision + 1 }),
      // One that stays watches all shards at once, as long as it does not have to name a revision.
      prefix: roams || this.revision !== null ? prefix : commonPrefix,
      signal,
    };
    let changes: KeyChange[] = [];
    try {
      for await (const change of keys.watchChanges(request)) {
        if (change.key?.startsWith(prefix) === false) continue;
        changes.push(change);
        if (!change.last) continue;
        this.record(change, changes);
        changes = [];
      }
    } finally {
      clearTimeout(leaving);
      keys.close();
    }
  }

  private record({ initial, revision }: KeyChange, all: readonly KeyChange[]): void {
    const { context } = this;
    const { prefix } = this.counters;
    this.revision = revision;
    const changes = all.filter(({ key }) => key?.startsWith(`${prefix}${MARK}`) !== true);
    this.count = Number(changes.at(-1)?.value);
    context.record({
      type: 'revision',
      ...this.present,
      revision,
      isInitial: initial === true,
      writes: all.length - changes.length,
      changes: changes.map(({ key, value = null }) => ({ key: key?.slice(prefix.length) ?? null, value })),
    });
  }
}
