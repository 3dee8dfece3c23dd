/** Measures how long a cluster answers no one: a client at each node writes all the time, one write after the other. */
import { Load } from '../../../src/verify/workload/clients/load.js';
import { type Answer, type Request, single } from '../../../src/verify/workload/operation-log.js';
import { targetOf } from '../../process/target.js';
import type { BenchmarkCluster } from '../harness.js';

const CALL_MS_MAX = 10_000;
const PACE_MS = 2;
const CLIENTS = 4;

export class ServiceGap {
  private lastMs = performance.now();
  private longestMs = 0;
  private latencies: number[] = [];
  private readonly load: Load;

  constructor(cluster: BenchmarkCluster) {
    const clients = Array.from({ length: CLIENTS }, (_, node) => ({
      name: `c${node}`,
      node,
      answerMsMax: CALL_MS_MAX,
      next: () => [this.write(`probe:${node}`)],
      pauseMs: () => PACE_MS,
    }));
    this.load = new Load(targetOf(cluster), clients, null);
    void this.load.start();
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
    await this.load.stop();
    this.load.close();
  }

  private write(key: string): Request {
    const startedMs = performance.now();
    const ended = ({ error }: Answer): void => {
      if (error !== undefined) return;
      const nowMs = performance.now();
      this.latencies.push(nowMs - startedMs);
      this.longestMs = Math.max(this.longestMs, nowMs - this.lastMs);
      this.lastMs = nowMs;
    };
    return { command: single('SET', key, 'x'), ended };
  }
}
