/**
 * Guesses whether a request to a node waits for its reply, without parsing either. A wrong guess costs a check, or leaves a failure
 * to the routine check.
 */

/** Every command of a pipeline but the first begins like this. */
const NEXT_COMMAND = Buffer.from('\n*');
const ERROR = '-'.charCodeAt(0);

export class OpenRequests {
  /** The clients that wait, and whether for several replies. A node without a majority still answers MULTI, but not the EXEC behind it. */
  private readonly waiting = new Map<object, boolean>();

  constructor(private readonly onRequest: () => void) {}

  sent(client: object, bytes: Buffer): void {
    this.waiting.set(client, this.waiting.has(client) || bytes.includes(NEXT_COMMAND));
    this.onRequest();
  }

  /** An error does not show that the node can serve. */
  answered(client: object, bytes: Buffer): void {
    if (bytes[0] !== ERROR && this.waiting.get(client) === false) this.waiting.delete(client);
  }

  /** Whether a request that was sent since the last call may still wait. */
  takeWaiting(): boolean {
    if (this.waiting.size === 0) return false;
    this.waiting.clear();
    return true;
  }
}
