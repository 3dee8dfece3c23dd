/** Traffic between this node and its peers since it started, without handshakes. */
import type { NodeId } from '../../protocols/consensus/types.js';

export class PeerTraffic {
  messagesSent = 0;
  messagesReceived = 0;
  /** As sent on the wire, including length prefixes. */
  bytesSent = 0;
  bytesReceived = 0;
  /** Writes to sockets: usually one for all messages of a turn to the same peer. */
  writes = 0;
}

/** A proven connection to a peer, or from one. */
export interface PeerLink {
  readonly peer: NodeId;
  readonly direction: 'to' | 'from';
  /** In milliseconds since the epoch. */
  readonly createdAtMs: number;
  readonly unsentBytes: number;
}
