/** Puts load on a system: connects all clients, then gives each one that is idle the requests that are due. */
import { setTimeout as sleep } from 'node:timers/promises';
import { shardOfKey } from '../../../contracts/shards/slots.js';
import { benchKey } from '../protocols/request-template.js';
import { LoadClient } from './load-client.js';
import type { LoadResult, LoadTask } from './load-task.js';
import { Recorder } from './recorder.js';
import { type Schedule, scheduleOf } from './schedule.js';

/** How often to look for requests that are due at a fixed rate, and whether the time is up. */
const [LOOK_MS, LOOK_FOR_END_MS] = [1, 10];
/** A fixed number of requests is given up if none succeeds for this long. */
const SILENT_MS_MAX = 10_000;
const PROGRESS_MS = 200;
/** How long to wait for the last replies. */
const LAST_REPLIES_MS_MAX = 10_000;

/** `onProgress` is called with the number of requests that have succeeded. */
export async function generateLoad(
  task: LoadTask,
  onProgress: (requests: number) => void,
): Promise<LoadResult> {
  const generator = new LoadGenerator(task);
  try {
    return await generator.run(onProgress);
  } finally {
    generator.close();
  }
}

class LoadGenerator {
  private readonly routes: KeyRoutes;
  /** A cluster client has a connection on each route, and uses one at a time. */
  private readonly clients: readonly LoadClient[];
  /** By route. The one that has waited longest comes first, so that all clients are used. */
  private readonly idle: LoadClient[][];
  private readonly busy = new Set<LoadClient>();
  private readonly recorder = new Recorder();
  private schedule: Schedule | null = null;
  private nextKey = 0;
  private untried: number;
  private allTried: () => void = () => undefined;

  constructor(private readonly task: LoadTask) {
    this.routes = new KeyRoutes(task);
    this.idle = this.routes.servers.map(() => []);
    const events = {
      idle: (client: LoadClient) => this.becomeIdle(client),
      succeeded: (isPut: boolean, dueMs: number, nowMs: number) =>
        this.recorder.succeeded(isPut, dueMs, nowMs),
      failed: (kind: string) => this.recorder.failed(kind),
      lost: (client: LoadClient, reason: string, pending: number) => {
        this.lose(client);
        this.recorder.failed(reason, Math.max(1, pending));
      },
      tried: () => this.tried(),
    };
    this.clients = this.routes.servers.flatMap((server, route) =>
      Array.from(
        { length: task.clients },
        (_, place) => new LoadClient(task, route, task.isSpread ? place : server, events),
      ),
    );
    this.untried = this.clients.length;
  }

  async run(onProgress: (requests: number) => void): Promise<LoadResult> {
    await new Promise<void>((resolve) => {
      this.allTried = resolve;
      for (const client of this.clients) client.connect();
    });
    const startMs = performance.now();
    this.recorder.start(startMs);
    const schedule = scheduleOf(this.task, startMs);
    this.schedule = schedule;
    const lookMs = this.task.ratePerSecond === null ? LOOK_FOR_END_MS : LOOK_MS;
    let progressMs = startMs;
    let nowMs = startMs;
    for (; !schedule.isOver(nowMs) && !this.isSilent(nowMs); nowMs = performance.now()) {
      this.feedIdle();
      if (nowMs - progressMs >= PROGRESS_MS) {
        onProgress(this.recorder.requests);
        progressMs = nowMs;
      }
      await sleep(lookMs);
    }
    await this.lastReplies(nowMs + LAST_REPLIES_MS_MAX);
    return this.recorder.result();
  }

  close(): void {
    for (const client of this.clients) client.close();
  }

  private isSilent(nowMs: number): boolean {
    return this.task.durationMs === null && nowMs - this.recorder.lastMs > SILENT_MS_MAX;
  }

  private async lastReplies(deadlineMs: number): Promise<void> {
    const pending = (): number => this.clients.reduce((sum, client) => sum + client.pending, 0);
    while (pending() > 0 && performance.now() < deadlineMs) await sleep(LOOK_MS);
    if (pending() > 0) this.recorder.failed('no reply', pending());
  }

  private tried(): void {
    this.untried -= 1;
    if (this.untried === 0) this.allTried();
  }

  private becomeIdle(client: LoadClient): void {
    this.busy.delete(client);
    this.idle[client.route]?.push(client);
    this.feed();
  }

  private lose(client: LoadClient): void {
    this.busy.delete(client);
    this.idle[client.route] = this.idle[client.route]?.filter((other) => other !== client) ?? [];
  }

  private feedIdle(): void {
    while (this.busy.size < this.task.clients && this.feed());
  }

  /**
   * Gives an idle client all requests that are due, as far as its pipeline allows. The first key decides on the route, since a
   * pipeline goes to one server. False if nothing was sent.
   */
  private feed(): boolean {
    const { busy, routes, schedule, task } = this;
    if (schedule === null || busy.size >= task.clients) return false;
    const firstKey = this.randomKey();
    const idle = this.idle[routes.routeOf(firstKey)];
    const client = idle?.[0];
    if (client === undefined) return false;
    const { batch } = client;
    const nowMs = performance.now();
    batch.count = 0;
    while (batch.count < batch.capacity) {
      const dueMs = schedule.take(nowMs);
      if (dueMs === null) break;
      const key = batch.count === 0 ? firstKey : this.keyOn(client.route);
      const number = (task.firstKey ?? 0) + (task.keyOrder === 'random' ? key : this.nextKey++);
      batch.add(Math.random() < task.putShare, number, dueMs);
    }
    if (batch.count === 0) return false;
    idle?.shift();
    busy.add(client);
    client.send();
    return true;
  }

  /** The route must have a key. */
  private keyOn(route: number): number {
    let key = this.randomKey();
    while (this.routes.routeOf(key) !== route) key = this.randomKey();
    return key;
  }

  private randomKey(): number {
    return Math.floor(Math.random() * this.task.keys);
  }
}

const NOT_HASHED = -1;

/** Which server a cluster client asks for which key. Without shards there is one route, for all keys. */
class KeyRoutes {
  /** By route: the position of its server. */
  readonly servers: readonly number[];
  private readonly ofShards: readonly number[];
  /** Each key is hashed once, when it is first used. */
  private readonly ofKeys: Int8Array;
  private readonly firstKey: number;

  constructor({
    firstKey = 0,
    keys,
    shardLeaders = [0],
  }: Pick<LoadTask, 'firstKey' | 'keys' | 'shardLeaders'>) {
    this.firstKey = firstKey;
    this.servers = [...new Set(shardLeaders)];
    this.ofShards = shardLeaders.map((server) => this.servers.indexOf(server));
    this.ofKeys = new Int8Array(this.servers.length === 1 ? 0 : keys).fill(NOT_HASHED);
  }

  routeOf(key: number): number {
    const known = this.ofKeys[key] ?? 0;
    if (known !== NOT_HASHED) return known;
    const route = this.ofShards[shardOfKey(benchKey(this.firstKey + key), this.ofShards.length)] ?? 0;
    this.ofKeys[key] = route;
    return route;
  }
}
