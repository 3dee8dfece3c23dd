/**
 * The first message between two nodes: which node dials which, and where the dialer itself can be dialled. With that
 * address, a node can answer one that it has never heard of.
 */
import type { MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import { decodeNames, encodeName } from '../frames/names.js';
import { HANDSHAKE_VERSION, HandshakeError, NONCE_BYTES, REFUSALS } from './handshake.js';

const MAGIC = Buffer.from('conclave-peer', 'latin1');
const NONCE_AT = MAGIC.length + 1;
const PORTS_AT = NONCE_AT + NONCE_BYTES;
const NAMES_AT = PORTS_AT + 4;

export interface Hello {
  readonly clusterId: string;
  readonly from: MemberAddress;
  readonly to: NodeId;
  /** Fresh for each connection. */
  readonly nonce: Buffer;
}

export function encodeHello({ clusterId, from, nonce, to }: Hello): Buffer {
  const ports = Buffer.alloc(NAMES_AT - PORTS_AT);
  ports.writeUInt16BE(from.clientPort, 0);
  ports.writeUInt16BE(from.peerPort, 2);
  const names = [clusterId, to, from.id, from.host].map(encodeName);
  return Buffer.concat([MAGIC, Uint8Array.of(HANDSHAKE_VERSION), nonce, ports, ...names]);
}

/** Throws HandshakeError. */
export function decodeHello(message: Buffer): Hello {
  const malformed = new HandshakeError('sent a malformed handshake');
  const version = message[MAGIC.length];
  if (!message.subarray(0, MAGIC.length).equals(MAGIC) || version === undefined) throw malformed;
  if (version !== HANDSHAKE_VERSION) {
    const reason = `uses version ${version} of the peer protocol, but this node uses version ${HANDSHAKE_VERSION} to connect; run conclave upgrade`;
    throw new HandshakeError(reason, REFUSALS.wrongVersion);
  }
  if (message.length < NAMES_AT) throw malformed;
  const [clusterId, to, id, host, ...others] = decodeNames(message, NAMES_AT) ?? [];
  const clientPort = message.readUInt16BE(PORTS_AT);
  const peerPort = message.readUInt16BE(PORTS_AT + 2);
  if (clusterId === undefined || to === undefined || id === undefined || host === undefined) throw malformed;
  if (others.length > 0 || clientPort === 0 || peerPort === 0) throw malformed;
  return {
    clusterId,
    to,
    from: { id, host, clientPort, peerPort },
    nonce: message.subarray(NONCE_AT, PORTS_AT),
  };
}
