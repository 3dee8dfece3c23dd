/** The clients of a run. As in Maelstrom, each has one request at a time. A client that has given up on one is not used again. */
import type { Clock } from './clock.js';
import type { Body } from './reader/reading.js';

export class Clients {
  private readonly idle: string[] = [];
  private count = 0;
  private lastId = 0;
  /** By `msg_id`, which is unique in the run. */
  private readonly waiting = new Map<string, (reply: Body | null) => void>();

  constructor(
    private readonly clock: Clock,
    private readonly lastOldId: number,
    private readonly send: (client: string, node: string, body: Body) => void,
  ) {}

  get requestCount(): number {
    return this.lastId;
  }

  /** Resolves with the body of the reply, or with null if there is none in time. A later reply still enters the history. */
  request(node: string, body: Body, timeoutMs: number): Promise<Body | null> {
    const client = this.idle.pop() ?? `c${this.count++}`;
    this.lastId += 1;
    const id = this.lastOldId + this.lastId;
    return new Promise((resolve) => {
      const end = (reply: Body | null): void => {
        cancel();
        this.waiting.delete(String(id));
        if (reply !== null) this.idle.push(client);
        resolve(reply);
      };
      const cancel = this.clock.after(timeoutMs, () => end(null));
      this.waiting.set(String(id), end);
      this.send(client, node, { ...body, msg_id: id });
    });
  }

  onReply(body: Body): void {
    this.waiting.get(String(body.in_reply_to))?.(body);
  }

  close(): void {
    for (const end of this.waiting.values()) end(null);
  }
}
