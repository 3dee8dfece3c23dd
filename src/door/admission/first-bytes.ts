/**
 * Looks at the first bytes of a client, and leaves them and all later ones unread.
 *
 * A paused socket goes on reading until its buffer is full, and would so take bytes away from the node to which it was handed. With
 * `highWaterMark: HELD_BYTES_MAX`, the first bytes fill that buffer. A client that is silent cannot be handed over yet for the same reason.
 */

import type { Link } from '../../base/host/link.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import type { Excuses } from '../../base/progress/timeouts.js';

export const HELD_BYTES_MAX = 1;

export class FirstBytes {
  /** Once they have arrived, the client is paused. Resuming it emits them again. */
  bytes: Buffer | undefined;
  /** Resolves once they have arrived, or once the client has closed. */
  readonly arrival: Promise<void>;
  private isLooking = true;

  constructor(
    private readonly client: Link,
    private readonly scheduler: Scheduler,
  ) {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.arrival = promise;
    client.on('data', (bytes) => {
      this.stop();
      client.unshift(bytes);
      this.bytes = bytes;
      resolve();
    });
    // A client that ends without a byte has only checked the port.
    client.on('end', () => this.isLooking && client.destroy());
    client.on('close', () => resolve()).resume();
  }

  /** Resolves with the bytes, if they come in time. Pass `excuses` if the client loses something by being late. */
  async within(timeoutMs: number, excuses?: Excuses): Promise<Buffer | undefined> {
    const { scheduler } = this;
    const { promise, resolve } = Promise.withResolvers<void>();
    // After a stall, timers run before the input that has arrived is read.
    const late = (): void => scheduler.defer(resolve);
    const cancel = excuses
      ? scheduler.timeouts.start(timeoutMs, late, { excuses, keepsAlive: false }).cancel
      : scheduler.after(timeoutMs, late, false);
    void this.arrival.then(resolve);
    await promise;
    cancel();
    return this.bytes;
  }

  /** Leaves the client paused, for whoever reads it next. */
  stop(): void {
    if (this.isLooking) this.client.pause().removeAllListeners('data');
    this.isLooking = false;
  }

  /** Takes the bytes out of the client's input, once they have arrived. */
  drop(): Promise<unknown> {
    const { client } = this;
    return new Promise((resolve) => client.once('data', () => resolve(client.pause())).resume());
  }
}
