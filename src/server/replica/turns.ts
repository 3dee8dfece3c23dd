/**
 * The turns of a replica: everything that arrives within one turn of the event loop is handled together, and
 * its effects are carried out once. A turn is therefore a batch: one disk write, one fsync, one socket write
 * per peer.
 */
import type { NodeId } from '../../protocols/consensus/types.js';
import type { Host } from './host.js';
import type { ReplicaMessage } from './replica-message.js';

export class Turns {
  private isDue = false;
  isStopped = false;

  constructor(
    private readonly host: Pick<Host, 'defer' | 'flush' | 'send' | 'soon'>,
    /** The work of a turn. */
    private readonly carryOut: () => void,
    /** Runs first, and only prepares work for `carryOut`. So that work needs no further turn. */
    private readonly collect: () => void = () => {},
  ) {}

  /** Schedules a turn, because there is work to do. */
  readonly wake = (): void => {
    if (this.isDue) return;
    this.isDue = true;
    if (this.host.soon === undefined) this.host.defer(this.run);
    else this.host.soon(this.run);
  };

  /** Sends a message that does not come from a core. Returns false if it was not sent and never will be. */
  send(to: NodeId, message: ReplicaMessage): boolean {
    this.wake();
    return this.host.send(to, message);
  }

  /** No more turns run after this. */
  stop(): void {
    this.isStopped = true;
  }

  private readonly run = (): void => {
    if (this.isStopped) return;
    this.collect();
    this.isDue = false;
    this.carryOut();
    this.host.flush();
  };
}
