/**
 * Guesses whether a request to a node waits for its reply, without parsing either. A wrong guess costs a check, or leaves a failure
 * to the routine check.
 */

/** Every command of a pipeline but the first begins like this. */
const NEXT_COMMAND = Buffer.from('\n*');
/** A report also stands for the requests of the next `REPORT_MS`, so a check must begin after those too. */
const CHECKS_PER_REPORT = 2;
const ERROR = '-'.charCodeAt(0);

export class OpenRequests {
  /** The clients that wait, and whether for several replies. A node without a majority still answers MULTI, but not the EXEC behind it. */
  private readonly waiting = new Map<object, boolean>();
  private checksLeft = 0;

  constructor(private readonly onRequest: () => void) {}

  sent(client: object, bytes: Buffer): void {
    this.waiting.set(client, this.waiting.has(client) || bytes.includes(NEXT_COMMAND));
    this.onRequest();
  }

  /** The node has reported requests on sockets that were handed to it. Their replies cannot be seen here. */
  reported(): void {
    this.checksLeft = CHECKS_PER_REPORT;
    this.onRequest();
  }

  /** An error does not show that the node can serve. */
  answered(client: object, bytes: Buffer): void {
    if (bytes[0] !== ERROR && this.waiting.get(client) === false) this.waiting.delete(client);
  }

  /** Whether a request that was sent since the last call may still wait. */
  takeWaiting(): boolean {
    if (this.waiting.size === 0 && this.checksLeft === 0) return false;
    this.checksLeft = Math.max(0, this.checksLeft - 1);
    this.waiting.clear();
    return true;
  }
}
