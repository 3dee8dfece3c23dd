/** A node's side of the channel to one process of the endpoint: see `handover.ts`. */

import type { Link } from '../../base/host/link.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import type { Admission } from '../admission/admission.js';
import {
  type Channel,
  type Ending,
  type Handover,
  type ToEndpoint,
  type ToNode,
  UNEXPLAINED,
} from './handover.js';

/** Requests are reported at most once in this time. */
const REPORT_MS = 100;
/** A client that has left waits for nothing. So its end can wait for others, and wake the endpoint only once. */
const BATCH_MS = 5;

/** What ties a session to the endpoint that has a copy of its socket. */
export interface Lifeline {
  readonly handover: Handover;
  reportRequests(nowMs: number): void;
  /** The session sets this. It is asked once the socket has closed. */
  ending(): Ending;
}

/** The front end of the node. */
export interface Clients {
  readonly isListening: boolean;
  accept(link: Link, lifeline: Lifeline): void;
}

export class Receiver {
  private readonly sockets = new Set<Link>();
  private readonly endings: [number, Ending][] = [];
  private lastNumber = 0;
  private reportedMs = Number.NEGATIVE_INFINITY;

  /** `clients` is undefined while the node starts. */
  constructor(
    private readonly channel: Channel<ToEndpoint>,
    private readonly scheduler: Scheduler,
    private readonly admission: Admission,
    private readonly clients: () => Clients | undefined,
  ) {}

  /** Call this before the socket has read anything. */
  async receive(message: ToNode, socket?: Link): Promise<void> {
    if (message.type === 'giveUp') return this.close();
    const clients = this.clients();
    const isTaken = message.type === 'socket' && socket !== undefined && clients?.isListening === true;
    if (!isTaken) socket?.destroy();
    while (this.lastNumber < message.number) {
      this.lastNumber += 1;
      if (this.lastNumber < message.number || !isTaken) this.report(this.lastNumber, 'declined');
    }
    if (!isTaken) return;
    const { handover, number } = message;
    const lifeline: Lifeline = { handover, reportRequests: this.reportRequests, ending: () => UNEXPLAINED };
    this.sockets.add(socket);
    socket.on('close', () => {
      if (this.sockets.delete(socket)) this.report(number, lifeline.ending());
    });
    const link = await this.admission.takeOver(socket, Buffer.from(handover.first, 'latin1'));
    if (link !== null) clients.accept(link, lifeline);
  }

  /** Also call this when the channel has closed. Without the endpoint, nobody could close the connections if this node hangs. */
  close(): void {
    for (const socket of this.sockets) socket.destroy();
    this.sockets.clear();
  }

  private readonly reportRequests = (nowMs: number): void => {
    if (nowMs - this.reportedMs < REPORT_MS) return;
    this.reportedMs = nowMs;
    this.channel.send({ type: 'requests' });
  };

  private report(number: number, ending: Ending): void {
    const isFirst = this.endings.push([number, ending]) === 1;
    if (ending !== 'left') this.scheduler.defer(this.flush);
    else if (isFirst) this.scheduler.after(BATCH_MS, this.flush);
  }

  private readonly flush = (): void => {
    if (this.endings.length > 0) this.channel.send({ type: 'ended', endings: this.endings.splice(0) });
  };
}
