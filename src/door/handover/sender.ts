/** The endpoint's side of the channel to one process of a node: see `handover.ts`. */

import type { Link } from '../../base/host/link.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import {
  type Channel,
  type Ending,
  type Handover,
  type ToEndpoint,
  type ToNode,
  UNEXPLAINED,
} from './handover.js';

/** How often it looks at the channel while hand-overs are under way. */
const LOOK_MS = 50;

export interface Offer {
  readonly socket: Link;
  readonly handover: Handover;
  /** Each socket waits for the one before it, which is slow on a busy machine. From this time on, the caller rather relays its client. */
  readonly untilMs: number;
  /** Called once. `unsent`: the node has not seen the socket. */
  ended(ending: Ending | 'unsent'): void;
}

export class Sender {
  /** Called when the node reports requests. */
  onRequests = (): void => undefined;
  private readonly waiting = new Set<Offer>();
  private readonly sent = new Map<number, Offer>();
  private lastNumber = 0;
  /** The node has acknowledged the sockets up to this one. */
  private arrivedNumber = 0;
  private isSending = false;
  private isLookPlanned = false;

  constructor(
    private readonly channel: Channel<ToNode>,
    private readonly scheduler: Scheduler,
  ) {}

  get isOpen(): boolean {
    return this.channel.isOpen;
  }

  /** `ended` is never called before this returns. */
  offer(offer: Offer): void {
    this.waiting.add(offer);
    this.sendNext();
    this.planLook();
  }

  receive(message: ToEndpoint): void {
    if (message.type === 'requests') this.onRequests();
    else for (const [number, ending] of message.endings) this.end(number, ending);
  }

  /** Forgets all its sockets, which the caller ends itself. The node closes its copies when it runs again. */
  giveUp(): void {
    this.waiting.clear();
    this.sent.clear();
    this.channel.send({ type: 'giveUp' });
  }

  /** Call this when the channel has closed. */
  close(): void {
    for (const number of this.sent.keys()) this.end(number, UNEXPLAINED);
    for (const offer of this.waiting) this.withdraw(offer);
  }

  private sendNext(): void {
    if (this.isSending || !this.isOpen) return;
    const [offer] = this.waiting;
    if (offer === undefined) return;
    this.waiting.delete(offer);
    this.lastNumber += 1;
    this.sent.set(this.lastNumber, offer);
    this.send({ type: 'socket', number: this.lastNumber, handover: offer.handover }, offer.socket);
  }

  /** One message at a time, so that the others can still be withdrawn. */
  private send(message: ToNode, socket?: Link): void {
    this.isSending = true;
    this.channel.send(message, socket, () => {
      if (message.type === 'sent') this.arrivedNumber = message.number;
      this.isSending = false;
      this.sendNext();
    });
  }

  private planLook(): void {
    if (this.isLookPlanned || (this.arrivedNumber === this.lastNumber && this.waiting.size === 0)) return;
    this.isLookPlanned = true;
    this.scheduler.after(LOOK_MS, () => this.look());
  }

  private look(): void {
    this.isLookPlanned = false;
    // Node.js does not announce the end of a channel while a socket is unacknowledged.
    if (!this.isOpen) {
      this.close();
      return;
    }
    for (const offer of this.waiting) if (offer.untilMs <= this.scheduler.nowMs()) this.withdraw(offer);
    if (!this.isSending) this.send({ type: 'sent', number: this.lastNumber });
    this.planLook();
  }

  private withdraw(offer: Offer): void {
    this.waiting.delete(offer);
    offer.ended('unsent');
  }

  private end(number: number, ending: Ending): void {
    const offer = this.sent.get(number);
    this.sent.delete(number);
    offer?.ended(ending);
  }
}
