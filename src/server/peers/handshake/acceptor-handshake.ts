/** The handshake on the node that accepted the connection. No peer is trusted until its proof is verified. */

import type { MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import type { TransportOptions } from '../transport-options.js';
import {
  HandshakeError,
  handshakeMessage,
  proof,
  REFUSALS,
  sameProof,
  type Transcript,
  takeHandshakeMessage,
  WELCOME,
} from './handshake.js';
import { decodeHello, type Hello } from './hello.js';
import { agreeOn, FLOOR_OFFER, nonceWith, type Offer, refusalOf } from './offer.js';

const SHOWN_CHARACTERS_MAX = 40;

/** `proven` is the peer and where it listens, set with the reply that welcomes it. */
export interface AcceptorStep {
  readonly reply: Buffer;
  readonly proven: MemberAddress | null;
}

/** A dialer that has yet to prove that it knows the secret. */
interface Claim {
  readonly peer: MemberAddress;
  readonly nonce: Buffer;
  readonly transcript: Transcript;
}

export class AcceptorHandshake {
  /** What both sides support; valid once the peer is proven. */
  agreed: Offer = FLOOR_OFFER;
  private received: Buffer = Buffer.alloc(0);
  private claim: Claim | null = null;

  /** `admit` throws HandshakeError if this node refuses a peer that has proved its identity. */
  constructor(
    private readonly options: TransportOptions,
    private readonly admit: (peer: NodeId) => void,
  ) {}

  /** Handles received bytes. Returns what to do, or null to wait for more. Throws HandshakeError. */
  take(chunk: Buffer): AcceptorStep | null {
    this.received = Buffer.concat([this.received, chunk]);
    const taken = takeHandshakeMessage(this.received);
    if (taken === null) return null;
    // Each message answers the previous one, so nothing can follow it yet.
    if (taken.rest.length > 0) throw new HandshakeError('sent a message out of turn');
    this.received = taken.rest;
    return this.claim === null ? this.challenge(taken.message) : this.check(this.claim, taken.message);
  }

  private challenge(message: Buffer): AcceptorStep {
    const hello = decodeHello(message);
    this.checkNames(hello);
    const transcript = {
      hello: message,
      acceptorNonce: nonceWith(this.options.offer, this.options.host.randomBytes),
    };
    this.claim = { peer: hello.from, nonce: hello.nonce, transcript };
    const answer = proof(this.options.secret, 'acceptor', transcript);
    return { reply: handshakeMessage(transcript.acceptorNonce, answer), proven: null };
  }

  private checkNames({ clusterId, from, to }: Hello): void {
    const { self } = this.options;
    if (clusterId !== this.options.clusterId) {
      throw new HandshakeError('belongs to another cluster', REFUSALS.wrongCluster);
    }
    if (to !== self.id) {
      throw new HandshakeError(`expected this node to be ${printable(to)}`, REFUSALS.wrongNode);
    }
    if (from.id === self.id) {
      throw new HandshakeError(`claims to be ${self.id}, which is this node`, REFUSALS.sameNode);
    }
  }

  private check({ nonce, peer, transcript }: Claim, message: Buffer): AcceptorStep {
    if (!sameProof(proof(this.options.secret, 'dialer', transcript), message)) {
      throw new HandshakeError('has the wrong cluster secret', REFUSALS.wrongSecret);
    }
    this.admit(peer.id);
    this.agreed = agreeOn(this.options.offer, nonce);
    const refusal = refusalOf(this.agreed, this.options.clusterVersion.inForce);
    if (refusal !== null) throw refusal;
    return { reply: handshakeMessage(Uint8Array.of(WELCOME)), proven: peer };
  }
}

/** An untrusted name, made safe for the log. */
function printable(name: string): string {
  return JSON.stringify(name.slice(0, SHOWN_CHARACTERS_MAX));
}
