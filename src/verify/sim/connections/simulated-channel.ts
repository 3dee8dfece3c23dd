/** The channel between one process of the endpoint and one of a node. As in Node.js, all messages wait until the socket before them has arrived. */

import type { Link } from '../../../base/host/link.js';
import type { Random } from '../../../base/random/random.js';
import type { Channel, ToEndpoint, ToNode } from '../../../door/handover/handover.js';
import type { Receiver } from '../../../door/handover/receiver.js';
import { Sender } from '../../../door/handover/sender.js';
import type { SimulatedLink } from './links/simulated-link.js';
import { TRAVEL_MS } from './links/simulated-socket.js';
import type { SimulatedProcess } from './machine.js';

/** On a busy machine, a node can take long to get to a socket. */
const HANDOVER_MS = [0.1, 0.1, 2, 200];

export class SimulatedChannel implements Channel<ToNode> {
  isOpen = true;
  readonly sender: Sender;
  private readonly receiver: Receiver;
  /** What waits for the socket that is on its way; null if none is. */
  private held: (() => void)[] | null = null;

  constructor(
    readonly endpoint: SimulatedProcess,
    private readonly node: SimulatedProcess,
    private readonly random: Random,
    private readonly failed: (error: unknown) => void,
    newReceiver: (channel: Channel<ToEndpoint>) => Receiver,
  ) {
    this.sender = new Sender(this, endpoint.scheduler);
    this.receiver = newReceiver({
      isOpen: true,
      send: (message) => endpoint.plan(TRAVEL_MS, () => this.sender.receive(message)),
    });
  }

  send(message: ToNode, socket?: Link, left?: () => void): void {
    if (this.held !== null) return void this.held.push(() => this.send(message, socket, left));
    if (!this.isOpen) return;
    const arrive = (copy?: Link): void => void this.receiver.receive(message, copy).catch(this.failed);
    if (left) this.endpoint.soon(left);
    if (socket === undefined || socket.destroyed) {
      this.node.plan(TRAVEL_MS, arrive);
      return;
    }
    const held: (() => void)[] = [];
    this.held = held;
    (socket as SimulatedLink).sendTo(this.node, this.random.pick(HANDOVER_MS), (copy) => {
      arrive(copy);
      if (!this.isOpen) this.receiver.close();
      this.endpoint.plan(TRAVEL_MS, () => {
        this.held = null;
        for (const send of held) send();
      });
    });
  }

  /** One of the two processes has ended. Node.js does not tell the endpoint while a socket is on its way. */
  close(): void {
    this.isOpen = false;
    this.node.plan(TRAVEL_MS, () => this.receiver.close());
    if (this.held === null) this.endpoint.plan(TRAVEL_MS, () => this.sender.close());
  }
}
