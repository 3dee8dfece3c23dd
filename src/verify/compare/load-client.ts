/** One client of a comparison: reads and writes its own keys, and records what became of each operation. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Backend } from '../../cluster/api/backend.js';
import { RoamingClient } from '../workload/clients/roaming-client.js';
import type { Outcome } from '../torture/run.js';
import type { Promises } from './expected-values.js';
import type { Workload } from './workload.js';

/** How long to wait for an answer before switching to another node. */
const ANSWER_MS_MAX = 1000;
/** Pause after a rejection, to avoid a tight loop. */
const PAUSE_MS = 10;

export interface LoadClientOptions {
  readonly backend: Backend;
  /** Position of the node to start with. */
  readonly first: number;
  readonly workload: Workload;
  readonly promises: Promises;
  /** Monotonic milliseconds. */
  readonly completed: (startedMs: number, outcome: Outcome) => void;
}

export class LoadClient {
  private readonly client: RoamingClient;
  private isStopped = true;

  constructor(private readonly options: LoadClientOptions) {
    this.client = new RoamingClient(options.backend, options.first);
  }

  /** The node that it is connected to; null while it is connecting. */
  get node(): string | null {
    return this.client.node;
  }

  /** Runs until stopped, and returns once the last operation is answered. */
  async run(): Promise<void> {
    this.isStopped = false;
    while (!this.isStopped) {
      const node = await this.client.connect();
      if (node !== null && !this.isStopped) await this.perform();
    }
  }

  /** Starts no further operations. */
  stop(): void {
    this.isStopped = true;
  }

  /** Stops at once and abandons the current operation. */
  close(): void {
    this.stop();
    this.client.close();
  }

  private async perform(): Promise<void> {
    const { completed, promises, workload } = this.options;
    const operation = workload.next();
    const { key, value } = operation;
    const words = value === null ? ['GET', key] : ['SET', key, value];
    const startedMs = performance.now();
    const { outcome } = await this.client.send({ kind: 'single', words }, ANSWER_MS_MAX);
    completed(startedMs, outcome);
    if (outcome === 'refused') await sleep(PAUSE_MS);
    if (value === null) return;
    if (outcome === 'acknowledged') promises.acknowledged(key, value);
    if (outcome !== 'unknown') return;
    promises.unknown(key, value);
    workload.giveUp(operation);
  }
}
