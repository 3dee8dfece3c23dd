/** The channels between this process and the nodes that it has started, or that have started it. */

import type { Socket } from 'node:net';
import type { Channel } from '../../../contracts/handover/handover.js';
import type { Introduction, Peer } from '../../../contracts/partners/partner.js';

export class Channels {
  /** That of the newest process of each node. */
  private readonly byNode = new Map<string, Channel>();

  readonly to = (node: string): Channel | undefined => this.byNode.get(node);

  readonly add = (peer: Peer): void => {
    peer.once('message', ({ node }: Introduction) => {
      for (const [id, { isOpen }] of this.byNode) if (!isOpen) this.byNode.delete(id);
      this.byNode.set(node, channelTo(peer));
    });
  };
}

function channelTo(peer: Peer): Channel {
  return {
    get isOpen(): boolean {
      return peer.connected;
    },
    send(handover, socket): void {
      // Sending fails if the node has ended, which also closes the lifeline.
      peer.send?.(handover, socket as Socket, { keepOpen: true }, () => undefined);
      // Node.js drops the whole message if the node has no descriptor left. This one then makes it close the connection.
      peer.send?.({ ...handover, first: '' }, undefined, {}, () => undefined);
    },
  };
}
