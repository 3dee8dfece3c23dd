/** The clients of locks and, where the engine has watch, watchers and the writers of what they watch. */
import { setMaxListeners } from 'node:events';
import { Random } from '../../../base/random/random.js';
import { pause } from '../../../base/system/poll.js';
import { isOperatingError } from '../../../cluster/api/client-error.js';
import { shardOfKey } from '../../../contracts/shards/slots.js';
import { RoamingClient } from '../../workload/clients/roaming-client.js';
import { type CoordinationContext, RETRY_MS } from './context.js';
import { LockClient } from './lock-client.js';
import { COUNTERS, MARK } from './records.js';
import { type Counters, Watcher } from './watcher.js';

const LOCKS = 2;
const CLIENTS_PER_LOCK = 3;
const WATCHED_SHARDS_MAX = 3;
/** These two are for each set of counters. */
const WATCHERS = 3;
const WRITERS = 2;
/** Of each writer: more than it can have unanswered at one node. */
const MARKS = 32;
const WRITE_PAUSE_MS_MAX = 100;
const CATCH_UP_MS_MAX = 30_000;
const LOOK_MS = 20;

export class CoordinationLoad {
  private readonly counters: readonly Counters[];
  private readonly watchers: readonly Watcher[];
  private readonly stopping = new AbortController();
  /** The highest value of each set of counters that a writer was told. */
  private readonly acknowledged = new Map<Counters, number>();

  constructor(private readonly context: CoordinationContext) {
    this.counters = context.backend.traits.hasSharedLog ? countersOf(context) : [];
    this.watchers = this.counters.flatMap((counters, set) =>
      Array.from(
        { length: WATCHERS },
        (_, place) => new Watcher(context, `w${set * WATCHERS + place + 1}`, counters, place > 0),
      ),
    );
  }

  /** Until `ending` is aborted. Rejects only for a bug. */
  run(ending: AbortSignal): Promise<unknown> {
    const { context, stopping, watchers } = this;
    // Each client listens, and Node.js would warn of more than ten listeners.
    setMaxListeners(0, ending, stopping.signal);
    ending.addEventListener('abort', () => this.stop());
    const holders = Array.from({ length: LOCKS * CLIENTS_PER_LOCK }, (_, place) => {
      const lock = `${context.prefix}lock:${(place % LOCKS) + 1}`;
      return new LockClient(context, `h${place + 1}`, lock, stopping.signal).run();
    });
    const writers = this.counters.flatMap((counters, set) =>
      Array.from({ length: WRITERS }, (_, place) => this.count(counters, set * WRITERS + place)),
    );
    return Promise.all([...holders, ...writers, ...watchers.map((watcher) => watcher.run(ending))]);
  }

  /** Only the watchers go on. */
  stop(): void {
    this.stopping.abort();
  }

  /** Waits for the watchers of a cluster that has recovered, and records how far they should be. */
  async catchUp(signal: AbortSignal): Promise<void> {
    const { context, watchers } = this;
    const acknowledged = new Map(this.acknowledged);
    const goalOf = ({ counters }: Watcher): number => acknowledged.get(counters) ?? 0;
    const endMs = context.nowMs() + CATCH_UP_MS_MAX;
    while (watchers.some((watcher) => watcher.count < goalOf(watcher)) && context.nowMs() < endMs) {
      await pause(LOOK_MS, signal);
      signal.throwIfAborted();
    }
    for (const watcher of watchers)
      context.record({ type: 'watch end', ...watcher.present, count: goalOf(watcher) });
  }

  private async count(counters: Counters, place: number): Promise<void> {
    const { backend, seed } = this.context;
    const { acknowledged } = this;
    const { signal } = this.stopping;
    const random = new Random(seed, `watched writer ${place}`);
    const client = new RoamingClient(backend, { node: place, answerMsMax: backend.patienceMs });
    const increments = COUNTERS.map((counter) => ['INCR', `${counters.prefix}${counter}`]);
    try {
      for (let number = 0; !signal.aborted; number += 1) {
        const mark = `${counters.prefix}${MARK}${place}:${number % MARKS}`;
        const commands = [...increments, ['SET', mark, String(number)]];
        try {
          await client.connect();
          const { response } = await client.send({ kind: 'transaction', commands });
          if (Array.isArray(response))
            acknowledged.set(counters, Math.max(acknowledged.get(counters) ?? 0, Number(response[0])));
        } catch (error) {
          if (!isOperatingError(error)) throw error;
          await pause(RETRY_MS, signal);
        }
        await pause(random.between(0, WRITE_PAUSE_MS_MAX), signal);
      }
    } finally {
      client.close();
    }
  }
}

/** One set, or with shards one in each of a few shards, which the seed chooses. */
function countersOf({
  backend: { sharding },
  prefix: runPrefix,
  seed,
}: CoordinationContext): readonly Counters[] {
  const commonPrefix = `${runPrefix}watched:`;
  if (sharding === null) return [{ prefix: commonPrefix, commonPrefix }];
  const byShard = new Map<number, Counters>();
  for (let tag = 0; byShard.size < Math.min(WATCHED_SHARDS_MAX, sharding.shards); tag += 1) {
    const prefix = `${commonPrefix}{${seed}.${tag}}:`;
    const shard = shardOfKey(prefix, sharding.shards);
    byShard.set(shard, { prefix, commonPrefix, shard });
  }
  return [...byShard.values()];
}
