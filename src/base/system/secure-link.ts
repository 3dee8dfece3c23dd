/**
 * How conclave's own programs connect to a port that speaks TLS. They and the server share a key that follows from the cluster's secret
 * (RFC 8446, section 2.2). So they need no certificate, and still work while that is expired, is the user's own, or is wrong on purpose.
 */
import { connect, type Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import type { LinkTarget } from '../host/link.js';
import { createHmac } from './late-crypto.js';

/** A server finds this in the first bytes of a handshake. With its spaces, it cannot be a part of a host name. */
const KEY_IDENTITY = 'conclave shared key';

let withoutAuthorities: SecureContext | undefined;

export function offersSharedKey(first: Buffer): boolean {
  return first.includes(KEY_IDENTITY);
}

export function sharedKeyOf(secret: string): Buffer {
  return createHmac('sha256', secret).update('tls').digest();
}

/** `node:tls` takes some milliseconds to load, so only a cluster with TLS pays for it. */
export function connectSocket({ tls, ...target }: LinkTarget): Socket {
  if (tls === undefined) return connect({ ...target, noDelay: true });
  const secure = process.getBuiltinModule('node:tls');
  if (tls === 'certificate') return secure.connect(target).setNoDelay();
  // A shared key needs a cipher with SHA-256.
  withoutAuthorities ??= secure.createSecureContext({
    ca: [],
    ciphers: 'TLS_AES_128_GCM_SHA256',
    ecdhCurve: 'X25519',
    minVersion: 'TLSv1.3',
  });
  const pskCallback = (): { identity: string; psk: Buffer } => ({
    identity: KEY_IDENTITY,
    psk: sharedKeyOf(tls.secret),
  });
  // No authority is trusted, so a server without the key fails the handshake, even under NODE_TLS_REJECT_UNAUTHORIZED=0.
  const onlyKey = { secureContext: withoutAuthorities, pskCallback, rejectUnauthorized: true };
  return secure.connect({ ...target, ...onlyKey }).setNoDelay();
}
