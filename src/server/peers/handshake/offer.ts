/** What each side of a handshake supports. The offer is the start of its nonce, so the proofs cover it. */
import { FORMATS } from '../../../contracts/versions/formats.js';
import { FLOOR } from '../../../contracts/versions/releases.js';
import { HandshakeError, NONCE_BYTES, REFUSALS } from './handshake.js';

/** Too long to occur by chance, and short enough to leave 22 random bytes. */
const MARK = Buffer.from('versions', 'latin1');

/** The newest versions that a node supports. It supports all down to `FLOOR` too. */
export interface Offer {
  readonly protocol: number;
  readonly clusterVersion: number;
}

export const OWN_OFFER: Offer = {
  protocol: FORMATS.peerProtocol.version,
  clusterVersion: FORMATS.clusterVersion.version,
};

export const FLOOR_OFFER: Offer = { protocol: FLOOR.peerProtocol, clusterVersion: FLOOR.clusterVersion };

export function nonceWith(
  { clusterVersion, protocol }: Offer,
  randomBytes: (count: number) => Buffer,
): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  nonce.set([...MARK, protocol, clusterVersion]);
  return nonce;
}

/** What both sides support, given the nonce of the other one. Throws HandshakeError if that offers less than the floor, or nothing. */
export function agreeOn(own: Offer, nonce: Buffer): Offer {
  const protocol = Math.min(own.protocol, nonce.readUInt8(MARK.length));
  const clusterVersion = Math.min(own.clusterVersion, nonce.readUInt8(MARK.length + 1));
  const hasOffer = nonce.subarray(0, MARK.length).equals(MARK);
  if (hasOffer && protocol >= FLOOR.peerProtocol && clusterVersion >= FLOOR.clusterVersion)
    return { protocol, clusterVersion };
  const reason = `runs a release before ${FLOOR.release}, which cannot run beside this one; run conclave down, then conclave up`;
  throw new HandshakeError(reason, REFUSALS.wrongVersion);
}

/** Why a peer must not be connected, because it might get entries that it cannot understand; null if it may. */
export function refusalOf({ clusterVersion }: Offer, inForce: number): HandshakeError | null {
  if (clusterVersion >= inForce) return null;
  const reason = `supports only cluster version ${clusterVersion}, but the cluster uses ${inForce}; run conclave upgrade`;
  return new HandshakeError(reason, REFUSALS.wrongVersion);
}
