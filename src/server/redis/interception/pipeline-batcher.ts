/**
 * Makes one batch of a pipeline that a client writes in pieces, as redis-rb 4 does. A fault strikes a batch, so its result would otherwise
 * depend on how many pieces have arrived. The order of the recording names the pipelines, and no other request ever waits.
 */
import type { Cancel, Scheduler } from '../../../base/host/scheduler.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { Pipeline } from '../../../contracts/recording/recording.js';
import type { Client } from '../context/server-context.js';

/** It passes only if the test takes another course than before. redis-rb itself gives up after five seconds. */
const TIMEOUT_MS = 2000;

export class PipelineBatcher {
  /** The length of each pipeline, by its `name` and `skip`. */
  private lengths = new Map<string, number>();
  private readonly counts = new Map<BinaryString, number>();
  private readonly timers = new Map<Client, Cancel>();

  constructor(
    private readonly scheduler: Scheduler,
    private readonly timedOut: () => void,
  ) {}

  /** Replaces the pipelines, and lets all waiting clients continue. */
  expect(pipelines: readonly Pipeline[]): void {
    this.lengths = new Map(pipelines.map(({ length, name, skip }) => [`${name} ${skip}`, length]));
    this.counts.clear();
    for (const [client, cancel] of this.timers) {
      cancel();
      this.scheduler.defer(() => client.resume());
    }
    this.timers.clear();
  }

  count(name: BinaryString): void {
    if (this.lengths.size > 0) this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  /** Whether the client's next command, which has this name, must wait for the rest of its pipeline. */
  holds(client: Client, given: BinaryString): boolean {
    if (this.lengths.size === 0) return false;
    const name = upperCase(given);
    const length = this.lengths.get(`${name} ${this.counts.get(name) ?? 0}`);
    this.timers.get(client)?.();
    this.timers.delete(client);
    if (length === undefined || client.server.commandFaults.inForce.every(({ isSpent }) => isSpent))
      return false;
    if (1 + [...client.input.upcoming()].length >= length) return false;
    const giveUp = (): void => {
      this.timedOut();
      this.expect([]);
    };
    this.timers.set(client, this.scheduler.after(TIMEOUT_MS, giveUp, false));
    return true;
  }

  isHolding(client: Client): boolean {
    return this.timers.has(client);
  }
}
