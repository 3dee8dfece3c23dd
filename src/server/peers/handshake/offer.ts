/**
 * What each side of a handshake supports. The offer is the start of its nonce, so the proofs cover it, and a node with version 2
 * of the protocol, which rejects any further field, takes it for random bytes.
 */
import { FORMATS } from '../../../contracts/versions/formats.js';
import { HANDSHAKE_VERSION, HandshakeError, NONCE_BYTES, REFUSALS } from './handshake.js';

/** Too long to occur by chance, and short enough to leave 22 random bytes. */
const MARK = Buffer.from('versions', 'latin1');

/** The newest versions that a node supports. It supports the earlier ones too. */
export interface Offer {
  readonly protocol: number;
  readonly clusterVersion: number;
}

export const OWN_OFFER: Offer = {
  protocol: FORMATS.peerProtocol.version,
  clusterVersion: FORMATS.clusterVersion.version,
};

/** What a node supports that makes no offer. */
export const NO_OFFER: Offer = { protocol: HANDSHAKE_VERSION, clusterVersion: 1 };

export function nonceWith(
  { clusterVersion, protocol }: Offer,
  randomBytes: (count: number) => Buffer,
): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  nonce.set([...MARK, protocol, clusterVersion]);
  return nonce;
}

/** What both sides support, given the nonce of the other one. */
export function agreeOn(own: Offer, nonce: Buffer): Offer {
  if (!nonce.subarray(0, MARK.length).equals(MARK)) return NO_OFFER;
  return {
    protocol: Math.min(own.protocol, nonce.readUInt8(MARK.length)),
    clusterVersion: Math.min(own.clusterVersion, nonce.readUInt8(MARK.length + 1)),
  };
}

/** Why a peer must not be connected, because it might get entries that it cannot understand; null if it may. */
export function refusalOf({ clusterVersion }: Offer, inForce: number): HandshakeError | null {
  if (clusterVersion >= inForce) return null;
  const reason = `supports only cluster version ${clusterVersion}, but the cluster uses ${inForce}; run conclave upgrade`;
  return new HandshakeError(reason, REFUSALS.wrongVersion);
}
