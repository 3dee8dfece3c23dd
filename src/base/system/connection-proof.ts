/**
 * The word by which a client shows that it can read a secret of the server. It gives nothing away to another program that has taken the port:
 * it fits only one pair of addresses, and only a server that was listening when the word was made.
 */
import type { Link } from '../host/link.js';
import { createHmac, timingSafeEqual } from './late-crypto.js';

export type LinkEnds = Pick<Link, 'localAddress' | 'localPort' | 'remoteAddress' | 'remotePort'>;

const PROOF = /proof:(\d{1,15}):([0-9a-f]{64})/;
/** A proof stands in one of the first requests, so a search of these bytes finds it in any protocol. */
const SEARCHED_BYTES = 256;

export function proofFor(client: LinkEnds, secret: string, nowMs: number = Date.now()): string {
  const { localAddress, localPort, remoteAddress, remotePort } = client;
  const signature = sign(secret, [localAddress, localPort, remoteAddress, remotePort, nowMs]);
  return `proof:${nowMs}:${signature.toString('hex')}`;
}

/** `accepted` is the server's end, and `first` the first bytes from it. `listeningSinceMs` counts from the epoch. */
export function hasProof(
  accepted: LinkEnds,
  first: Buffer,
  secret: string,
  listeningSinceMs: number,
): boolean {
  const [, time, signature] = PROOF.exec(first.toString('latin1', 0, SEARCHED_BYTES)) ?? [];
  const madeMs = Number(time);
  if (signature === undefined || madeMs < listeningSinceMs || madeMs > Date.now()) return false;
  const { localAddress, localPort, remoteAddress, remotePort } = accepted;
  const expected = sign(secret, [remoteAddress, remotePort, localAddress, localPort, madeMs]);
  return timingSafeEqual(expected, Buffer.from(signature, 'hex'));
}

function sign(secret: string, facts: readonly unknown[]): Buffer {
  return createHmac('sha256', secret)
    .update(`connection ${facts.join(' ')}`)
    .digest();
}
