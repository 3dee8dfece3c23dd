/** The simulated machine's ports: who listens where, and the links to them. */

import type { Link, LinkTarget } from '../../../../base/host/link.js';
import type { LinkPlan } from '../../plan.js';
import type { EventQueue } from '../../world/event-queue.js';
import type { RandomStreams } from '../../world/random-streams.js';
import { type LinkOwner, SimulatedLink } from './simulated-link.js';
import { SimulatedSocket } from './simulated-socket.js';

const FIRST_FREE_PORT = 32_768;

interface Listener {
  readonly owner: LinkOwner;
  readonly allowsHalfOpen: boolean;
  accept(link: Link): void;
}

export class Loopback {
  private readonly listeners = new Map<number, Listener>();
  private freePort = FIRST_FREE_PORT;

  constructor(
    private readonly queue: EventQueue,
    private readonly random: RandomStreams,
    private readonly plan: LinkPlan,
  ) {}

  listen(port: number, owner: LinkOwner, accept: (link: Link) => void, allowsHalfOpen = true): void {
    this.listeners.set(port, { owner, accept, allowsHalfOpen });
  }

  /** Does nothing unless `owner` listens there. */
  close(port: number, owner: LinkOwner): void {
    if (this.listeners.get(port)?.owner === owner) this.listeners.delete(port);
  }

  /** The system completes a connection even while the listener is paused, and resets it if that closes its port first. */
  connect(owner: LinkOwner, { onread, port }: LinkTarget): SimulatedLink {
    const { plan, queue } = this;
    this.freePort += 1;
    const medium = { plan, queue, random: this.random.of(`port ${port}`) };
    const link = new SimulatedLink(new SimulatedSocket(medium, this.freePort, port), owner, false, onread);
    const listener = this.listeners.get(port);
    const accepted =
      listener &&
      new SimulatedLink(
        new SimulatedSocket(medium, port, this.freePort),
        listener.owner,
        listener.allowsHalfOpen,
      );
    link.connectTo(accepted ?? null);
    if (listener === undefined || accepted === undefined) return link;
    listener.owner.plan(0, () => {
      if (this.listeners.get(port) === listener) listener.accept(accepted);
      else accepted.resetAndDestroy();
    });
    return link;
  }
}
