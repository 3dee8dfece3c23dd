/**
 * The load of a comparison: all clients, their recorded operations, and the writes that were acknowledged.
 */
import type { Backend } from '../../cluster/api/backend.js';
import type { Completion } from './figures.js';
import { LoadClient } from './load-client.js';
import type { ComparePlan } from './plan.js';
import { Promises } from './expected-values.js';
import { Workload } from './workload.js';

export class Load {
  readonly promises = new Promises();
  private readonly all: readonly LoadClient[];
  private readonly recorded: Completion[] = [];
  private running: readonly LoadClient[] = [];
  private runs: Promise<unknown> = Promise.resolve();

  /** Spreads the clients over the nodes round-robin. */
  constructor(backend: Backend, plan: ComparePlan) {
    const { clients, keys, readPercent, seed } = plan;
    this.all = Array.from(
      { length: clients },
      (_, client) =>
        new LoadClient({
          backend,
          first: client,
          workload: new Workload({ seed, client, keys, readPercent }),
          promises: this.promises,
          completed: (startedMs, outcome) =>
            this.recorded.push({ client, startedMs, endedMs: performance.now(), outcome }),
        }),
    );
  }

  /** Times are on the monotonic clock. */
  get completions(): readonly Completion[] {
    return this.recorded;
  }

  /** The numbers of the clients that are connected to a node now. */
  clientsOf(node: string): readonly number[] {
    return this.all.flatMap((client, number) => (client.node === node ? [number] : []));
  }

  /** A client that is connected to `node`, or else the first one. */
  oneAt(node: string | null): number {
    return node === null ? 0 : (this.clientsOf(node)[0] ?? 0);
  }

  start(numbers: readonly number[] = [...this.all.keys()]): void {
    this.running = this.all.filter((_, number) => numbers.includes(number));
    this.runs = Promise.all(this.running.map((client) => client.run()));
    // `stop` reports the error.
    this.runs.catch(() => undefined);
  }

  /** Returns once every current operation has finished. Rejects if a client failed. */
  async stop(): Promise<void> {
    for (const client of this.running) client.stop();
    await this.runs;
  }

  close(): void {
    for (const client of this.all) client.close();
  }
}
