/** Watches the counters and records every revision. After COMPACTED it begins a new watch, as an application would. */
import { Random } from '../../../base/random/random.js';
import type { ChangesRequest, KeyChange } from '../../../cluster/api/changes.js';
import { isOperatingError } from '../../workload/clients/roaming-client.js';
import { MARK } from './records.js';
import { openKeys, pause, RETRY_MS, type Scene, someNodes } from './scene.js';

const STAY_MS_MAX = 6000;
const ABSENCE_MS_MAX = 2000;

export class Watcher {
  /** The value that it saw last. */
  count = 0;
  /** Whether a node has ever served it. */
  hasBegun = false;
  private readonly random: Random;
  private watches = 1;
  /** Up to which the present watch has all changes; null before the first. */
  private revision: number | null = null;

  /** One that `roams` leaves now and then, and asks other nodes for what it has missed. Otherwise only the client resumes. */
  constructor(
    private readonly scene: Scene,
    private readonly name: string,
    private readonly prefix: string,
    private readonly roams: boolean,
  ) {
    this.random = new Random(scene.seed, `watcher ${name}`);
  }

  /** The name of the present watch. */
  get watch(): string {
    return `${this.name}.${this.watches}`;
  }

  /** Until `signal` is aborted. Rejects only for a bug. */
  async run(signal: AbortSignal): Promise<void> {
    const { random, roams, scene } = this;
    while (!signal.aborted) {
      try {
        await this.follow(signal);
      } catch (error) {
        if (!isOperatingError(error)) throw error;
        if (error.code === 'COMPACTED') {
          scene.record({ type: 'compacted', watch: this.watch, atMs: scene.nowMs() });
          this.watches += 1;
          this.revision = null;
          this.count = 0;
        }
      }
      await pause(roams ? random.between(RETRY_MS, ABSENCE_MS_MAX) : RETRY_MS, signal);
    }
  }

  private async follow(signal: AbortSignal): Promise<void> {
    const { prefix, random, roams, scene } = this;
    const keys = await openKeys(scene, roams ? someNodes(scene, random) : null);
    const leaving = roams ? setTimeout(() => keys.close(), random.between(0, STAY_MS_MAX)) : undefined;
    const request: ChangesRequest = {
      ...(this.revision === null ? { initial: true } : { from: this.revision + 1 }),
      prefix,
      signal,
      onState: () => {
        this.hasBegun = true;
      },
    };
    let changes: KeyChange[] = [];
    try {
      for await (const change of keys.watchChanges(request)) {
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
    const { prefix, scene } = this;
    this.revision = revision;
    const changes = all.filter(({ key }) => key?.startsWith(`${prefix}${MARK}`) !== true);
    this.count = Number(changes.at(-1)?.value);
    scene.record({
      type: 'revision',
      watch: this.watch,
      atMs: scene.nowMs(),
      revision,
      isInitial: initial === true,
      writes: all.length - changes.length,
      changes: changes.map(({ key, value = null }) => ({ key: key?.slice(prefix.length) ?? null, value })),
    });
  }
}
