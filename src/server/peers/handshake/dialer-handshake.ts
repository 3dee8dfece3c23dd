/** The handshake on the node that dialled: it sends the first message and receives the last. */

import {
  decodeChallenge,
  decodeVerdict,
  HandshakeError,
  handshakeMessage,
  proof,
  REFUSALS,
  sameProof,
  takeHandshakeMessage,
} from './handshake.js';
import { encodeHello, type Hello } from './hello.js';
import { agreeOn, FLOOR_OFFER, nonceWith, type Offer } from './offer.js';

export class DialerHandshake {
  /** What both sides support; valid once the peer is proven. */
  agreed: Offer = FLOOR_OFFER;
  private readonly hello: Buffer;
  private received: Buffer = Buffer.alloc(0);
  private answered = false;

  constructor(
    private readonly secret: string,
    private readonly offer: Offer,
    hello: Omit<Hello, 'nonce'>,
    randomBytes: (count: number) => Buffer,
  ) {
    this.hello = encodeHello({ ...hello, nonce: nonceWith(offer, randomBytes) });
  }

  /** The first message to send. */
  get opening(): Buffer {
    return handshakeMessage(this.hello);
  }

  /**
   * Handles received bytes. Returns bytes to send back, or null to wait for more. Once both sides are proven, returns
   * `welcome`, or `removed` if this node is a former member of the cluster. Throws HandshakeError.
   */
  take(chunk: Buffer): Buffer | 'welcome' | 'removed' | null {
    this.received = Buffer.concat([this.received, chunk]);
    const taken = takeHandshakeMessage(this.received);
    if (taken === null) return null;
    if (taken.rest.length > 0) throw new HandshakeError('sent a message out of turn');
    this.received = taken.rest;
    if (this.answered) return decodeVerdict(taken.message);
    this.answered = true;
    return handshakeMessage(this.answer(taken.message));
  }

  /** Checks that the acceptor knows the secret, and proves that this side does. */
  private answer(message: Buffer): Buffer {
    const challenge = decodeChallenge(message);
    const transcript = { hello: this.hello, acceptorNonce: challenge.nonce };
    if (!sameProof(proof(this.secret, 'acceptor', transcript), challenge.proof)) {
      throw new HandshakeError('has the wrong cluster secret', REFUSALS.wrongSecret);
    }
    this.agreed = agreeOn(this.offer, challenge.nonce);
    return proof(this.secret, 'dialer', transcript);
  }
}
