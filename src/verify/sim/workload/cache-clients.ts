/**
 * Clients that raise counters, and read them through caches that their nodes invalidate. A cached counter must not be below an
 * acknowledged one for longer than a node may take to notice that it is cut off, and never below the client's own write.
 */

import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Engine } from '../../../server/replica/contract/engine.js';
import type { Host } from '../../../server/replica/contract/host.js';
import { Tracking } from '../../../server/replica/services/tracking/tracking.js';
import type { Plan } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { RandomStreams } from '../world/random-streams.js';
import type { ClientPorts } from './clients.js';
import { keyPrefixesOf } from './key-prefixes.js';

/** Time is counted in steps of the node's process, because a node that is paused or slow cannot send anything either. */
const STEP_MS = 50;
const SPARE_STEPS = 2;
const COUNTERS = 3;
const WRITE_CHANCE = 0.05;

/** The process of a node, as its clients use it. */
interface Process {
  readonly node: NodeId;
  readonly engine: Engine;
  readonly host: Host;
  readonly tracking: Tracking;
}

interface Cached {
  readonly value: number;
  /** For how many steps a higher value has been acknowledged. */
  staleSteps: number;
}

export class CacheClients {
  /** The number of reads that caches have answered. */
  hitCount = 0;
  private readonly keys: readonly string[];
  private readonly acknowledged = new Map<string, number>();
  private isStopped = false;

  /** `count`: the clients of each node. */
  constructor(
    private readonly plan: Plan,
    private readonly count: number,
    private readonly ports: ClientPorts,
  ) {
    this.keys = keyPrefixesOf(plan).flatMap((prefix) =>
      Array.from({ length: COUNTERS }, (_, place) => `${prefix}cached:${place}`),
    );
  }

  /** Call it when a process is ready for clients. Their caches end with it, as with a connection. */
  opened(node: NodeId, engine: Engine, host: Host): void {
    if (this.isStopped) return;
    const { plan, ports } = this;
    const tracking = new Tracking(
      ports.sabotage.wrapTracked?.(engine) ?? engine,
      { after: host.after, nowMs: host.nowMs, soon: host.defer },
      plan.electionTimeoutTicks * plan.tickMs,
    );
    const random = ports.random.of(node);
    tracking.table.keysMax = random.pick([0, 0, 0, COUNTERS - 1]);
    for (let client = 0; client < this.count; client += 1)
      this.connect({ node, engine, host, tracking }, random.of(`c${client + 1}`));
  }

  stop(): void {
    this.isStopped = true;
  }

  private connect(process: Process, random: RandomStreams): void {
    const { engine, host, tracking } = process;
    const cache = new Map<string, Cached>();
    const tracker = tracking.add((keys) => {
      for (const key of keys ?? this.keys) cache.delete(key);
    });
    const skipsOwn = random.chance(0.3);
    tracking.configure(tracker, random.chance(0.3) ? [''] : [], skipsOwn);
    /** As on a connection, a read and a write of one key do not overlap. */
    const running = new Set<string>();
    const send = (name: 'GET' | 'INCR', key: string): void => {
      const command = { kind: 'single', database: 0, arguments: [name, key] } as const;
      let value: number | null = null;
      const receive = (reply: Reply): void => {
        running.delete(key);
        value = reply instanceof ErrorReply ? null : Number(reply ?? 0);
        if (value === null || this.isStopped) return;
        if (name === 'INCR') this.acknowledged.set(key, Math.max(value, this.acknowledged.get(key) ?? 0));
        const cached = cache.get(key);
        if (name === 'GET') cache.set(key, { value, staleSteps: 0 });
        // It applies its own write to its copy, so a foreign one that it is not told of leaves the copy behind.
        else if (skipsOwn && cached !== undefined) cache.set(key, { ...cached, value: cached.value + 1 });
      };
      const answer = tracking.follow(tracker, { command, isBlocking: false, isCached: () => true }, receive);
      running.add(key);
      if (name === 'GET') engine.read(command, 'linearizable', answer);
      else {
        engine.write(command, (reply) => {
          answer(reply);
          if (!skipsOwn && value !== null && (cache.get(key)?.value ?? value) < value)
            this.violated(process, `still has ${key} from before its own write`);
        });
      }
    };
    const step = (): void => {
      if (this.isStopped) {
        tracking.remove(tracker);
        cache.clear();
        return;
      }
      this.check(process, cache, tracking.doubtMs + (skipsOwn ? tracking.hiddenMs : 0));
      const key = random.pick(this.keys);
      if (!running.has(key) && random.chance(WRITE_CHANCE)) send('INCR', key);
      else if (cache.has(key)) this.hitCount += 1;
      else if (!running.has(key)) send('GET', key);
      host.after(STEP_MS, step);
    };
    host.after(random.between(0, STEP_MS), step);
  }

  private check(process: Process, cache: ReadonlyMap<string, Cached>, staleMsMax: number): void {
    for (const [key, cached] of cache) {
      const acknowledged = this.acknowledged.get(key) ?? 0;
      cached.staleSteps = cached.value < acknowledged ? cached.staleSteps + 1 : 0;
      if (cached.staleSteps <= staleMsMax / STEP_MS + SPARE_STEPS) continue;
      this.violated(
        process,
        `has ${key} at ${cached.value}, more than ${staleMsMax} ms after a higher value was acknowledged; it is now ${acknowledged}`,
      );
    }
  }

  private violated({ node }: Process, problem: string): void {
    this.ports.violated(
      new ViolationError('caches are invalidated', `the cache of a client on ${node} ${problem}`),
    );
  }
}
