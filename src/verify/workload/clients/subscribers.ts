/** Clients that stay subscribed to a channel, each on another node, and record what they receive. */
import { PushReply, type Reply } from '../../../base/resp/reply.js';
import { pause } from '../../../base/system/poll.js';
import { isOperatingError } from '../../../cluster/api/client-error.js';
import type { Subscription } from '../judge-messages.js';
import type { Target } from './roaming-client.js';

const SUBSCRIBERS = 3;
const CONFIRMATION_MS_MAX = 1000;
const RETRY_MS = 100;

export class Subscribers {
  /** One for each connection. */
  readonly subscriptions: Subscription[] = [];

  constructor(
    private readonly target: Target,
    private readonly channel: string,
  ) {}

  /** Runs until `signal` is aborted. A subscriber whose connection ends moves to the next node. Rejects only for a bug. */
  run(signal: AbortSignal): Promise<unknown> {
    return Promise.all(Array.from({ length: SUBSCRIBERS }, (_, first) => this.roam(first, signal)));
  }

  private async roam(first: number, signal: AbortSignal): Promise<void> {
    for (let position = first; !signal.aborted; position += 1) {
      const { nodes } = this.target;
      try {
        await this.listen(nodes[position % nodes.length]?.id ?? '', signal);
      } catch (error) {
        if (!isOperatingError(error)) throw error;
      }
      await pause(RETRY_MS, signal);
    }
  }

  private async listen(node: string, signal: AbortSignal): Promise<void> {
    const keys = await this.target.keys({
      nodes: [node],
      consistency: 'linearizable',
      timeoutMs: CONFIRMATION_MS_MAX,
    });
    const close = (): void => keys.close();
    const messages: string[] = [];
    const receive = (reply: Reply): void => {
      const [kind, , payload] = reply instanceof PushReply ? reply.items : [];
      if (kind === 'message') messages.push(String(payload));
    };
    signal.addEventListener('abort', close);
    try {
      if (signal.aborted) return;
      const { ended } = await keys.follow(['SUBSCRIBE', this.channel], receive);
      this.subscriptions.push({ node, messages });
      await ended;
    } finally {
      signal.removeEventListener('abort', close);
      close();
    }
  }
}
