/**
 * EXEC of a transaction that subscribes or unsubscribes. Subscriptions change only once the rest of it is committed. The node
 * holds all messages back for the client meanwhile, so none is lost between what the transaction reads and its SUBSCRIBE, and
 * none overtakes the confirmation.
 */
import { type BinaryString, PushReply, type Reply } from '../../../base/resp/reply.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { Client } from '../context/server-context.js';
import { isPublishing } from '../pubsub/publishing.js';
import type { Delivery } from '../pubsub/subscriptions.js';

export function changesSubscriptions(name: BinaryString): boolean {
  return name.endsWith('SUBSCRIBE');
}

export class SubscribingTransaction {
  /** Replies and confirmations, in order. */
  private readonly output: Reply[] = [];
  /** What the transaction has published to its own client follows all its replies. */
  private readonly ownMessages: Reply[] = [];
  private readonly held = new Set<Delivery>();

  constructor(private readonly client: Client) {}

  /** Calls `execute` once all earlier messages are delivered. If they cannot be, nothing is done. */
  run(execute: (answer: Answer, subscribing: SubscribingTransaction) => void, answer: Answer): void {
    const { engine, subscriptions } = this.client.server;
    engine.messages?.catchUp((failure) => {
      if (failure !== null) answer(failure);
      else {
        subscriptions.holds.set(this.client, this.held);
        execute((reply) => this.end(reply, answer), this);
      }
    });
  }

  /** A node may learn of a commit before it has the messages. If they stay away, they follow the reply. */
  awaitOwnMessages(done: () => void): void {
    this.client.server.engine.messages?.catchUp(done);
  }

  /** Call this with the reply of each command, before the next one runs. */
  add([name = '', channel, payload]: readonly BinaryString[], reply: Reply): void {
    if (isPublishing(name)) this.takeOwnMessage(name === 'SPUBLISH', channel, payload);
    const parts: readonly Reply[] = changesSubscriptions(name) && Array.isArray(reply) ? reply : [reply];
    for (const part of parts) this.output.push(part);
  }

  /** The client gets it only if it is subscribed at this point of the transaction. */
  private takeOwnMessage(isSharded: boolean, channel?: BinaryString, payload?: BinaryString): void {
    for (const delivery of this.held) {
      const { publication } = delivery;
      if (
        publication.channel !== channel ||
        publication.isSharded !== isSharded ||
        publication.payload !== payload
      )
        continue;
      this.held.delete(delivery);
      this.ownMessages.push(...this.client.server.subscriptions.messagesFor(this.client, delivery));
      return;
    }
  }

  /** As in Redis, the array has one place for each command. If they have sent more than that, the rest follows it. */
  private end(reply: Reply, answer: Answer): void {
    const { client, held, output } = this;
    const { subscriptions } = client.server;
    const { isSilent } = client.replyMode;
    subscriptions.holds.delete(client);
    const count = Array.isArray(reply) ? reply.length : 0;
    answer(Array.isArray(reply) ? output.slice(0, count) : reply);
    const rest = isSilent ? output.filter((each) => each instanceof PushReply) : output.slice(count);
    for (const each of [...rest, ...this.ownMessages]) client.push(each);
    for (const delivery of held)
      for (const message of subscriptions.messagesFor(client, delivery)) client.push(message);
  }
}
