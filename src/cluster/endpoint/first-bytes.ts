/**
 * Looks at the first bytes of a client, and leaves them and all later ones unread.
 *
 * A paused socket goes on reading until its buffer is full, and would so take bytes away from the node to which it was handed. With
 * `highWaterMark: HELD_BYTES_MAX`, the first bytes fill that buffer. A client that is silent cannot be handed over yet for the same reason.
 */

import type { Link } from '../../base/host/link.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import { SLOW_MACHINE } from '../../base/progress/timeouts.js';

export const HELD_BYTES_MAX = 1;

export class FirstBytes {
  /** Once they have arrived, the client is paused. Resuming it emits them again. */
  bytes: Buffer | undefined;
  onArrival = (): void => undefined;

  constructor(private readonly client: Link) {
    client.on('data', (bytes) => {
      client.pause().removeAllListeners('data').unshift(bytes);
      this.bytes = bytes;
      this.onArrival();
    });
  }

  /** Resolves with the bytes, if they come in time. */
  within(scheduler: Scheduler, timeoutMs: number): Promise<Buffer | undefined> {
    return new Promise((resolve) => {
      const cancel = scheduler.after(timeoutMs, () => resolve(undefined));
      this.onArrival = () => {
        cancel();
        resolve(this.bytes);
      };
    });
  }

  /** The same for a client that loses something if they come late, so a busy machine gives it more time. */
  awaited({ timeouts }: Scheduler, timeoutMs: number): Promise<Buffer | undefined> {
    return new Promise((resolve) => {
      const timeout = timeouts.start(timeoutMs, () => resolve(undefined), { excuses: SLOW_MACHINE });
      this.onArrival = () => {
        timeout.cancel();
        resolve(this.bytes);
      };
    });
  }

  /** Takes the bytes out of the client's input, once they have arrived. */
  drop(): void {
    this.client.once('data', () => this.client.pause()).resume();
  }
}
