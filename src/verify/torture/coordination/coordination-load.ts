/** The clients of locks and, where the engine has watch, watchers and the writers of what they watch. */
import { setMaxListeners } from 'node:events';
import { Random } from '../../../base/random/random.js';
import { isOperatingError, RoamingClient } from '../../workload/clients/roaming-client.js';
import { LockClient } from './lock-client.js';
import { COUNTERS, MARK } from './records.js';
import { pause, RETRY_MS, type Scene } from './scene.js';
import { Watcher } from './watcher.js';

const LOCKS = 2;
const CLIENTS_PER_LOCK = 3;
const WATCHERS = 3;
const WRITERS = 2;
/** Of each writer: more than it can have unanswered at one node. */
const MARKS = 32;
const WRITE_PAUSE_MS_MAX = 100;
const CATCH_UP_MS_MAX = 30_000;
const LOOK_MS = 20;

export class CoordinationLoad {
  private readonly watchedPrefix: string;
  private readonly watchers: readonly Watcher[];
  private readonly stopping = new AbortController();
  /** The highest value of the counters that a writer was told. */
  private acknowledged = 0;

  constructor(private readonly scene: Scene) {
    this.watchedPrefix = `${scene.prefix}watched:`;
    this.watchers = Array.from(
      { length: scene.backend.traits.hasSharedLog ? WATCHERS : 0 },
      (_, place) => new Watcher(scene, `w${place + 1}`, this.watchedPrefix, place > 0),
    );
  }

  /** Until `ending` is aborted. Rejects only for a bug. */
  run(ending: AbortSignal): Promise<unknown> {
    const { scene, stopping, watchers } = this;
    // Each client listens, and Node.js would warn of more than ten listeners.
    setMaxListeners(0, ending, stopping.signal);
    ending.addEventListener('abort', () => this.stop());
    const holders = Array.from({ length: LOCKS * CLIENTS_PER_LOCK }, (_, place) => {
      const lock = `${scene.prefix}lock:${(place % LOCKS) + 1}`;
      return new LockClient(scene, `h${place + 1}`, lock, stopping.signal).run();
    });
    const writers = Array.from({ length: watchers.length === 0 ? 0 : WRITERS }, (_, place) =>
      this.count(place),
    );
    return Promise.all([...holders, ...writers, ...watchers.map((watcher) => watcher.run(ending))]);
  }

  /** Only the watchers go on. */
  stop(): void {
    this.stopping.abort();
  }

  /** Waits for the watchers of a cluster that has recovered, and records how far they should be. */
  async catchUp(signal: AbortSignal): Promise<void> {
    const { acknowledged: count, scene, watchers } = this;
    const endMs = scene.nowMs() + CATCH_UP_MS_MAX;
    // Nodes of an earlier release serve no watcher at all.
    if (watchers.every(({ hasBegun }) => !hasBegun)) return;
    while (watchers.some((watcher) => watcher.count < count) && scene.nowMs() < endMs) {
      await pause(LOOK_MS, signal);
      signal.throwIfAborted();
    }
    for (const { watch } of watchers) scene.record({ type: 'watch end', watch, atMs: scene.nowMs(), count });
  }

  private async count(place: number): Promise<void> {
    const { backend, seed } = this.scene;
    const { signal } = this.stopping;
    const random = new Random(seed, `watched writer ${place}`);
    const client = new RoamingClient(backend, { node: place, answerMsMax: backend.patienceMs });
    const increments = COUNTERS.map((counter) => ['INCR', `${this.watchedPrefix}${counter}`]);
    try {
      for (let number = 0; !signal.aborted; number += 1) {
        const mark = `${this.watchedPrefix}${MARK}${place}:${number % MARKS}`;
        const commands = [...increments, ['SET', mark, String(number)]];
        try {
          await client.connect();
          const { response } = await client.send({ kind: 'transaction', commands });
          if (Array.isArray(response)) this.acknowledged = Math.max(this.acknowledged, Number(response[0]));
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
