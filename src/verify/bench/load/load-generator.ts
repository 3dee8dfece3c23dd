/** Puts load on a system: connects all clients, then gives each one that is idle the requests that are due. */
import { setTimeout as sleep } from 'node:timers/promises';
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
  private readonly clients: readonly LoadClient[];
  /** The one that has waited longest comes first, so that all clients are used. */
  private readonly idle = new Set<LoadClient>();
  private readonly recorder = new Recorder();
  private schedule: Schedule | null = null;
  private nextKey = 0;
  private untried: number;
  private allTried: () => void = () => undefined;

  constructor(private readonly task: LoadTask) {
    this.untried = task.clients;
    const events = {
      idle: (client: LoadClient) => this.becomeIdle(client),
      succeeded: (isPut: boolean, dueMs: number, nowMs: number) =>
        this.recorder.succeeded(isPut, dueMs, nowMs),
      failed: (kind: string) => this.recorder.failed(kind),
      lost: (client: LoadClient, reason: string, pending: number) => {
        this.idle.delete(client);
        this.recorder.failed(reason, Math.max(1, pending));
      },
      tried: () => this.tried(),
    };
    this.clients = Array.from({ length: task.clients }, (_, place) => new LoadClient(task, place, events));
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
    if (!this.feed(client)) this.idle.add(client);
  }

  private feedIdle(): void {
    for (const client of this.idle) {
      if (!this.feed(client)) return;
      this.idle.delete(client);
    }
  }

  /** Gives the client all requests that are due, as far as its pipeline allows. False if none is due. */
  private feed(client: LoadClient): boolean {
    if (this.schedule === null) return false;
    const { batch } = client;
    const nowMs = performance.now();
    batch.count = 0;
    while (batch.count < batch.capacity) {
      const dueMs = this.schedule.take(nowMs);
      if (dueMs === null) break;
      batch.add(Math.random() < this.task.putShare, this.chooseKey(), dueMs);
    }
    if (batch.count > 0) client.send();
    return batch.count > 0;
  }

  private chooseKey(): number {
    if (this.task.keyOrder === 'random') return Math.floor(Math.random() * this.task.keys);
    this.nextKey += 1;
    return this.nextKey - 1;
  }
}
