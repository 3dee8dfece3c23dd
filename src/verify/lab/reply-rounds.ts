/**
 * Hands a node the replies to its requests together. Otherwise, which peer happens to be faster would decide whether a wrong count of
 * votes or acknowledgements shows, in any test. The tests that aim at such bugs drop or hold the other replies.
 */
import type { Message } from './reader/events.js';
import { isReply, isRequest } from './reader/reading.js';

/** Some requests get no reply. */
const WAIT_MS_MAX = 25;

interface Round {
  /** The peers that have been sent a request, once for each that they have not answered. */
  readonly asked: string[];
  readonly deliveries: (() => void)[];
  readonly clientRequests: (() => void)[];
  timer?: NodeJS.Timeout;
}

export class ReplyRounds {
  /** By the node that has sent the requests. */
  private readonly rounds = new Map<string, Round>();

  /** Call it for each message that is on its way without a delay. */
  onDeparture({ from, reading, to }: Message): void {
    if (!isRequest(reading)) return;
    const round = this.rounds.get(from) ?? { asked: [], deliveries: [], clientRequests: [] };
    this.rounds.set(from, round);
    round.asked.push(to);
  }

  /** Call it for each message that has come to its receiver, and with null for each that will not come soon. */
  onArrival({ from, reading, to }: Message, deliver: (() => void) | null): void {
    const round = this.rounds.get(to);
    // Other messages wait too, so that they do not overtake a reply.
    if (round === undefined || (!isReply(reading) && round.deliveries.length === 0)) {
      deliver?.();
      return;
    }
    if (isReply(reading) && round.asked.includes(from)) round.asked.splice(round.asked.indexOf(from), 1);
    if (deliver !== null) round.deliveries.push(deliver);
    if (round.asked.length === 0) this.finish(to, round);
    else round.timer ??= setTimeout(() => this.finish(to, round), WAIT_MS_MAX);
  }

  /** A client's request comes after the replies that its node is waiting for. */
  onClientRequest({ to }: Message, deliver: () => void): void {
    const round = this.rounds.get(to);
    if (round === undefined) deliver();
    else {
      round.clientRequests.push(deliver);
      round.timer ??= setTimeout(() => this.finish(to, round), WAIT_MS_MAX);
    }
  }

  close(): void {
    for (const { timer } of this.rounds.values()) clearTimeout(timer);
  }

  private finish(node: string, { clientRequests, deliveries, timer }: Round): void {
    clearTimeout(timer);
    this.rounds.delete(node);
    for (const deliver of [...deliveries, ...clientRequests]) deliver();
  }
}
