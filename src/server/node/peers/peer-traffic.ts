/** Traffic between this node and its peers since it started, without handshakes. */

export interface PeerTraffic {
  messagesSent: number;
  messagesReceived: number;
  /** As sent on the wire, including length prefixes. */
  bytesSent: number;
  bytesReceived: number;
  /** Writes to sockets: usually one for all messages of a turn to the same peer. */
  writes: number;
}

export function newTraffic(): PeerTraffic {
  return { messagesSent: 0, messagesReceived: 0, bytesSent: 0, bytesReceived: 0, writes: 0 };
}
