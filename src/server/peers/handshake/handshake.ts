/**
 * How two nodes prove to each other that they belong to the same cluster, before any frame is parsed.
 *
 * 1. dialer to acceptor: `Hello`, with a nonce
 * 2. acceptor to dialer: its own nonce, and an HMAC over both messages
 * 3. dialer to acceptor: an HMAC over the same, under another label
 * 4. acceptor to dialer: one byte, welcome or the reason against it
 *
 * Each side chooses a fresh nonce for this connection, so recorded messages cannot be replayed. The labels prevent a
 * proof from being sent back to the side that made it. Every message is short, and preceded by two bytes of length.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';

/** Every connection starts with this version of the protocol. Later ones are negotiated: see `offer.ts`. */
export const HANDSHAKE_VERSION = 2;
export const NONCE_BYTES = 32;
const HANDSHAKE_BYTES_MAX = 1024;
const LENGTH_BYTES = 2;
const PROOF_BYTES = 32;
/** The first byte of a TLS connection. */
const TLS_HANDSHAKE = 0x16;

/** What a proof covers: all that was sent before, as bytes. */
export interface Transcript {
  readonly hello: Buffer;
  readonly acceptorNonce: Buffer;
}

export type Side = 'dialer' | 'acceptor';

/** What the other side did wrong in the handshake, worded for the log. */
export class HandshakeError extends Error {
  constructor(
    readonly reason: string,
    /** Sent to the other side before closing, so that its log can show the reason too. Null: nothing is sent. */
    readonly code: RefusalCode | null = null,
  ) {
    super(reason);
    this.name = 'HandshakeError';
  }
}

/** The numbers are on the wire: never renumber. */
export const REFUSALS = {
  wrongVersion: 1,
  wrongCluster: 2,
  wrongNode: 3,
  sameNode: 4,
  wrongSecret: 5,
  /** Only counts in place of the welcome, when the acceptor has proved that it knows the secret. */
  removed: 6,
  tooManyGuests: 7,
} as const;
export type RefusalCode = (typeof REFUSALS)[keyof typeof REFUSALS];

const REFUSAL_SENTENCES: Readonly<Record<RefusalCode, string>> = {
  [REFUSALS.wrongVersion]: 'it runs an incompatible version of conclave; run conclave upgrade',
  [REFUSALS.wrongCluster]: 'it belongs to another cluster',
  [REFUSALS.wrongNode]: 'it is not the node that was dialled',
  [REFUSALS.sameNode]: 'it has the same name as this node',
  [REFUSALS.wrongSecret]: 'the cluster secrets differ',
  [REFUSALS.removed]: 'it claims, without proof, that this node was removed from the cluster',
  [REFUSALS.tooManyGuests]: 'too many nodes that are not members are connected to it',
};

/** Joins the pieces, preceded by their length. */
export function handshakeMessage(...pieces: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(pieces);
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt16BE(body.length, 0);
  return Buffer.concat([length, body]);
}

/** The message in `bytes` and the bytes after it; null until it is complete. Throws HandshakeError. */
export function takeHandshakeMessage(bytes: Buffer): { message: Buffer; rest: Buffer } | null {
  if (bytes.length === 0) return null;
  // The first byte of text or TLS would mean a length that no handshake message has.
  const most = (bytes[0] ?? 0) * 256;
  if (most > HANDSHAKE_BYTES_MAX) throw new HandshakeError(describeProgram(bytes));
  if (bytes.length < LENGTH_BYTES) return null;
  const length = bytes.readUInt16BE(0);
  if (length === 0 || length > HANDSHAKE_BYTES_MAX) throw new HandshakeError('sent a malformed handshake');
  const end = LENGTH_BYTES + length;
  if (bytes.length < end) return null;
  return { message: bytes.subarray(LENGTH_BYTES, end), rest: bytes.subarray(end) };
}

/** HMAC-SHA256 under the cluster's secret (hexadecimal) over everything sent so far. */
export function proof(secret: string, side: Side, { hello, acceptorNonce }: Transcript): Buffer {
  const mac = createHmac('sha256', Buffer.from(secret, 'hex'));
  for (const piece of [`conclave ${side} ${HANDSHAKE_VERSION}`, hello, acceptorNonce]) mac.update(piece);
  return mac.digest();
}

/** Takes the same time wherever they differ. */
export function sameProof(expected: Buffer, given: Buffer): boolean {
  return expected.length === given.length && timingSafeEqual(expected, given);
}

/** Splits the acceptor's answer. If it refused, throws HandshakeError with the reason. */
export function decodeChallenge(message: Buffer): { nonce: Buffer; proof: Buffer } {
  if (message.length !== NONCE_BYTES + PROOF_BYTES) throw refusedBy(message);
  return { nonce: Buffer.from(message.subarray(0, NONCE_BYTES)), proof: message.subarray(NONCE_BYTES) };
}

export const WELCOME = 0;

/** The acceptor's last message. Throws HandshakeError for any refusal but the removal of this node. */
export function decodeVerdict(message: Buffer): 'welcome' | 'removed' {
  const [code] = message;
  if (message.length === 1 && code === WELCOME) return 'welcome';
  if (message.length === 1 && code === REFUSALS.removed) return 'removed';
  throw refusedBy(message);
}

function refusedBy(message: Buffer): HandshakeError {
  if (message.length !== 1) return new HandshakeError('sent a malformed answer');
  const sentence = REFUSAL_SENTENCES[message[0] as RefusalCode] ?? 'unknown reason';
  return new HandshakeError(`refused the connection: ${sentence}`);
}

/** Identifies the program that connected by the first bytes it sent. */
function describeProgram(bytes: Buffer): string {
  const text = bytes.subarray(0, 16).toString('latin1');
  if (bytes[0] === TLS_HANDSHAKE) return wrongPort('a TLS client');
  if (/^([*$]|(PING|AUTH|HELLO|INFO|QUIT)\b)/i.test(text)) return wrongPort('a Redis client');
  if (/^(GET|POST|PUT|HEAD|OPTIONS|DELETE|PRI) /.test(text)) return wrongPort('an HTTP client');
  return wrongPort('a program that does not use the peer protocol');
}

function wrongPort(program: string): string {
  return `${program} connected to the peer port, which only accepts nodes of the cluster`;
}
