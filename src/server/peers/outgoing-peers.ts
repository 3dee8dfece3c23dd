/** Keeps a connection to each of the peers, on which this node sends. */

import type { PeerTraffic } from '../../contracts/report/peer-traffic.js';
import type { MemberAddress, NodeId } from '../../protocols/consensus/types.js';
import type { Announcement } from './cluster-version.js';
import type { ConnectionLog } from './connection-log.js';
import { OutgoingPeer } from './outgoing-peer.js';
import type { TransportHandlers, TransportOptions } from './transport-options.js';

export class OutgoingPeers {
  private readonly peers = new Map<NodeId, OutgoingPeer>();
  /** Connections that are no longer needed, until the last frames are written. */
  private readonly leaving = new Set<Promise<void>>();
  /** Null until `startDialling`. */
  private handlers: TransportHandlers | null = null;
  /** The transport replaces it before the first connection is proven. */
  private announcement: Announcement = { ready: 0, inForce: 0 };

  constructor(
    private readonly options: TransportOptions,
    private readonly traffic: PeerTraffic,
    private readonly log: ConnectionLog,
  ) {}

  get ids(): readonly NodeId[] {
    return [...this.peers.keys()];
  }

  get(id: NodeId): OutgoingPeer | undefined {
    return this.peers.get(id);
  }

  /** Connects to exactly these nodes. A connection that leads to the right address is kept. */
  connectTo(addresses: ReadonlyMap<NodeId, MemberAddress>): void {
    for (const [id, peer] of this.peers) {
      const address = addresses.get(id);
      if (address === undefined || !peer.leadsTo(address)) this.disconnect(id, peer);
    }
    for (const [id, address] of addresses) {
      if (this.peers.has(id)) continue;
      const peer = new OutgoingPeer(address, this.options, this.traffic, this.log, this.announcement);
      this.peers.set(id, peer);
      this.dial(id);
    }
  }

  /** Before this, no connection is opened. */
  startDialling(handlers: TransportHandlers): void {
    this.handlers = handlers;
    for (const id of this.peers.keys()) this.dial(id);
  }

  dial(id: NodeId): void {
    if (this.handlers !== null) this.peers.get(id)?.dial(this.handlers);
  }

  /** Does nothing if it is the same as the last one. */
  announce(announcement: Announcement): void {
    const { inForce, ready } = this.announcement;
    if (announcement.inForce === inForce && announcement.ready === ready) return;
    this.announcement = announcement;
    for (const peer of this.peers.values()) peer.announce(announcement);
  }

  flush(): void {
    for (const peer of this.peers.values()) peer.flush();
  }

  /** Resolves when everything is closed. Sent frames are still written, as long as the peers read. */
  async close(): Promise<void> {
    await Promise.all([...[...this.peers.values()].map((peer) => peer.close()), ...this.leaving]);
  }

  private disconnect(id: NodeId, peer: OutgoingPeer): void {
    const { connected } = peer;
    this.peers.delete(id);
    const closed = peer.close().then(() => void this.leaving.delete(closed));
    this.leaving.add(closed);
    if (connected) this.handlers?.peerDown(id);
  }
}
