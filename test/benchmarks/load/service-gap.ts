/** Measures how long a cluster answers no one: a client at each node writes all the time, one write after the other. */
import { setTimeout as sleep } from 'node:timers/promises';
import { SimpleString } from '../../../src/base/resp/reply.js';
import type { BenchmarkCluster } from '../harness.js';

const CALL_MS_MAX = 10_000;
const PACE_MS = 2;
const RETRY_MS = 5;
const CLIENTS = 4;

export class ServiceGap {
  private lastMs = performance.now();
  private longestMs = 0;
  private latencies: number[] = [];
  private isDone = false;
  private readonly clients: Promise<void>[];

  constructor(private readonly cluster: BenchmarkCluster) {
    this.clients = Array.from({ length: CLIENTS }, (_, number) => this.write(number));
  }

  /** The longest time between two acknowledged writes of any client since the last call, in milliseconds. */
  take(): number {
    const longest = Math.max(this.longestMs, performance.now() - this.lastMs);
    this.longestMs = 0;
    return longest;
  }

  /** The latencies of all acknowledged writes since the last call, in milliseconds and ascending. */
  takeLatencies(): readonly number[] {
    const { latencies } = this;
    this.latencies = [];
    return latencies.sort((one, other) => one - other);
  }

  async stop(): Promise<void> {
    this.isDone = true;
    await Promise.all(this.clients);
  }

  /** Uses another node whenever its own does not answer any more. */
  private async write(number: number): Promise<void> {
    for (let next = number; !this.isDone; next += 1) {
      const { members } = this.cluster;
      const member = members[next % members.length];
      const connection = member === undefined ? null : await this.cluster.connect(member).catch(() => null);
      if (connection === null) await sleep(RETRY_MS);
      else {
        while (!this.isDone && (await this.writeOnce(connection, number))) await sleep(PACE_MS);
        connection.close();
      }
    }
  }

  private async writeOnce(
    connection: Awaited<ReturnType<BenchmarkCluster['connect']>>,
    number: number,
  ): Promise<boolean> {
    const startedMs = performance.now();
    const reply = await connection.call(['SET', `probe:${number}`, 'x'], CALL_MS_MAX).catch(() => null);
    if (!(reply instanceof SimpleString)) return false;
    const nowMs = performance.now();
    this.latencies.push(nowMs - startedMs);
    this.longestMs = Math.max(this.longestMs, nowMs - this.lastMs);
    this.lastMs = nowMs;
    return true;
  }
}
